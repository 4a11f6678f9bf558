#include "client/cluster/fake_groups.h"

#include "common/kafka/errors.h"

namespace client {

namespace {

std::string partition_name(const std::string& topic, int partition) {
    return topic + "-" + std::to_string(partition);
}

}  // namespace

void FakeGroups::leave(const moldau::broker::v1::LeaveGroupRequest& request) {
    rebalance(request.group_id());
    ++leaves_;
}

void FakeGroups::commit(const moldau::broker::v1::OffsetCommitRequest& request,
                        const HasPartition& has_partition, Offsets& store,
                        moldau::broker::v1::OffsetCommitReply& reply) {
    const auto& group = request.group_id();
    const bool stale =
        !request.member_id().empty() && request.generation_id() != generations_[group];
    for (const auto& row : request.offsets()) {
        auto code = kafka::ErrorCode::none;
        if (stale) code = kafka::ErrorCode::illegal_generation;
        else if (!has_partition(row.topic(), row.partition()))
            code = kafka::ErrorCode::unknown_topic_or_partition;
        else store[{group, partition_name(row.topic(), row.partition())}] = row.offset();
        auto& result = *reply.add_offsets();
        result.set_topic(row.topic());
        result.set_partition(row.partition());
        result.set_error_code(static_cast<int32_t>(code));
    }
}

void FakeGroups::expire(const std::string& group) {
    std::erase_if(offsets_, [&](const auto& row) { return row.first.first == group; });
}

int64_t FakeGroups::offset(const std::string& group, const std::string& topic,
                           int partition) const {
    const auto found = offsets_.find({group, partition_name(topic, partition)});
    return found == offsets_.end() ? -1 : found->second;
}

}  // namespace client
