#include "broker/requests/resolve.h"

#include "broker/replicas/assignments.h"
#include "services/coordination/partition_of.h"

namespace broker {

using kafka::ErrorCode;

std::shared_ptr<const metadata::Topic> find_topic(const metadata::Image& image,
                                                  const TopicRef& ref) {
    return ref.by_id ? image.topic(ref.id) : image.topic(ref.name);
}

Resolved resolve(const metadata::Image& image, const metadata::Image& newest, const TopicRef& ref,
                 base::PartitionIndex index, base::BrokerId self) {
    Resolved out{.topic = find_topic(image, ref)};
    if (!out.topic) {
        out.error = ref.by_id ? ErrorCode::unknown_topic_id : ErrorCode::unknown_topic_or_partition;
        return out;
    }
    out.id = {out.topic->id, index};
    const metadata::Partition* partition = out.topic->partition(index);
    if (partition == nullptr) {
        out.error = ErrorCode::unknown_topic_or_partition;
        return out;
    }
    if (&newest != &image) {
        const metadata::Partition* later = newest.partition(out.id);
        const bool others = later != nullptr && later->leader != self;
        if (others && later->leader_epoch > partition->leader_epoch) partition = later;
    }
    out.leader = partition->leader;
    out.leader_epoch = partition->leader_epoch;
    if (partition->leader == metadata::kNoBroker && partition->is_offline(self))
        out.error = ErrorCode::kafka_storage_error;
    else if (partition->leader != self) out.error = ErrorCode::not_leader_or_follower;
    return out;
}

Resolved resolve(const metadata::Image& image, const metadata::Image& newest, const TopicRef& ref,
                 base::PartitionIndex index, base::BrokerId self, base::LeaderEpoch asked) {
    Resolved out = resolve(image, newest, ref, index, self);
    if (out.error != ErrorCode::not_leader_or_follower ||
        !has_replica(*out.topic->partition(index), self))
        return out;
    const auto stale = check_epoch(asked, out.leader_epoch);
    if (stale != ErrorCode::none) out.error = stale;
    return out;
}

base::PartitionIndex coordinating_partition(const metadata::Image& image, std::string_view internal,
                                            std::string_view id) {
    const auto topic = image.topic(internal);
    if (!topic) return -1;
    return coordination::partition_of(id, static_cast<int32_t>(topic->partitions.size()));
}

ErrorCode check_epoch(base::LeaderEpoch asked, base::LeaderEpoch ours) {
    if (asked < 0 || asked == ours) return ErrorCode::none;
    return asked < ours ? ErrorCode::fenced_leader_epoch : ErrorCode::unknown_leader_epoch;
}

}  // namespace broker
