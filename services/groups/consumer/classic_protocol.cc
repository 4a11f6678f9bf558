#include "services/groups/consumer/classic_protocol.h"

#include <algorithm>

#include "common/base/endian.h"
#include "common/kafka/consumer_protocol.h"
#include "services/groups/record_format.h"

namespace groups::format {

struct NamedPartitions {
    std::string topic;
    std::vector<int32_t> partitions;

    static void fields(auto& m, auto& f) {
        f("topic", m.topic);
        f("partitions", m.partitions);
    }
};

/// Kafka's ConsumerProtocolSubscription.
struct ClassicSubscription {
    static constexpr kafka::Format format{{0, 3}};
    std::vector<std::string> topics;
    std::optional<base::Bytes> user_data;
    std::vector<NamedPartitions> owned;
    int32_t generation = -1;
    std::optional<std::string> rack_id;

    static void fields(auto& m, auto& f) {
        f("topics", m.topics);
        f("user_data", m.user_data, kafka::since(0).null_since(0));
        f("owned_partitions", m.owned, kafka::since(1));
        f("generation_id", m.generation, kafka::since(2));
        f("rack_id", m.rack_id, kafka::since(3).null_since(3));
    }
};

/// Kafka's ConsumerProtocolAssignment.
struct ClassicAssignment {
    static constexpr kafka::Format format{{0, 3}};
    std::vector<NamedPartitions> assigned;
    std::optional<base::Bytes> user_data;

    static void fields(auto& m, auto& f) {
        f("assigned_partitions", m.assigned);
        f("user_data", m.user_data, kafka::since(0).null_since(0));
    }
};

}  // namespace groups::format

namespace groups::consumer {

namespace {

/// Later versions only append fields.
template <class T>
std::optional<T> parse_payload(base::View in) {
    constexpr kafka::Version newest = 3;
    const auto version = format::take_version(in);
    if (!version) return std::nullopt;
    const auto budget = kafka::Budget::of_frame(in.size());
    auto message = kafka::decode_front<T>(in, std::min(*version, newest), budget);
    return message.ok() ? std::optional(*std::move(message)) : std::nullopt;
}

PartitionSet existing_partitions(const std::vector<format::NamedPartitions>& topics,
                                 const Cluster& cluster) {
    PartitionSet set;
    for (const auto& [name, partitions] : topics)
        if (const auto topic = cluster.topic(name))
            for (const auto index : partitions)
                if (index >= 0 && index < topic->partitions) set.push_back({topic->id, index});
    return sorted_set(std::move(set));
}

}  // namespace

std::optional<ClassicSubscription> parse_subscription(base::View in, const Cluster& cluster) {
    auto message = parse_payload<format::ClassicSubscription>(in);
    if (!message) return std::nullopt;
    if (message->rack_id == "") message->rack_id.reset();
    return ClassicSubscription{sorted_set(std::move(message->topics)),
                               existing_partitions(message->owned, cluster),
                               std::move(message->rack_id)};
}

std::optional<ClassicAssignment> parse_assignment(base::View in, const Cluster& cluster) {
    if (in.empty()) return ClassicAssignment{};
    const auto message = parse_payload<format::ClassicAssignment>(in);
    if (!message) return std::nullopt;
    return ClassicAssignment{existing_partitions(message->assigned, cluster),
                             message->user_data && !message->user_data->empty()};
}

base::Bytes encode_assignment(const PartitionSet& partitions, const MemberMetadata& member,
                              const Cluster& cluster) {
    kafka::TopicPartitions named;
    for (const auto& [id, index] : partitions)
        if (const auto topic = cluster.topic(id)) named.emplace_back(topic->name, index);
    auto encoded = kafka::assignment(named);
    if (!member.classic || member.classic->protocols.empty()) return encoded;
    // Both begin with their version, and all versions of an assignment have the same fields.
    constexpr int16_t max_version = 3;
    const auto& subscription = member.classic->protocols.front().metadata;
    if (subscription.size() >= sizeof(int16_t))
        base::store_be(
            encoded.data(),
            std::clamp<int16_t>(base::load_be<int16_t>(subscription.data()), 0, max_version));
    return encoded;
}

}  // namespace groups::consumer
