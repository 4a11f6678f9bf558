// A coordinator with more transactional ids than it handles in one event loop iteration.
#include "services/transactions/coordinator_fixture.h"

namespace transactions {
namespace {

class ManyIdsTest : public TransactionCoordinatorTest {
  protected:
    static constexpr size_t per_step = Transactions::max_ids_per_step;
    static constexpr size_t id_count = 2 * per_step + 7;

    ManyIdsTest() {
        for (size_t i = 0; i < id_count; ++i)
            coordinators->initialize(shards.at(0), {"id-" + std::to_string(i), 60'000, {}},
                                     [](Response) {});
        shards.settle();
    }
    Coordinators::Stats stats() { return coordinators->stats(shards.at(0)); }
};

TEST_F(ManyIdsTest, AListHasEachIdOnceInBoundedPages) {
    auto listing = list();
    for (const auto& page : listing.pages) EXPECT_LE(page.size(), per_step);
    std::set<std::string> ids;
    for (const auto& row : std::move(listing).rows())
        EXPECT_TRUE(ids.insert(row.transactional_id).second);
    EXPECT_EQ(ids.size(), id_count);
}

TEST_F(ManyIdsTest, TheyExpireAtThePaceOfTheLog) {
    const auto before = partition->log().end();
    clocks->time += Config{}.expiration_ms;
    shards.pass(milliseconds(Config{}.expiration_check_ms));
    shards.run_posted();
    EXPECT_EQ(partition->log().end() - before, base::Offset{per_step});
    shards.settle();
    EXPECT_EQ(stats().ids, 0u);
}

TEST_F(ManyIdsTest, TheNextCoordinatorFinishesATransactionInItsLastRange) {
    settled(end(begin()));
    fail_over(1);
    EXPECT_EQ(stats().open, 1u);
    mark();
    pass(Config{}.complete_delay_ms);
    EXPECT_EQ(state(), "CompleteCommit");
    EXPECT_EQ(stats().open, 0u);
}

TEST_F(TransactionCoordinatorTest, RefusedIdsAreCounted) {
    coordinators->remove(0);
    coordinators = std::make_unique<Coordinators>(shards, Config{.ids_max = 1}, environment,
                                                  std::make_unique<TestClocks>());
    coordinators->topic_exists(1);
    lead(1);
    begin();
    auto [response, reply] = slot();
    coordinators->initialize(shards.at(0), {"second", 60'000, {}}, std::move(reply));
    EXPECT_EQ(settled(response).error, ErrorCode::policy_violation);
    const auto stats = coordinators->stats(shards.at(0));
    EXPECT_EQ(stats.refused_ids, 1u);
    EXPECT_EQ(stats.used, 1.0);
}

}  // namespace
}  // namespace transactions
