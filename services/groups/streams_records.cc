#include "services/groups/streams_records.h"

#include <array>
#include <map>

#include "common/base/check.h"
#include "services/groups/record_format.h"
#include "services/groups/tasks.h"

namespace groups::format {

/// Kafka's tagged fields are not needed: the hash also covers the options of the assignment.
struct StreamsEpochValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    consumer::GroupEpoch value;

    static void fields(auto& m, auto& f) {
        f("epoch", m.value.epoch);
        f("metadata_hash", m.value.metadata_hash);
    }
};

struct StreamsMemberValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    consumer::MemberMetadata value;
    consumer::MemberMetadata::Streams streams;

    static void fields(auto& m, auto& f) {
        constexpr auto nullable = kafka::since(0).null_since(0);
        f("instance_id", m.value.instance_id, nullable);
        f("rack_id", m.value.rack_id, nullable);
        f("client_id", m.value.client_id);
        f("client_host", m.value.client_host);
        f("rebalance_timeout_ms", m.value.rebalance_timeout_ms);
        f("topology_epoch", m.streams.topology_epoch);
        f("process_id", m.streams.process_id);
        f("user_endpoint", m.streams.endpoint, nullable);
        f("client_tags", m.streams.client_tags);
    }
};

struct StoredTasks {
    std::string subtopology_id;
    std::vector<int32_t> partitions;
    std::optional<std::vector<int32_t>> epochs;  // not in a target

    static void fields(auto& m, auto& f) {
        f("subtopology_id", m.subtopology_id);
        f("partitions", m.partitions);
        f.tag(0, "assignment_epochs", m.epochs, kafka::since(0).null_since(0));
    }
    bool operator==(const StoredTasks&) const = default;
};

/// Indexed by streams::Role.
using TasksByRole = std::array<std::vector<StoredTasks>, 3>;

struct StreamsTargetValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    TasksByRole tasks;

    static void fields(auto& m, auto& f) {
        for (auto& of_role : m.tasks) f("tasks", of_role);
    }
};

struct StreamsAssignmentValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    int32_t epoch = 0;
    int32_t previous_epoch = 0;
    uint8_t state = 0;  // one more than consumer::MemberState
    TasksByRole assigned;
    TasksByRole revoking;

    static void fields(auto& m, auto& f) {
        f("member_epoch", m.epoch);
        f("previous_member_epoch", m.previous_epoch);
        f("state", m.state);
        for (auto& of_role : m.assigned) f("tasks", of_role);
        for (auto& of_role : m.revoking) f("tasks_pending_revocation", of_role);
    }
};

struct TopologyValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    kafka::StreamsTopology value;

    static void fields(auto& m, auto& f) { kafka::StreamsTopology::fields(m.value, f); }
};

}  // namespace groups::format

