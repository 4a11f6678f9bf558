#include "services/groups/share_records.h"

#include <utility>

#include "common/base/check.h"
#include "common/kafka/messages/group_common.h"
#include "services/groups/record_format.h"

namespace groups::format {

struct ShareMemberValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    consumer::MemberMetadata value;

    static void fields(auto& m, auto& f) {
        f("rack_id", m.value.rack_id, kafka::since(0).null_since(0));
        f("client_id", m.value.client_id);
        f("client_host", m.value.client_host);
        f("subscribed_topic_names", m.value.topics);
    }
};

struct ShareEpochValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    consumer::GroupEpoch value;

    static void fields(auto& m, auto& f) {
        f("epoch", m.value.epoch);
        f("metadata_hash", m.value.metadata_hash);
    }
};

struct ShareAssignmentValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    int32_t epoch = 0;
    int32_t previous_epoch = 0;
    int8_t state = 0;  // always stable: nothing is revoked first
    std::vector<TopicPartitions> assigned;

    static void fields(auto& m, auto& f) {
        f("member_epoch", m.epoch);
        f("previous_member_epoch", m.previous_epoch);
        f("state", m.state);
        f("assigned_partitions", m.assigned);
    }
};

struct DeletingTopic {
    base::Uuid topic_id;
    std::string topic_name;

    static void fields(auto& m, auto& f) {
        f("topic_id", m.topic_id);
        f("topic_name", m.topic_name);
    }
    bool operator==(const DeletingTopic&) const = default;
};

struct StatePartitionsValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    std::vector<kafka::DescribedTopicPartitions> initializing;
    std::vector<kafka::DescribedTopicPartitions> initialized;
    std::vector<DeletingTopic> deleting;

    static void fields(auto& m, auto& f) {
        f("initializing_topics", m.initializing);
        f("initialized_topics", m.initialized);
        f("deleting_topics", m.deleting);
    }
};

}  // namespace groups::format

