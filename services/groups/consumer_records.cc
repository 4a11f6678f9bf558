#include "services/groups/consumer_records.h"

#include <algorithm>
#include <array>
#include <map>

#include "services/groups/record_format.h"

namespace groups::format {

struct ConsumerEpochValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    consumer::GroupEpoch value;

    static void fields(auto& m, auto& f) {
        f("epoch", m.value.epoch);
        f.tag(0, "metadata_hash", m.value.metadata_hash, kafka::since(0));
    }
};

struct ClassicMemberMetadata {
    consumer::MemberMetadata::Classic value;

    static void fields(auto& m, auto& f) {
        f("session_timeout_ms", m.value.session_timeout_ms);
        f("supported_protocols", m.value.protocols);
    }
    bool operator==(const ClassicMemberMetadata&) const = default;
};

struct ConsumerMemberValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    consumer::MemberMetadata value;  // without its pattern and its classic part
    std::optional<std::string> pattern;
    std::optional<ClassicMemberMetadata> classic;

    static void fields(auto& m, auto& f) {
        constexpr auto nullable = kafka::since(0).null_since(0);
        f("instance_id", m.value.instance_id, nullable);
        f("rack_id", m.value.rack_id, nullable);
        f("client_id", m.value.client_id);
        f("client_host", m.value.client_host);
        f("subscribed_topic_names", m.value.topics);
        f("subscribed_topic_regex", m.pattern, nullable);
        f("rebalance_timeout_ms", m.value.rebalance_timeout_ms);
        f("server_assignor", m.value.assignor, nullable);
        f.tag(0, "classic_member_metadata", m.classic, nullable);
    }
};

struct HeldPartitions {
    base::Uuid topic_id;
    std::vector<int32_t> partitions;
    std::optional<std::vector<int32_t>> epochs;

    static void fields(auto& m, auto& f) {
        f("topic_id", m.topic_id);
        f("partitions", m.partitions);
        f.tag(0, "assignment_epochs", m.epochs, kafka::since(0).null_since(0));
    }
    bool operator==(const HeldPartitions&) const = default;
};

struct ConsumerAssignmentValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    int32_t epoch = 0;
    int32_t previous_epoch = 0;
    consumer::MemberState state = consumer::MemberState::stable;
    std::vector<HeldPartitions> assigned;
    std::vector<HeldPartitions> revoking;

    static void fields(auto& m, auto& f) {
        f("member_epoch", m.epoch);
        f("previous_member_epoch", m.previous_epoch);
        f("state", m.state);
        f("assigned_partitions", m.assigned);
        f("partitions_pending_revocation", m.revoking);
    }
};

struct PatternValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    consumer::ResolvedPattern value;

    static void fields(auto& m, auto& f) {
        f("topics", m.value.topics);
        f("version", m.value.version);
        f("timestamp", m.value.timestamp);
    }
};

}  // namespace groups::format

