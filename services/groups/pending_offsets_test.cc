#include "services/groups/pending_offsets.h"

#include "services/groups/group_fixture.h"

namespace groups {
namespace {

constexpr int64_t unstable = -88;

/// Transactional offsets of partition t-0. A transaction is identified by its producer id.
class PendingOffsetsTest : public GroupTest {
  protected:
    struct Transactional {
        std::string member = "";
        int32_t generation = -1;
        std::optional<std::string> instance = {};
        int16_t version = 5;
        std::string group = "g";
        std::string metadata = "";
    };
    RequestId commit_in(int64_t producer, int64_t offset, const Transactional& options) {
        kafka::TxnOffsetCommitRequest request;
        request.group_id = options.group;
        request.producer_id = producer;
        request.producer_epoch = 3;
        request.member_id = options.member;
        request.generation_id_or_member_epoch = options.generation;
        request.group_instance_id = options.instance;
        request.topics.push_back({.name = "t",
                                  .topic_id = {7, 1},
                                  .partitions = {{.partition_index = 0,
                                                  .committed_offset = offset,
                                                  .committed_metadata = options.metadata}}});
        const auto id = ++last;
        take(groups.commit(now(), request, id, options.version));
        return id;
    }
    ErrorCode error_of(RequestId id) {
        return this->answer<kafka::TxnOffsetCommitResponse>(id)
            .topics.at(0)
            .partitions.at(0)
            .error_code;
    }
    void pending(int64_t producer, int64_t offset) {
        const auto id = commit_in(producer, offset, {});
        persist();
        EXPECT_EQ(error_of(id), ErrorCode::none);
    }
    void commit_plain(int64_t offset) {
        kafka::OffsetCommitRequest request;
        request.group_id = "g";
        request.topics.push_back(
            {.name = "t", .topic_id = {7, 1}, .partitions = {{.committed_offset = offset}}});
        take(groups.commit(now(), request, ++last, 9));
        persist();
    }
    ErrorCode end(int64_t producer, bool committed, ErrorCode written = ErrorCode::none) {
        const auto id = ++last;
        take(groups.end_transaction(
            now(), {{.producer = {producer}, .producer_epoch = 3, .committed = committed}}, id));
        EXPECT_FALSE(answered(id));
        persist(written);
        return this->answer<ErrorCode>(id);
    }
    /// The offset that OffsetFetch returns; -1 if there is none.
    int64_t fetched(bool require_stable = false, const Offsets::Which& hidden = nullptr) {
        kafka::OffsetFetchRequest::OffsetFetchRequestGroup request;
        request.group_id = "g";
        request.topics->push_back({.name = "t", .topic_id = {}, .partition_indexes = {0}});
        const auto p = groups.fetch(request, require_stable, hidden).topics.at(0).partitions.at(0);
        request.topics.reset();
        const auto all = groups.fetch(request, require_stable, hidden);
        const bool listed = p.committed_offset >= 0 || p.error_code != ErrorCode::none;
        EXPECT_EQ(all.topics.size(), listed ? 1u : 0u);
        if (listed && !all.topics.empty()) {
            EXPECT_EQ(all.topics[0].partitions.at(0), p);
        }
        return p.error_code == ErrorCode::none ? p.committed_offset
                                               : -static_cast<int>(p.error_code);
    }
};

TEST_F(PendingOffsetsTest, AnOffsetTakesEffectOnceItsTransactionIsCommitted) {
    const auto id = commit_in(1, 5, {});
    ASSERT_EQ(writes.size(), 1u);
    EXPECT_EQ(writes[0].producer, (Producer{{1}, 3}));
    EXPECT_FALSE(answered(id));
    EXPECT_EQ(fetched(true), unstable) << "on its way already";
    persist();
    EXPECT_EQ(error_of(id), ErrorCode::none);
    EXPECT_EQ(fetched(), -1);
    EXPECT_EQ(fetched(true), unstable);
    end(2, true);
    EXPECT_EQ(fetched(true), unstable) << "another's marker";
    EXPECT_EQ(end(1, false, ErrorCode::invalid_producer_epoch), ErrorCode::invalid_producer_epoch);
    EXPECT_EQ(fetched(true), unstable);
    EXPECT_EQ(end(1, true), ErrorCode::none);
    EXPECT_EQ(fetched(true), 5);
    end(1, false);
    EXPECT_EQ(fetched(true), 5) << "that marker ends nothing";
}

TEST_F(PendingOffsetsTest, AnAbortedTransactionLeavesTheOffsetUnchanged) {
    pending(1, 5);
    EXPECT_EQ(groups.size(), 1u);
    end(1, false);
    EXPECT_EQ(fetched(true), -1);
    EXPECT_EQ(groups.size(), 0u) << "there was nothing else of the group";
    commit_plain(3);
    pending(1, 5);
    EXPECT_EQ(fetched(), 3);
    end(1, false);
    EXPECT_EQ(fetched(true), 3);
}

TEST_F(PendingOffsetsTest, AFailedWriteIsNotPending) {
    const auto id = commit_in(1, 5, {});
    persist(ErrorCode::not_enough_replicas);
    EXPECT_EQ(error_of(id), ErrorCode::coordinator_not_available);
    EXPECT_EQ(fetched(true), -1);
    EXPECT_EQ(groups.size(), 0u);
}

TEST_F(PendingOffsetsTest, TheLastRecordWinsInWhateverOrderTransactionsEnd) {
    pending(1, 5);
    pending(1, 6);
    pending(2, 7);
    end(2, true);
    EXPECT_EQ(fetched(true), 7) << "nothing can change it any more";
    end(1, true);
    EXPECT_EQ(fetched(true), 7);

    pending(1, 10);
    pending(2, 11);
    end(1, true);
    EXPECT_EQ(fetched(), 10);
    EXPECT_EQ(fetched(true), unstable);
    end(2, true);
    EXPECT_EQ(fetched(true), 11);

    pending(1, 20);
    commit_plain(15);
    EXPECT_EQ(fetched(true), 15);
    end(1, true);
    EXPECT_EQ(fetched(true), 15);
    EXPECT_EQ(groups.offsets().pending().size(), 0u);
}

TEST_F(PendingOffsetsTest, DeletingAnOffsetOrItsGroupDropsPendingOffsets) {
    pending(1, 5);
    kafka::OffsetDeleteRequest of_topic;
    of_topic.group_id = "g";
    of_topic.topics.push_back({.name = "t", .partitions = {{.partition_index = 0}}});
    take(groups.delete_offsets(now(), of_topic, ++last));
    persist();
    EXPECT_EQ(fetched(true), -1);
    end(1, true);
    EXPECT_EQ(fetched(true), -1);

    pending(1, 5);
    take(groups.delete_group(now(), "g", ++last));
    persist();
    end(1, true);
    EXPECT_EQ(groups.size(), 0u);
}

TEST_F(PendingOffsetsTest, DeletingATopicDropsItsPendingOffsets) {
    const auto of_topic = [](int64_t id) {
        return [id](const OffsetKey&, const OffsetCommitValue& value) {
            return value.topic_id == base::Uuid{7, static_cast<uint64_t>(id)};
        };
    };
    pending(1, 5);
    EXPECT_EQ(fetched(true, of_topic(1)), -1) << "it can only become what is not told";
    take(groups.drop(now(), of_topic(2)));
    EXPECT_TRUE(writes.empty());
    take(groups.drop(now(), of_topic(1)));
    persist();
    end(1, true);
    EXPECT_EQ(fetched(), -1);
    EXPECT_EQ(groups.size(), 0u);
}

TEST_F(PendingOffsetsTest, NothingExpiresWhileATransactionIsOpen) {
    commit_plain(3);
    pending(1, 5);
    time += 2 * config.retention_ms;
    take(groups.expire(now()));
    EXPECT_TRUE(writes.empty());
    end(1, false);
    take(groups.expire(now()));
    persist();
    EXPECT_EQ(groups.size(), 0u);
}

TEST_F(PendingOffsetsTest, CommitsAreCheckedAsKafkaDoes) {
    EXPECT_EQ(error_of(commit_in(1, 5, {.group = ""})), ErrorCode::invalid_group_id);
    EXPECT_EQ(error_of(commit_in(1, 5, {.generation = 1})), ErrorCode::illegal_generation);
    EXPECT_EQ(error_of(commit_in(1, 5, {.generation = 1, .version = 6})),
              ErrorCode::group_id_not_found);
    const auto ids = stable({{.instance = "i", .version = 5}});
    EXPECT_EQ(error_of(commit_in(1, 5, {.member = "who", .generation = 1})),
              ErrorCode::unknown_member_id);
    EXPECT_EQ(error_of(commit_in(1, 5, {.member = "who", .generation = 1, .instance = "i"})),
              ErrorCode::fenced_instance_id);
    EXPECT_EQ(error_of(commit_in(1, 5, {.member = ids[0], .generation = 0})),
              ErrorCode::illegal_generation);
    EXPECT_EQ(error_of(commit_in(1, 5, {.member = ids[0], .generation = -1})),
              ErrorCode::illegal_generation);
    const std::string long_text(4'097, 'x');
    EXPECT_EQ(error_of(commit_in(1, 5, {.member = ids[0], .generation = 1, .metadata = long_text})),
              ErrorCode::offset_metadata_too_large);
    EXPECT_TRUE(writes.empty());
    pending(1, 5);  // an older client sends no member id
    const auto accepted = commit_in(1, 5, {.member = ids[0], .generation = 1});
    persist();
    EXPECT_EQ(error_of(accepted), ErrorCode::none);
}

TEST_F(PendingOffsetsTest, ACommitIsAcceptedWhileItsGroupCompletesARebalance) {
    const auto ids = stable({{.version = 3}});
    const auto again = join({.member = ids[0]});
    ASSERT_EQ(joined(again).generation_id, 2);
    ASSERT_EQ(group().state(), State::completing_rebalance);
    const auto accepted = commit_in(1, 5, {.member = ids[0], .generation = 2});
    persist();
    EXPECT_EQ(error_of(accepted), ErrorCode::none);
}

TEST_F(PendingOffsetsTest, TheNumberOfPendingOffsetsIsLimited) {
    config.pending_offsets_max = 2;
    pending(1, 5);
    pending(2, 5);
    EXPECT_EQ(error_of(commit_in(3, 5, {})), ErrorCode::coordinator_not_available);
    end(1, false);
    pending(3, 6);
    end(3, true);
    EXPECT_EQ(fetched(true), 6);
}

TEST_F(PendingOffsetsTest, AReplayGivesTheSameState) {
    const auto put = [&](int64_t producer, int64_t offset) {
        groups.replay(OffsetRecord{{"g", "t", 0}, OffsetCommitValue{.offset = offset}, {producer}},
                      now());
    };
    put(1, 5);
    EXPECT_EQ(fetched(true), unstable);
    put(2, 6);
    groups.replay(TransactionEnd{{1}, true}, now());
    EXPECT_EQ(fetched(), 5);
    groups.replay(TransactionEnd{{2}, false}, now());
    EXPECT_EQ(fetched(true), 5);
    put(1, 7);
    groups.replay(OffsetRecord{{"g", "t", 0}, {}}, now());
    EXPECT_EQ(groups.size(), 0u);
    groups.replay(TransactionEnd{{1}, true}, now());
    EXPECT_EQ(fetched(true), -1);
}

}  // namespace
}  // namespace groups