namespace groups::streams {

namespace {

using consumer::ConsumerRecord;
using format::versioned;

constexpr int16_t epoch_type = 17, member_type = 19, target_epoch_type = 20, target_type = 21,
                  assignment_type = 22, topology_type = 23;

bool is_of_member(int16_t type) {
    return type == member_type || type == target_type || type == assignment_type;
}

/// The type of each alternative of ConsumerRecord::Value; 0: a streams group has no such record.
constexpr std::array<int16_t, 7> shared_types{
    epoch_type, 0, member_type, target_epoch_type, target_type, assignment_type, 0};

format::TasksByRole to_format(const PartitionSet& tasks) {
    return {by_subtopology<format::StoredTasks>(tasks, Role::active),
            by_subtopology<format::StoredTasks>(tasks, Role::standby),
            by_subtopology<format::StoredTasks>(tasks, Role::warmup)};
}

format::TasksByRole to_format(const consumer::Holdings& holdings) {
    auto by_role = to_format(holdings.partitions);
    for (size_t role = 0; role < by_role.size(); ++role)
        for (auto& entry : by_role[role]) {
            const auto id = packed_id(entry.subtopology_id, static_cast<Role>(role));
            auto& epochs = entry.epochs.emplace();
            for (const int32_t partition : entry.partitions)
                epochs.push_back(holdings.epoch_of({id, partition}).value_or(0));
        }
    return by_role;
}

base::Result<consumer::Holdings> from_format(const format::TasksByRole& by_role,
                                             int32_t member_epoch) {
    std::map<Task, int32_t> sorted;
    for (size_t role = 0; role < by_role.size(); ++role)
        for (const auto& [subtopology, partitions, epochs] : by_role[role]) {
            if (subtopology.size() > max_subtopology_id_bytes)
                return base::invalid("a subtopology's id is too long");
            const bool has_epochs = epochs && epochs->size() == partitions.size();
            for (size_t i = 0; i < partitions.size(); ++i)
                sorted[{packed_id(subtopology, static_cast<Role>(role)), partitions[i]}] =
                    has_epochs ? (*epochs)[i] : std::max(member_epoch, 0);
        }
    consumer::Holdings holdings;
    for (const auto& [task, epoch] : sorted) holdings.add(task, epoch);
    return holdings;
}

base::Bytes encode_value(const consumer::GroupEpoch& v) {
    return versioned(format::StreamsEpochValue{v}, 0);
}
base::Bytes encode_value(const consumer::MemberMetadata& v) {
    return versioned(
        format::StreamsMemberValue{v, v.streams.value_or(consumer::MemberMetadata::Streams{})}, 0);
}
base::Bytes encode_value(const consumer::TargetEpoch& v) {
    return versioned(format::TargetEpochValue{v.epoch, v.timestamp}, 0);
}
base::Bytes encode_value(const consumer::Target& v) {
    return versioned(format::StreamsTargetValue{to_format(v.partitions)}, 0);
}
base::Bytes encode_value(const consumer::CurrentAssignment& v) {
    const auto state = static_cast<uint8_t>(static_cast<int>(v.state) + 1);
    return versioned(format::StreamsAssignmentValue{v.epoch, v.previous_epoch, state,
                                                    to_format(v.assigned), to_format(v.revoking)},
                     0);
}
base::Bytes encode_value(const kafka::StreamsTopology& v) {
    return versioned(format::TopologyValue{v}, 0);
}

Record encode_as(int16_t type, const StreamsRecord& record, const auto& value) {
    CHECK(type != 0) << "a record that only consumer groups have";
    Record out{is_of_member(type) ? versioned(format::NamedKey{record.group, record.name}, type)
                                  : versioned(format::GroupIdKey{record.group}, type),
               std::nullopt};
    if constexpr (requires { encode_value(*value); })
        if (value) out.value = encode_value(*value);
    return out;
}

base::Result<consumer::GroupEpoch> from_format(const format::StreamsEpochValue& m) {
    return m.value;
}
base::Result<consumer::MemberMetadata> from_format(format::StreamsMemberValue m) {
    m.value.streams = std::move(m.streams);
    return std::move(m.value);
}
base::Result<consumer::TargetEpoch> from_format(const format::TargetEpochValue& m) {
    return consumer::TargetEpoch{m.epoch, m.timestamp};
}
base::Result<consumer::Target> from_format(const format::StreamsTargetValue& m) {
    ASSIGN_OR_RETURN(auto holdings, from_format(m.tasks, 0));
    return consumer::Target{std::move(holdings.partitions)};
}
base::Result<consumer::CurrentAssignment> from_format(const format::StreamsAssignmentValue& m) {
    consumer::CurrentAssignment out{m.epoch, m.previous_epoch,
                                    static_cast<consumer::MemberState>(m.state - 1)};
    ASSIGN_OR_RETURN(out.assigned, from_format(m.assigned, m.epoch));
    ASSIGN_OR_RETURN(out.revoking, from_format(m.revoking, m.epoch));
    return out;
}
base::Result<kafka::StreamsTopology> from_format(format::TopologyValue m) {
    return std::move(m.value);
}

template <class Message>
base::Result<StreamsRecord::Value> decode_as(std::optional<base::View> bytes) {
    std::optional<typename decltype(from_format(Message{}))::value_type> value;
    if (bytes) {
        ASSIGN_OR_RETURN(auto message, format::read_value<Message>(*bytes));
        ASSIGN_OR_RETURN(value, from_format(std::move(message)));
    }
    return StreamsRecord::Value(std::move(value));
}

base::Result<StreamsRecord::Value> decode_value(int16_t type, std::optional<base::View> bytes) {
    switch (type) {
        case epoch_type:
            return decode_as<format::StreamsEpochValue>(bytes);
        case member_type:
            return decode_as<format::StreamsMemberValue>(bytes);
        case target_epoch_type:
            return decode_as<format::TargetEpochValue>(bytes);
        case target_type:
            return decode_as<format::StreamsTargetValue>(bytes);
        case assignment_type:
            return decode_as<format::StreamsAssignmentValue>(bytes);
        default:
            return decode_as<format::TopologyValue>(bytes);
    }
}

}  // namespace

bool StreamsRecord::is_tombstone() const {
    if (const auto* shared = std::get_if<ConsumerRecord::Value>(&value))
        return std::visit([](const auto& v) { return !v.has_value(); }, *shared);
    return !std::get<std::optional<kafka::StreamsTopology>>(value);
}

Record to_record(const StreamsRecord& record) {
    const auto* shared = std::get_if<ConsumerRecord::Value>(&record.value);
    if (shared == nullptr)
        return encode_as(topology_type, record,
                         std::get<std::optional<kafka::StreamsTopology>>(record.value));
    return std::visit(
        [&](const auto& value) { return encode_as(shared_types[shared->index()], record, value); },
        *shared);
}

base::Result<StreamsRecord> parse_record(int16_t type, base::View key,
                                         std::optional<base::View> value) {
    ASSIGN_OR_RETURN(auto parsed, decode_value(type, value));
    if (is_of_member(type)) {
        ASSIGN_OR_RETURN(auto named, kafka::decode<format::NamedKey>(key, type));
        return StreamsRecord{std::move(named.group), std::move(named.name), std::move(parsed)};
    }
    ASSIGN_OR_RETURN(auto group, kafka::decode<format::GroupIdKey>(key, type));
    return StreamsRecord{std::move(group.group), {}, std::move(parsed)};
}

}  // namespace groups::streams