namespace groups::consumer {

namespace {

using format::read_value;
using format::versioned;

/// The record type of each alternative of ConsumerRecord::Value.
constexpr std::array<int16_t, 7> record_types{3, 4, 5, 6, 7, 8, 16};

bool key_has_name(int16_t type) { return type != 3 && type != 4 && type != 6; }

std::vector<format::HeldPartitions> to_format(const Holdings& holdings) {
    auto topics = by_topic<format::HeldPartitions>(holdings.partitions);
    auto epoch = holdings.epochs.begin();
    for (auto& topic : topics) {
        const auto end = epoch + std::ssize(topic.partitions);
        topic.epochs.emplace(epoch, end);
        epoch = end;
    }
    return topics;
}

/// Before KIP-1251, partitions had no epochs of their own.
Holdings from_format(const std::vector<format::HeldPartitions>& topics, int32_t member_epoch) {
    std::map<base::TopicPartition, int32_t> sorted;
    for (const auto& topic : topics)
        for (size_t i = 0; i < topic.partitions.size(); ++i)
            sorted[{topic.topic_id, topic.partitions[i]}] =
                topic.epochs && topic.epochs->size() == topic.partitions.size()
                    ? (*topic.epochs)[i]
                    : std::max(member_epoch, 0);
    Holdings holdings;
    for (const auto& [partition, epoch] : sorted) holdings.add(partition, epoch);
    return holdings;
}

base::Bytes encode_value(const GroupEpoch& v) {
    return versioned(format::ConsumerEpochValue{v}, 0);
}
/// Only to undo its deletion: an empty list has the same bytes in type 7.
base::Bytes encode_value(const PartitionMetadata&) { return versioned(format::TargetValue{}, 0); }
base::Bytes encode_value(const MemberMetadata& v) {
    format::ConsumerMemberValue message{.value = v, .pattern = v.pattern};
    if (v.classic) message.classic = {*v.classic};
    return versioned(message, 0);
}
base::Bytes encode_value(const TargetEpoch& v) {
    return versioned(format::TargetEpochValue{v.epoch, v.timestamp}, 0);
}
base::Bytes encode_value(const Target& v) {
    return versioned(format::TargetValue{by_topic<format::TopicPartitions>(v.partitions)}, 0);
}
base::Bytes encode_value(const CurrentAssignment& v) {
    return versioned(format::ConsumerAssignmentValue{v.epoch, v.previous_epoch, v.state,
                                                     to_format(v.assigned), to_format(v.revoking)},
                     0);
}
base::Bytes encode_value(const ResolvedPattern& v) { return versioned(format::PatternValue{v}, 0); }

GroupEpoch from_format(const format::ConsumerEpochValue& m) { return m.value; }
MemberMetadata from_format(format::ConsumerMemberValue m) {
    m.value.topics = sorted_set(std::move(m.value.topics));
    m.value.pattern = m.pattern.value_or("");
    if (m.classic) m.value.classic = std::move(m.classic->value);
    return std::move(m.value);
}
TargetEpoch from_format(const format::TargetEpochValue& m) { return {m.epoch, m.timestamp}; }
Target from_format(const format::TargetValue& m) { return {partition_set(m.topics)}; }
CurrentAssignment from_format(const format::ConsumerAssignmentValue& m) {
    return {m.epoch, m.previous_epoch, m.state, from_format(m.assigned, m.epoch),
            from_format(m.revoking, m.epoch)};
}
ResolvedPattern from_format(format::PatternValue m) {
    m.value.topics = sorted_set(std::move(m.value.topics));
    return std::move(m.value);
}

template <class Message>
base::Result<ConsumerRecord::Value> decode_as(std::optional<base::View> bytes) {
    std::optional<decltype(from_format(Message{}))> value;
    if (bytes) {
        ASSIGN_OR_RETURN(auto message, read_value<Message>(*bytes));
        value = from_format(std::move(message));
    }
    return ConsumerRecord::Value(std::move(value));
}

base::Result<ConsumerRecord::Value> decode_value(int16_t type, std::optional<base::View> bytes) {
    switch (type) {
        case 3:
            return decode_as<format::ConsumerEpochValue>(bytes);
        case 4:
            return ConsumerRecord::Value(bytes ? std::optional(PartitionMetadata{}) : std::nullopt);
        case 5:
            return decode_as<format::ConsumerMemberValue>(bytes);
        case 6:
            return decode_as<format::TargetEpochValue>(bytes);
        case 7:
            return decode_as<format::TargetValue>(bytes);
        case 8:
            return decode_as<format::ConsumerAssignmentValue>(bytes);
        default:
            return decode_as<format::PatternValue>(bytes);
    }
}

}  // namespace

std::optional<int32_t> Holdings::epoch_of(const base::TopicPartition& partition) const {
    const auto it = std::lower_bound(partitions.begin(), partitions.end(), partition);
    if (it == partitions.end() || *it != partition) return std::nullopt;
    return epochs[static_cast<size_t>(it - partitions.begin())];
}

void Holdings::add(const base::TopicPartition& partition, int32_t epoch) {
    const auto it = std::lower_bound(partitions.begin(), partitions.end(), partition);
    epochs.insert(epochs.begin() + (it - partitions.begin()), epoch);
    partitions.insert(it, partition);
}

Record to_record(const ConsumerRecord& record) {
    const int16_t type = record_types[record.value.index()];
    const auto encode = [](const auto& value) {
        return value ? std::optional(encode_value(*value)) : std::nullopt;
    };
    return {key_has_name(type) ? versioned(format::NamedKey{record.group, record.name}, type)
                               : versioned(format::GroupIdKey{record.group}, type),
            std::visit(encode, record.value)};
}

bool is_consumer_record(int16_t type) { return std::ranges::count(record_types, type) > 0; }

base::Result<ConsumerRecord> parse_record(int16_t type, base::View key,
                                          std::optional<base::View> value) {
    ASSIGN_OR_RETURN(auto parsed, decode_value(type, value));
    if (key_has_name(type)) {
        ASSIGN_OR_RETURN(auto named, kafka::decode<format::NamedKey>(key, type));
        return ConsumerRecord{std::move(named.group), std::move(named.name), std::move(parsed)};
    }
    ASSIGN_OR_RETURN(auto group, kafka::decode<format::GroupIdKey>(key, type));
    return ConsumerRecord{std::move(group.group), {}, std::move(parsed)};
}

}  // namespace groups::consumer
