#include "services/groups/consumer_fixture.h"

namespace groups {
namespace {

class ConsumerOffsets : public ConsumerGroupTest {
  protected:
    template <class Commit = kafka::OffsetCommitRequest>
    ErrorCode commit_as(const std::string& member, int32_t epoch, base::TopicPartition partition,
                        int16_t version = 9) {
        Commit request;
        request.group_id = "g";
        request.member_id = member;
        request.generation_id_or_member_epoch = epoch;
        auto& entry = request.topics.emplace_back();
        entry.name = "t";
        entry.topic_id = partition.topic;
        entry.partitions.emplace_back().partition_index = partition.index;
        const auto id = ++last;
        take(groups.commit(now(), request, id, version));
        persist_all();
        if constexpr (std::is_same_v<Commit, kafka::OffsetCommitRequest>) return commit_error(id);
        else
            return response_to<kafka::TxnOffsetCommitResponse>(id)
                .topics[0]
                .partitions[0]
                .error_code;
    }
    ErrorCode delete_group() {
        const auto id = ++last;
        take(groups.delete_group(now(), "g", id));
        persist_all();
        return response_to<kafka::DeleteGroupsResponse>(id).results.at(0).error_code;
    }
};

TEST_F(ConsumerOffsets, AnOldEpochIsGoodForPartitionsHeldSince) {
    Client a{"a"}, b{"b"};
    converge({&a, &b});
    const int32_t old = a.epoch;
    const auto kept = a.owned[0], gained = b.owned[0];
    EXPECT_EQ(commit_as("a", old, gained), ErrorCode::none);
    depart(b);
    converge({&a});
    EXPECT_EQ(commit_as("a", old, kept), ErrorCode::none);
    EXPECT_EQ(commit_as("a", old, gained), ErrorCode::stale_member_epoch);
    EXPECT_EQ(commit_as("a", a.epoch + 1, kept), ErrorCode::stale_member_epoch);
    EXPECT_EQ(commit_as("a", a.epoch, kept, 8), ErrorCode::unsupported_version);
    EXPECT_EQ(commit_as("b", old, gained), ErrorCode::unknown_member_id);
    EXPECT_EQ(commit_as("", -1, kept), ErrorCode::unknown_member_id);

    using Txn = kafka::TxnOffsetCommitRequest;
    EXPECT_EQ(commit_as<Txn>("a", old, kept, 5), ErrorCode::none);
    EXPECT_EQ(commit_as<Txn>("a", old, gained, 5), ErrorCode::illegal_generation);
    EXPECT_EQ(commit_as<Txn>("a", old, gained, 6), ErrorCode::stale_member_epoch);
    EXPECT_EQ(commit_as<Txn>("", -1, gained, 5), ErrorCode::none);
}

TEST_F(ConsumerOffsets, AFetchByAMemberNeedsItsEpoch) {
    Client a{"a"};
    converge({&a});
    EXPECT_EQ(groups.fetch({"g"}, false).error_code, ErrorCode::none);
    EXPECT_EQ(groups.fetch({"g", "a", a.epoch}, false).error_code, ErrorCode::none);
    EXPECT_EQ(groups.fetch({"g", "a", 1}, false).error_code, ErrorCode::stale_member_epoch);
    EXPECT_EQ(groups.fetch({"g", "b", 1}, false).error_code, ErrorCode::unknown_member_id);
}

TEST_F(ConsumerOffsets, TheyExpireOnceNobodySubscribesAndTheGroupWithThem) {
    config.retention_ms = 1'000;
    Client a{"a"};
    converge({&a});
    commit_as("a", a.epoch, a.owned[0]);
    pass(2'000);
    EXPECT_TRUE(groups.expire(now()).writes.empty());
    depart(a);
    take(groups.expire(now()));
    persist_all();
    EXPECT_EQ(groups.size(), 0);
    EXPECT_EQ(replayed(log).size(), 0);
}

TEST_F(ConsumerOffsets, AGroupIsDeletedOnlyOnceItsEmptinessIsCommitted) {
    Client a{"a"};
    converge({&a});
    EXPECT_EQ(delete_group(), ErrorCode::non_empty_group);
    a.epoch = consumer::leave_epoch;
    send(bare_request(a));
    EXPECT_EQ(delete_group(), ErrorCode::coordinator_load_in_progress);
    EXPECT_EQ(commit_as("", -1, {topic, 0}), ErrorCode::none);
    EXPECT_EQ(delete_group(), ErrorCode::none);
    EXPECT_EQ(replayed(log).size(), 0);
}

}  // namespace
}  // namespace groups
