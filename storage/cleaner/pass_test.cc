#include "storage/cleaner/pass.h"

#include "storage/checkpoint.h"
#include "storage/cleaner/pass_fixture.h"

namespace storage::cleaner {
namespace {

TEST_F(PassTest, LeavesTheLastValuesAndEveryOffset) {
    for (const char* value : {"1", "2", "3"}) {
        append({{"a", value}});
        append({{"b", value}});
        ++epoch;
    }
    append({{"c", "1"}});
    clean();
    EXPECT_EQ(content(), "4:a=3 5:b=3 6:c=1 ");
    EXPECT_EQ(content(3), content()) << "who stands in a gap goes on behind it";
    EXPECT_EQ(log->compaction().cleaned(), 6);
    EXPECT_EQ(log->end_of_epoch(1).end, 2) << "an epoch without records is known";
    crash();
    EXPECT_EQ(content(), "4:a=3 5:b=3 6:c=1 ");
    EXPECT_EQ(log->compaction().cleaned(), 6);
    EXPECT_EQ(log->end_of_epoch(2).end, 4);
}

// KAFKA-17076: a new replica must reach the same end offset, epoch history and records.
TEST_F(PassTest, AFollowerOfAnyVersionCopiesACleanedLog) {
    for (int i = 0; i < 7; ++i) append({{"a", std::to_string(i)}}, {.leader_epoch = 1});
    clean();
    const auto all = bytes_from(0);
    const std::string expected = content();
    auto follower = open_follower();
    ASSERT_TRUE(follower->append_replicated(all, 1, now).ok());
    EXPECT_EQ(follower->end(), 7);
    log = std::move(follower);
    EXPECT_EQ(content(), expected);
}

TEST_F(PassTest, AFollowerResumesFromWithinAGap) {
    for (int i = 0; i < 9; ++i) append({{"a", std::to_string(i)}});
    auto follower = open_follower();
    auto first = bytes_from(0);
    first.resize(3 * 70);
    ASSERT_TRUE(follower->append_replicated(first, 1, now).ok());
    ASSERT_EQ(follower->end(), 3);
    config.segment_bytes = 400;
    log->set_config(config);
    clean();
    ASSERT_TRUE(follower->append_replicated(bytes_from(3), 1, now).ok());
    log = std::move(follower);
    EXPECT_EQ(content(), "0:a=0 1:a=1 2:a=2 7:a=7 8:a=8 ");
}

TEST_F(PassTest, AnEmptyFollowerSkipsAGapAndKeepsItsProducers) {
    append({{"a", "0"}}, {.producer_id = {7}, .producer_epoch = 0, .base_sequence = 0});
    for (int i = 1; i < 9; ++i) append({{"a", std::to_string(i)}});
    auto follower = open_follower();
    ASSERT_TRUE(follower->append_replicated(bytes_of(*log, 0, 3), 1, now).ok());
    ASSERT_TRUE(follower->advance_start(3).ok());
    config.segment_bytes = 400;
    log->set_config(config);
    clean();
    ASSERT_TRUE(follower->append_replicated(bytes_from(3), 1, now).ok());
    EXPECT_EQ(follower->start(), 3);
    EXPECT_EQ(follower->end(), 9);
    EXPECT_TRUE(follower->producers().states().contains({7}));
}

TEST_F(PassTest, ADamagedSegmentIsRepairedFromACleanedReplica) {
    for (int i = 0; i < 9; ++i) append({{"a", std::to_string(i)}});
    sync();
    auto damaged = open_follower();
    ASSERT_TRUE(damaged->append_replicated(bytes_from(0), 1, now).ok());
    if (auto taken = damaged->take_sync()) damaged->synced(*taken, taken->run());
    const auto segment = damaged->repair().closed_segment(2, 9);
    ASSERT_TRUE(segment && segment->base == 2 && damaged->repair().mark_damaged(*segment));
    config.segment_bytes = 400;
    log->set_config(config);
    clean();
    auto copy = damaged->repair().begin_copy(*damaged->repair().last_damaged());
    ASSERT_TRUE(copy.ok());
    ASSERT_TRUE((*copy)->take(bytes_from(2)).ok());
    ASSERT_TRUE((*copy)->complete() && (*copy)->sync().ok());
    ASSERT_TRUE(damaged->repair().install(*std::move(copy)).ok());
    log = std::move(damaged);
    EXPECT_EQ(content(), "0:a=0 1:a=1 4:a=4 5:a=5 6:a=6 7:a=7 8:a=8 ");
}

// KAFKA-13194: an uncommitted value must not replace a committed one.
TEST_F(PassTest, NothingPastTheHighWatermarkCounts) {
    append({{"a", "old"}});
    append({{"b", "1"}});
    append({{"c", "1"}});
    append({{"a", "new"}});
    append({{"d", "1"}});
    sync();
    ASSERT_TRUE(cleaner::clean(*log, 3, now, map).ok());
    ASSERT_TRUE(log->truncate_to(3).ok());
    EXPECT_EQ(content(), "0:a=old 1:b=1 2:c=1 ");
}

// KAFKA-6834, 5316: the limits may have been lowered since.
TEST_F(PassTest, BatchesLargerThanEveryLimitAreCleaned) {
    config.segment_bytes = 2 << 20;
    log->set_config(config);
    std::vector<Entry> large;
    for (int i = 0; i < 9000; ++i) large.push_back({std::to_string(i / 2), std::string(80, 'x')});
    append(large);
    append({{"a", "1"}});
    config.segment_bytes = 100;
    config.max_message_bytes = 100;
    log->set_config(config);
    append({{"b", "1"}});
    sync();
    KeyMap large_map(1 << 20, {1, 2});
    ASSERT_TRUE(cleaner::clean(*log, 9002, now, large_map).ok());
    EXPECT_LT(log->size_bytes(), 450'000u);
    EXPECT_EQ(content(9000), "9000:a=1 9001:b=1 ");
}

/// Only closed segments are compacted.
TEST_F(PassTest, TheActiveSegmentRollsAfterTheMaxCompactionLag) {
    config.cleaning.max_compaction_lag_ms = 1000;
    log->set_config(config);
    append({{"a", "1"}});
    ASSERT_TRUE(log->maintain(now + 1000).ok());
    EXPECT_EQ(files().size(), 1u);
    ASSERT_TRUE(log->maintain(now + 1001).ok());
    EXPECT_EQ(std::ranges::count_if(files(), [](auto& f) { return f.ends_with(".log"); }), 2);
    sync();
    EXPECT_TRUE(log->compaction().find_dirty(1, now + 1001).due);
}

// KAFKA-7215
TEST_F(PassTest, ADamagedLogIsReportedAndStaysAsItIs) {
    for (int i = 0; i < 7; ++i) append({{"a", std::to_string(i)}});
    sync();
    disk->flip_bit("data/t-0/" + segment_name(2), 70, 3);
    const auto before = files();
    const auto done = cleaner::clean(*log, log->end(), now, map);
    EXPECT_TRUE(absl::IsDataLoss(done.status())) << done.status();
    EXPECT_EQ(files(), before);
    EXPECT_TRUE(log->health().ok());
}

// KAFKA-9133, 7400
TEST_F(PassTest, ALogThatStartsInItsActiveSegmentStaysAsItIs) {
    for (int i = 0; i < 8; ++i) append({{"a", std::to_string(i)}});
    append({{"a", "8"}, {"b", "1"}, {"c", "1"}});
    sync();
    ASSERT_TRUE(log->advance_start(9).ok());
    const uint64_t before = log->size_bytes();
    KeyMap one(1, {1, 2});
    const auto end = cleaner::clean(*log, 11, now, one);
    ASSERT_TRUE(end.ok());
    EXPECT_EQ(*end, 9) << "of a batch that goes on past the start nothing is cleaned yet";
    EXPECT_EQ(log->size_bytes(), before);
    EXPECT_EQ(content(9), "9:b=1 10:c=1 ");
}

// KAFKA-19862
TEST_F(PassTest, RemovedTombstonesAreReportedBeforeThePassEnds) {
    config.cleaning.delete_retention_ms = 0;
    log->set_config(config);
    append({{"a", "1"}});
    append({{"a", std::nullopt}});
    for (int i = 0; i < 3; ++i) append({{"x", std::to_string(i)}});
    clean();
    const auto cleaned = log->compaction().cleaned();
    ASSERT_TRUE(log->compaction().settle(cleaned, now).ok());
    Pass pass(log->compaction().source(5), log->compaction().find_dirty(5, now), map);
    auto copy = next_copy(pass);
    ASSERT_TRUE(copy.ok() && *copy);
    EXPECT_EQ(log->compaction().forgotten().times, 0u);
    ASSERT_TRUE(replace_segments(*log, **std::move(copy)).ok());
    EXPECT_EQ(log->compaction().forgotten().times, 1u);
    EXPECT_EQ(log->compaction().forgotten().below, 2);
}

TEST_F(PassTest, LaterPassesReportRemovedTombstonesToo) {
    config.cleaning.delete_retention_ms = 0;
    log->set_config(config);
    for (const char* key : {"a", "b"}) {
        const auto before = log->compaction().forgotten().times;
        append({{key, "1"}});
        append({{key, std::nullopt}});
        for (int i = 0; i < 3; ++i) append({{"x", std::to_string(i)}});
        clean();
        EXPECT_EQ(log->compaction().forgotten().times, before);
        clean();
        EXPECT_GT(log->compaction().forgotten().times, before);
    }
}

// KAFKA-3330, 8724
TEST_F(PassTest, AfterATruncationBelowItsEndAllIsDirty) {
    for (int i = 0; i < 7; ++i) append({{"a", std::to_string(i)}});
    clean();
    ASSERT_EQ(log->compaction().cleaned(), 6);
    ASSERT_TRUE(log->truncate_to(6).ok());
    EXPECT_EQ(log->compaction().cleaned(), 6) << "nothing there was cleaned yet";
    ASSERT_TRUE(log->truncate_to(4).ok());
    EXPECT_EQ(log->compaction().cleaned(), 0);
    crash();
    EXPECT_EQ(log->compaction().cleaned(), 0);
}

TEST_F(PassTest, ALogThatWasTruncatedMeanwhileRefusesTheCopy) {
    for (int i = 0; i < 7; ++i) append({{"a", std::to_string(i)}});
    sync();
    Pass pass(log->compaction().source(7), log->compaction().find_dirty(7, now), map);
    auto copy = next_copy(pass);
    ASSERT_TRUE(copy.ok() && *copy);
    ASSERT_TRUE(log->truncate_to(5).ok());
    const auto before = content();
    EXPECT_FALSE(log->compaction().is_current(pass));
    EXPECT_TRUE(absl::IsFailedPrecondition(replace_segments(*log, **std::move(copy))));
    EXPECT_TRUE(absl::IsFailedPrecondition(log->compaction().finish(pass)));
    EXPECT_EQ(content(), before);
    for (const auto& name : files()) EXPECT_FALSE(name.ends_with(cleaned_suffix)) << name;
}

// KAFKA-6568, 7322: even if the policy is changed back.
TEST_F(PassTest, APolicyThatIsChangedMeanwhileEndsThePass) {
    for (int i = 0; i < 7; ++i) append({{"a", std::to_string(i)}});
    sync();
    Pass pass(log->compaction().source(7), log->compaction().find_dirty(7, now), map);
    auto copy = next_copy(pass);
    ASSERT_TRUE(copy.ok() && *copy);
    for (const bool compact : {false, true}) {
        config.cleanup_compact = compact;
        log->set_config(config);
    }
    EXPECT_FALSE(log->compaction().is_current(pass));
    EXPECT_TRUE(absl::IsFailedPrecondition(replace_segments(*log, **std::move(copy))));
    clean();
    EXPECT_EQ(content(), "5:a=5 6:a=6 ");
}

// KAFKA-5490: all of the producer's records are superseded.
TEST_F(PassTest, AProducerContinuesOnAReplicaThatCopiedACleanedLog) {
    const auto from_producer = [](int32_t sequence) {
        return batch_of({{"a", "x"}},
                        {.producer_id = {7}, .producer_epoch = 0, .base_sequence = sequence});
    };
    for (int i = 0; i < 3; ++i) {
        auto bytes = from_producer(i);
        ASSERT_TRUE(log->append(bytes, epoch, now).ok());
    }
    for (int i = 0; i < 3; ++i) append({{"a", std::to_string(i)}});
    clean();
    EXPECT_EQ(content(), "3:a=0 4:a=1 5:a=2 ");
    auto follower = open_follower();
    ASSERT_TRUE(follower->append_replicated(bytes_from(0), 1, now).ok());
    auto last = from_producer(2);
    const auto again = follower->append(last, epoch, now);
    ASSERT_TRUE(again.ok()) << again.error().message;
    EXPECT_TRUE(again->duplicate);
    EXPECT_EQ(again->first, 2);
    auto next = from_producer(3);
    EXPECT_TRUE(follower->append(next, epoch, now).ok());
}

TEST_F(PassTest, APassThatIsStoppedLeavesNothing) {
    for (int i = 0; i < 7; ++i) append({{"a", std::to_string(i)}});
    sync();
    const auto before = files();
    for (int pieces = 0;; ++pieces) {
        {
            Pass pass(log->compaction().source(7), log->compaction().find_dirty(7, now), map);
            auto step = Pass::Step::more;
            for (int i = 0; i < pieces && step == Pass::Step::more; ++i) step = *pass.advance(1);
            if (step == Pass::Step::copied) return pass.take_copy().discard();
        }
        EXPECT_EQ(files(), before);
    }
}

/// Reads and appends proceed during a swap. Other operations are retried later.
TEST_F(PassTest, ALogIsUsedWhileSegmentsAreReplaced) {
    for (int i = 0; i < 7; ++i) append({{"a", std::to_string(i)}});
    sync();
    Pass pass(log->compaction().source(7), log->compaction().find_dirty(7, now), map);
    auto swap = log->compaction().begin_swap(**next_copy(pass));
    ASSERT_TRUE(swap.ok()) << swap.status();
    const auto done = swap->run();
    EXPECT_EQ(content(), "0:a=0 1:a=1 2:a=2 3:a=3 4:a=4 5:a=5 6:a=6 ") << "as it was until then";
    append({{"a", "7"}, {"b", "1"}, {"c", "1"}});
    EXPECT_TRUE(absl::IsResourceExhausted(log->truncate_to(8)));
    ASSERT_TRUE(log->advance_start(3).ok());
    EXPECT_EQ(*log->remove_deleted(7, now), 0u);
    ASSERT_TRUE(log->compaction().end_swap(*std::move(swap), done).ok());
    EXPECT_EQ(*log->remove_deleted(7, now), 1u);
    EXPECT_EQ(content(), "3:a=3 4:a=4 5:a=5 6:a=6 7:a=7 8:b=1 9:c=1 ");
    EXPECT_TRUE(log->truncate_to(7).ok());
}

TEST_F(PassTest, ASwapThatOutlivesItsLogDoesNothing) {
    for (int i = 0; i < 7; ++i) append({{"a", std::to_string(i)}});
    sync();
    Pass pass(log->compaction().source(7), log->compaction().find_dirty(7, now), map);
    auto swap = log->compaction().begin_swap(**next_copy(pass));
    ASSERT_TRUE(swap.ok());
    const auto before = files();
    log.reset();
    EXPECT_TRUE(absl::IsCancelled(swap->run()));
    EXPECT_EQ(files(), before);
    open();
    EXPECT_EQ(content(), "0:a=0 1:a=1 2:a=2 3:a=3 4:a=4 5:a=5 6:a=6 ");
}

/// A release without compaction drops the `cleaned` flag when it writes the checkpoint.
TEST_F(PassTest, ALogWrittenByAnOlderVersionIsDirty) {
    for (int i = 0; i < 7; ++i) append({{"a", std::to_string(i)}});
    clean();
    ASSERT_TRUE(log->checkpoint(7).ok());
    auto row = Checkpoint::parse(**store->get(checkpoint_key(id)));
    ASSERT_TRUE(row.ok() && row->cleaned);
    row->cleaned = false;
    WriteBatch batch;
    batch.put(checkpoint_key(id), row->serialize());
    ASSERT_TRUE(store->write(batch, Store::Durability::synced).ok());
    crash();
    EXPECT_EQ(log->compaction().cleaned(), 0);
}

// KAFKA-12889: offsets beyond the range of an index.
TEST_F(PassTest, AMergedSegmentOfBillionsOfOffsetsIsSearched) {
    constexpr base::Offset far = std::numeric_limits<int32_t>::max();
    config.segment_bytes = 100;
    log->set_config(config);
    for (base::Offset i = 0; i < 4; ++i) {
        auto one = batch_of({{"a", "1"}}, {.base_offset = i * far, .leader_epoch = 1});
        base::store_be(one.data() + kafka::batch_field::last_offset_delta, int32_t{far - 1});
        kafka::BatchEditor(one).update_crc();
        ASSERT_TRUE(log->append_replicated(one, 1, now).ok());
    }
    append({{"b", "1"}});
    config.segment_bytes = 4096;
    config.index_interval_bytes = 0;
    log->set_config(config);
    clean();
    EXPECT_EQ(log->compaction().cleaned(), 3 * far) << "further than the map counts";
    clean();
    const std::string b = std::to_string(4 * far) + ":b=1 ";
    EXPECT_EQ(content(), std::to_string(3 * far) + ":a=1 " + b);
    EXPECT_EQ(std::ranges::count_if(files(), [](auto& f) { return f.ends_with(".log"); }), 2);
    crash();
    EXPECT_EQ(content(3 * far + 5), b);
}

/// Power is lost at each step of a pass that merges segments, and of the recovery after it. Reads
/// return the same records, and the log can still be compacted to its end.
TEST_F(PassTest, APowerLossAtAnyPointLeavesOldOrNewWhole) {
    for (int i = 0; i < 9; ++i) append({{std::to_string(i % 2), std::to_string(i)}});
    sync();
    ASSERT_TRUE(log->checkpoint(9).ok());
    config.segment_bytes = 400;
    log->set_config(config);
    const auto whole_disk = disk->after_process_crash();
    const auto whole_store = store->after_process_crash();
    for (uint64_t steps = 0, done = false; !done; ++steps) {
        for (uint64_t seed = 0; seed < 6; ++seed) {
            disk = whole_disk->after_process_crash();
            store = whole_store->after_process_crash();
            open();
            disk->stop_after(steps);
            done = cleaner::clean(*log, 9, now, map).ok();
            log.reset();
            disk = disk->after_power_loss(seed);
            store = store->after_power_loss(seed);
            disk->stop_after(seed);
            open_log({"data/t-0", id, disk.get(), store.get()}, config, now).status().IgnoreError();
            disk = disk->after_power_loss(seed);
            store = store->after_power_loss(seed);
            open();
            ASSERT_EQ(log->end(), 9) << "after " << steps << " steps, seed " << seed;
            ASSERT_EQ(content(7), "7:1=7 8:0=8 ");
            clean();
            ASSERT_EQ(content(), "6:0=6 7:1=7 8:0=8 ");
        }
    }
}

/// The first load of a table has nothing to remove.
TEST_F(PassTest, NewKeysAreReadOnce) {
    for (int i = 0; i < 5; ++i) append({{std::to_string(i), "1"}});
    sync();
    const auto pass_over_all = [&] {
        Pass pass(log->compaction().source(log->end()),
                  log->compaction().find_dirty(log->end(), now), map);
        const auto copy = next_copy(pass);
        EXPECT_TRUE(copy.ok() && !copy->has_value());
        EXPECT_TRUE(log->compaction().finish(pass).ok());
        return pass.bytes();
    };
    const uint64_t batch_bytes = log->size_bytes() / 5;
    EXPECT_EQ(pass_over_all(), 4 * batch_bytes);
    for (int i = 5; i < 9; ++i) append({{std::to_string(i), "1"}});
    sync();
    EXPECT_EQ(pass_over_all(), 4 * batch_bytes + 2 * 4 * batch_bytes) << "what is clean as well";
}

/// The recovery point moves to a segment that was just created. If its file were lost, recovery
/// would check the previous segment against the later epochs, and reject it.
TEST_F(PassTest, TheSegmentAfterACopySurvivesAPowerLoss) {
    for (uint64_t steps = 0, done = false; !done; ++steps) {
        for (uint64_t seed = 0; seed < 20; ++seed) {
            log.reset();
            disk = std::make_unique<io::MemoryDisk>(seed);
            store = std::make_unique<MemoryStore>();
            ASSERT_TRUE(disk->make_directories("data").ok() && disk->sync_directory("/").ok());
            open();
            epoch = 1;
            append({{"a", "1"}});
            epoch = 2;
            append({{"a", "2"}});
            sync();
            append({{"b", "1"}});  // begins segment 2, and is not on disk yet
            disk->stop_after(steps);
            done = cleaner::clean(*log, 2, now, map).ok();
            log.reset();
            disk = disk->after_power_loss(seed);
            store = store->after_power_loss(seed);
            ASSERT_NO_FATAL_FAILURE(open()) << "after " << steps << " steps, seed " << seed;
            ASSERT_GE(log->end(), 2) << "after " << steps << " steps, seed " << seed;
        }
    }
}

}  // namespace
}  // namespace storage::cleaner
