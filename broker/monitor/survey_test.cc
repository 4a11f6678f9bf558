#include "broker/monitor/survey.h"

#include <gmock/gmock.h>

#include "common/io/fake_shards.h"

namespace broker {
namespace {

using std::chrono::milliseconds;
using testing::ElementsAre;

/// Two threads, whose work runs when the test says so.
class SurveyTest : public testing::Test {
  protected:
    Survey<int>::Thread thread(size_t i) {
        return {.name = std::to_string(i),
                .post = [this, i](auto work) { posted[i].push_back(std::move(work)); },
                .look = [this, i] { return answers[i]; }};
    }
    void run(size_t i) {
        for (auto& work : std::exchange(posted[i], {})) work();
        shards.run_posted();
    }
    void ask() {
        survey->ask([this](const Survey<int>::Answers& all) {
            std::vector<int> found;
            for (const auto& one : all) found.push_back(one ? one->part : -1);
            told.push_back(found);
        });
    }

    io::FakeShards shards;
    std::vector<base::Function<void()>> posted[2];
    int answers[2] = {10, 20};
    std::vector<std::vector<int>> told;
    std::unique_ptr<Survey<int>> survey = std::make_unique<Survey<int>>(
        shards.at(0), milliseconds(100), std::vector<Survey<int>::Thread>{thread(0), thread(1)});
};

TEST_F(SurveyTest, AnswersAllWhoAskOnce) {
    ask();
    ask();
    run(0);
    EXPECT_TRUE(told.empty());
    run(1);
    EXPECT_THAT(told, ElementsAre(ElementsAre(10, 20), ElementsAre(10, 20)));
    answers[1] = 21;
    ask();
    run(0);
    run(1);
    EXPECT_THAT(told.back(), ElementsAre(10, 21));
    EXPECT_EQ(shards.timers(), 0u);
}

TEST_F(SurveyTest, LeavesOutWhoHangsAndAsksItOnce) {
    ask();
    run(0);
    shards.pass(milliseconds(100));
    EXPECT_THAT(told, ElementsAre(ElementsAre(10, -1)));
    for (int i = 0; i < 5; ++i) {
        ask();
        run(0);
    }
    EXPECT_EQ(told.size(), 6u) << "nobody waits for it again";
    EXPECT_EQ(posted[1].size(), 1u);
    run(1);
    ask();
    run(0);
    run(1);
    EXPECT_THAT(told.back(), ElementsAre(10, 20));
}

TEST_F(SurveyTest, TellsWhatThereIsWhenItEnds) {
    ask();
    run(1);
    survey.reset();
    EXPECT_THAT(told, ElementsAre(ElementsAre(-1, 20)));
    run(0);
    EXPECT_EQ(told.size(), 1u);
}

}  // namespace
}  // namespace broker
