#include "services/backup/open_transactions.h"

#include <gtest/gtest.h>

#include "common/kafka/records/builder.h"

namespace backup {
namespace {

/// The producer's next marker must not count for the records in the earlier chunk.
TEST(OpenTransactionsTest, AKnownOutcomeEndsATransactionThatIsCopiedAgain) {
    Partition copy;
    auto& before = *copy.add_chunks()->add_open_transactions();
    before.set_producer_id(1);
    before.set_last_offset(43);
    Outcome& outcome = *copy.add_outcomes();
    outcome.set_last_offset(52);
    outcome.set_is_aborted(true);

    kafka::BatchBuilder builder({.compression = {},
                                 .base_offset = 52,
                                 .producer_id = {1},
                                 .producer_epoch = 0,
                                 .base_sequence = 1,
                                 .transactional = true});
    builder.add(0, "key", "value");
    const base::Bytes bytes = std::move(builder).build();
    OpenTransactions open(copy);
    open.add(kafka::BatchView(bytes), copy);
    Chunk chunk;
    open.write_to(chunk);

    EXPECT_EQ(chunk.open_transactions_size(), 0);
    ASSERT_EQ(chunk.endings_size(), 1);
    EXPECT_EQ(chunk.endings(0).offset(), 52);
    EXPECT_TRUE(chunk.endings(0).is_aborted());
}

}  // namespace
}  // namespace backup
