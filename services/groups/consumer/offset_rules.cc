// Which members may commit and fetch offsets, and which offsets expire.
#include "services/groups/consumer/group.h"

namespace groups::consumer {

using kafka::ErrorCode;

namespace {

ErrorCode wrong_epoch(const Member& member) {
    return member.metadata.classic ? ErrorCode::illegal_generation : ErrorCode::stale_member_epoch;
}

}  // namespace

/// KIP-1251: an older epoch is good for the partitions that the member has held since.
template <class Commit>
bool Group::may_commit(const Commit& request, const CurrentAssignment& current) const {
    const int32_t epoch = request.generation_id_or_member_epoch;
    if (epoch >= current.epoch) return epoch == current.epoch;
    for (const auto& topic : request.topics)
        for (const auto& p : topic.partitions) {
            const base::TopicPartition partition{held_id(topic.name, topic.topic_id),
                                                 p.partition_index};
            auto since = current.assigned.epoch_of(partition);
            if (!since) since = current.revoking.epoch_of(partition);
            if (!since || epoch < *since) return false;
        }
    return true;
}

ErrorCode Group::check_commit(const kafka::OffsetCommitRequest& request, int16_t version,
                              Now) const {
    if (request.generation_id_or_member_epoch < 0 && is_empty()) return ErrorCode::none;
    const auto it = members_.find(request.member_id);
    if (it == members_.end()) return ErrorCode::unknown_member_id;
    if (version < 9 && !it->second.metadata.classic) return ErrorCode::unsupported_version;
    return may_commit(request, it->second.current) ? ErrorCode::none : wrong_epoch(it->second);
}

ErrorCode Group::check_commit(const kafka::TxnOffsetCommitRequest& request, int16_t version) const {
    const bool anonymous = request.member_id.empty() && !request.group_instance_id;
    if (request.generation_id_or_member_epoch < 0 && (anonymous || is_empty()))
        return ErrorCode::none;
    const auto it = members_.find(request.member_id);
    if (it == members_.end()) return ErrorCode::unknown_member_id;
    if (may_commit(request, it->second.current)) return ErrorCode::none;
    // Older producers know only the classic error.
    return version >= 6 ? wrong_epoch(it->second) : ErrorCode::illegal_generation;
}

ErrorCode Group::check_fetch(
    const kafka::OffsetFetchRequest::OffsetFetchRequestGroup& request) const {
    const auto member_id = request.member_id.value_or("");
    if (member_id.empty() && request.member_epoch < 0) return ErrorCode::none;
    const auto it = members_.find(member_id);
    if (it == members_.end()) return ErrorCode::unknown_member_id;
    return request.member_epoch == it->second.current.epoch ? ErrorCode::none
                                                            : wrong_epoch(it->second);
}

std::optional<Offsets::Expiry> Group::offset_expiry() const {
    return Offsets::Expiry{std::nullopt, [topics = subscribed_topics()](const std::string& topic) {
                               return topics.contains(topic);
                           }};
}

}  // namespace groups::consumer
