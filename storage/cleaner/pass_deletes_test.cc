// Compaction of tombstones, and of logs that are themselves deleted.
#include "storage/cleaner/pass_fixture.h"
#include "storage/destroy.h"

namespace storage::cleaner {
namespace {

using PassDeletesTest = PassTest;

// KAFKA-4529, 8522: regardless of the records' own timestamps.
TEST_F(PassDeletesTest, ATombstoneExpiresByTheBrokersClock) {
    const int64_t day = config.cleaning.delete_retention_ms;
    auto ahead = batch_of({{"a", "1"}}, {}, now + 100 * day);
    ASSERT_TRUE(log->append(ahead, epoch, now).ok());
    append({{"a", std::nullopt}});
    for (int i = 0; i < 3; ++i) append({{"b", std::to_string(i)}});
    for (const auto at : {now, now + 1, now + day}) {
        clean(at);
        EXPECT_EQ(content(), "1:a= 3:b=1 4:b=2 ") << "at " << at;
    }
    clean(now + 1 + day);
    EXPECT_EQ(content(), "3:b=1 4:b=2 ");
}

// KAFKA-8362: its partition has moved away and come back, under the same id.
TEST_F(PassDeletesTest, ARecreatedLogIsCompactedFromTheStart) {
    config.cleaning.delete_retention_ms = 0;
    log->set_config(config);
    for (int life = 0; life < 2; ++life) {
        append({{"a", "1"}});
        append({{"a", std::nullopt}});
        for (int i = 0; i < 3; ++i) append({{"b", std::to_string(i)}});
        clean();
        EXPECT_EQ(content(), "1:a= 3:b=1 4:b=2 ") << "other replicas may have the record";
        clean();
        EXPECT_EQ(content(), "3:b=1 4:b=2 ");
        log.reset();
        const Log::Place at{"data/t-0", id, disk.get(), store.get()};
        ASSERT_TRUE(destroy_logs({&at, 1})[0].ok());
        open();
        EXPECT_EQ(log->compaction().cleaned(), 0);
    }
}

TEST_F(PassTest, AReplacedSegmentIsClosedBeforeTheNextIsCopied) {
    for (int i = 0; i < 9; ++i) append({{"a", std::to_string(i)}});
    sync();
    Pass pass(log->compaction().source(9), log->compaction().find_dirty(9, now), map);
    std::weak_ptr<const io::File> replaced;
    int copies = 0;
    while (auto copy = next_copy(pass).value()) {
        EXPECT_TRUE(replaced.expired()) << "copy " << copies;
        replaced = copy->sources.at(0);
        ASSERT_TRUE(replace_segments(*log, *std::move(copy)).ok());
        ++copies;
    }
    EXPECT_TRUE(replaced.expired());
    EXPECT_EQ(copies, 4);
}

}  // namespace
}  // namespace storage::cleaner