namespace groups::share {

namespace {

using format::versioned;
using MembershipValue = consumer::ConsumerRecord::Value;

enum RecordType : int16_t {
    member_type = 10,
    epoch_type = 11,
    target_epoch_type = 12,
    target_type = 13,
    assignment_type = 14,
    state_partitions_type = 15,
};

bool is_about_member(int16_t type) {
    return type == member_type || type == target_type || type == assignment_type;
}

format::ShareMemberValue to_message(const consumer::MemberMetadata& v) { return {v}; }
format::ShareEpochValue to_message(const consumer::GroupEpoch& v) { return {v}; }
format::TargetEpochValue to_message(const consumer::TargetEpoch& v) {
    return {v.epoch, v.timestamp};
}
format::TargetValue to_message(const consumer::Target& v) {
    return {by_topic<format::TopicPartitions>(v.partitions)};
}
format::ShareAssignmentValue to_message(const consumer::CurrentAssignment& v) {
    return {.epoch = v.epoch,
            .previous_epoch = v.previous_epoch,
            .assigned = by_topic<format::TopicPartitions>(v.assigned.partitions)};
}
format::StatePartitionsValue to_message(const StatePartitions& v) {
    format::StatePartitionsValue message{by_topic<kafka::DescribedTopicPartitions>(v.initializing),
                                         by_topic<kafka::DescribedTopicPartitions>(v.initialized),
                                         {}};
    for (auto* topics : {&message.initializing, &message.initialized})
        for (auto& topic : *topics) topic.topic_name = v.names.at(topic.topic_id);
    for (const auto& id : v.deleting) message.deleting.push_back({id, v.names.at(id)});
    return message;
}

consumer::MemberMetadata from_message(format::ShareMemberValue m) {
    m.value.topics = sorted_set(std::move(m.value.topics));
    return std::move(m.value);
}
consumer::GroupEpoch from_message(const format::ShareEpochValue& m) { return m.value; }
consumer::TargetEpoch from_message(const format::TargetEpochValue& m) {
    return {m.epoch, m.timestamp};
}
consumer::Target from_message(const format::TargetValue& m) { return {partition_set(m.topics)}; }
consumer::CurrentAssignment from_message(const format::ShareAssignmentValue& m) {
    consumer::CurrentAssignment current{.epoch = m.epoch, .previous_epoch = m.previous_epoch};
    for (const auto& partition : partition_set(m.assigned))
        current.assigned.add(partition, m.epoch);
    return current;
}
StatePartitions from_message(const format::StatePartitionsValue& m) {
    StatePartitions state{partition_set(m.initializing), partition_set(m.initialized), {}, {}};
    for (const auto* topics : {&m.initializing, &m.initialized})
        for (const auto& topic : *topics)
            if (!topic.partitions.empty()) state.names.emplace(topic.topic_id, topic.topic_name);
    for (const auto& [id, name] : m.deleting) {
        state.deleting.push_back(id);
        state.names.emplace(id, name);
    }
    state.deleting = sorted_set(std::move(state.deleting));
    return state;
}

template <class T>
Record encode_as(int16_t type, const ShareRecord& record, const std::optional<T>& value) {
    return {is_about_member(type) ? versioned(format::NamedKey{record.group, record.name}, type)
                                  : versioned(format::GroupIdKey{record.group}, type),
            value ? std::optional(versioned(to_message(*value), 0)) : std::nullopt};
}

template <class Message>
base::Result<ShareRecord::Value> decode_message(std::optional<base::View> bytes) {
    std::optional<decltype(from_message(Message{}))> value;
    if (bytes) {
        ASSIGN_OR_RETURN(auto message, format::read_value<Message>(*bytes));
        value = from_message(std::move(message));
    }
    return ShareRecord::Value(std::move(value));
}

base::Result<ShareRecord::Value> decode_share_value(int16_t type, std::optional<base::View> bytes) {
    switch (type) {
        case member_type:
            return decode_message<format::ShareMemberValue>(bytes);
        case epoch_type:
            return decode_message<format::ShareEpochValue>(bytes);
        case target_epoch_type:
            return decode_message<format::TargetEpochValue>(bytes);
        case target_type:
            return decode_message<format::TargetValue>(bytes);
        case assignment_type:
            return decode_message<format::ShareAssignmentValue>(bytes);
        default:
            return decode_message<format::StatePartitionsValue>(bytes);
    }
}

}  // namespace

bool ShareRecord::is_tombstone() const {
    if (const auto* state = std::get_if<std::optional<StatePartitions>>(&value)) return !*state;
    return std::visit([](const auto& v) { return !v; }, std::get<MembershipValue>(value));
}

Record to_record(const ShareRecord& record) {
    if (const auto* state = std::get_if<std::optional<StatePartitions>>(&record.value))
        return encode_as(state_partitions_type, record, *state);
    const auto* value = &std::get<MembershipValue>(record.value);
    if (const auto* member = std::get_if<std::optional<consumer::MemberMetadata>>(value))
        return encode_as(member_type, record, *member);
    if (const auto* epoch = std::get_if<std::optional<consumer::GroupEpoch>>(value))
        return encode_as(epoch_type, record, *epoch);
    if (const auto* target_epoch = std::get_if<std::optional<consumer::TargetEpoch>>(value))
        return encode_as(target_epoch_type, record, *target_epoch);
    if (const auto* target = std::get_if<std::optional<consumer::Target>>(value))
        return encode_as(target_type, record, *target);
    const auto* current = std::get_if<std::optional<consumer::CurrentAssignment>>(value);
    CHECK(current != nullptr) << "a share group has no patterns and no partition metadata";
    return encode_as(assignment_type, record, *current);
}

base::Result<ShareRecord> parse_record(int16_t type, base::View key,
                                       std::optional<base::View> value) {
    ASSIGN_OR_RETURN(auto parsed, decode_share_value(type, value));
    if (is_about_member(type)) {
        ASSIGN_OR_RETURN(auto named, kafka::decode<format::NamedKey>(key, type));
        return ShareRecord{std::move(named.group), std::move(named.name), std::move(parsed)};
    }
    ASSIGN_OR_RETURN(auto group, kafka::decode<format::GroupIdKey>(key, type));
    return ShareRecord{std::move(group.group), {}, std::move(parsed)};
}

}  // namespace groups::share
