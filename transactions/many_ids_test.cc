// A coordinator with more transactional ids than it handles in one turn of the event loop.
#include "transactions/coordinator_fixture.h"

namespace transactions {
namespace {

class ManyIdsTest : public TransactionCoordinatorTest {
  protected:
    static constexpr size_t per_turn = Transactions::max_ids_in_a_turn;
    static constexpr size_t many = 2 * per_turn + 7;

    ManyIdsTest() {
        for (size_t i = 0; i < many; ++i)
            coordinators->initialize(shards.at(0), {"id-" + std::to_string(i), 60'000, {}},
                                     [](Answer) {});
        shards.settle();
    }
    Coordinators::Figures figures() { return coordinators->figures(shards.at(0)); }
};

TEST_F(ManyIdsTest, AListHasEachIdOnceInBoundedPages) {
    auto listing = list();
    for (const auto& page : listing.pages) EXPECT_LE(page.size(), per_turn);
    std::set<std::string> ids;
    for (const auto& row : std::move(listing).rows())
        EXPECT_TRUE(ids.insert(row.transactional_id).second);
    EXPECT_EQ(ids.size(), many);
}

TEST_F(ManyIdsTest, TheyExpireAtThePaceOfTheLog) {
    const auto before = partition->log().end();
    clocks->time += Config{}.expiration_ms;
    shards.pass(milliseconds(Config{}.expiration_check_ms));
    shards.run_posted();
    EXPECT_EQ(partition->log().end() - before, base::Offset{per_turn});
    shards.settle();
    EXPECT_EQ(figures().ids, 0u);
}

TEST_F(ManyIdsTest, TheNextCoordinatorFinishesATransactionInItsLastRange) {
    settled(end(begin()));
    fail_over(1);
    EXPECT_EQ(figures().open, 1u);
    mark();
    shards.settle();
    EXPECT_EQ(state(), "CompleteCommit");
    EXPECT_EQ(figures().open, 0u);
}

TEST_F(TransactionCoordinatorTest, RefusedIdsAreCounted) {
    coordinators->remove(0);
    coordinators = std::make_unique<Coordinators>(shards, Config{.ids_max = 1}, outside,
                                                  std::make_unique<TestClocks>());
    coordinators->topic_exists(1);
    lead(1);
    begin();
    auto [answer, reply] = slot();
    coordinators->initialize(shards.at(0), {"second", 60'000, {}}, std::move(reply));
    EXPECT_EQ(settled(answer).error, ErrorCode::policy_violation);
    const auto figures = coordinators->figures(shards.at(0));
    EXPECT_EQ(figures.refused_ids, 1u);
    EXPECT_EQ(figures.used, 1.0);
}

}  // namespace
}  // namespace transactions
