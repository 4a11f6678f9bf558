#include "services/groups/records.h"

#include "services/groups/record_format.h"

namespace groups::format {

using kafka::Format;
using kafka::since;

struct OffsetKey {
    static constexpr Format format{{0, 1}};
    groups::OffsetKey value;

    static void fields(auto& m, auto& f) {
        f("group", m.value.group);
        f("topic", m.value.topic);
        f("partition", m.value.partition);
    }
};

struct OffsetValue {
    static constexpr Format format{{0, 4}, 4};
    OffsetCommitValue value;

    static void fields(auto& m, auto& f) {
        f("offset", m.value.offset);
        f("leader_epoch", m.value.leader_epoch, since(3));
        f("metadata", m.value.metadata);
        f("commit_timestamp", m.value.commit_timestamp);
        f("expire_timestamp", m.value.expire_timestamp, kafka::between(1, 1));
        f.tag(0, "topic_id", m.value.topic_id, since(4));
    }
};

struct Member {
    GroupMetadataValue::Member value;

    static void fields(auto& m, auto& f) {
        f("member_id", m.value.member_id);
        f("group_instance_id", m.value.group_instance_id, since(3));
        f("client_id", m.value.client_id);
        f("client_host", m.value.client_host);
        f("rebalance_timeout", m.value.rebalance_timeout, since(1));
        f("session_timeout", m.value.session_timeout);
        f("subscription", m.value.subscription);
        f("assignment", m.value.assignment);
    }
    bool operator==(const Member&) const = default;
};

struct GroupValue {
    static constexpr Format format{{0, 4}, 4};
    GroupMetadataValue value;  // its members are in `members`
    std::vector<Member> members;

    static void fields(auto& m, auto& f) {
        f("protocol_type", m.value.protocol_type);
        f("generation", m.value.generation);
        f("protocol", m.value.protocol);
        f("leader", m.value.leader);
        f("current_state_timestamp", m.value.current_state_timestamp, since(2));
        f("members", m.members);
    }
};

}  // namespace groups::format

namespace kafka {
MOLDAU_WIRE(groups::format::OffsetKey);
MOLDAU_WIRE(groups::format::OffsetValue);
MOLDAU_WIRE(groups::format::GroupValue);
MOLDAU_WIRE(groups::format::GroupIdKey);
MOLDAU_WIRE(groups::format::NamedKey);
MOLDAU_WIRE(groups::format::TargetEpochValue);
MOLDAU_WIRE(groups::format::TargetValue);
}  // namespace kafka

namespace groups {

namespace {

constexpr kafka::Version offset_key_version = 1;
constexpr kafka::Version group_key_version = 2;
constexpr kafka::Version group_value_version = 3;

}  // namespace

Record to_record(const OffsetKey& key, const OffsetCommitValue& value) {
    const kafka::Version version = value.expire_timestamp >= 0 ? 1 : 4;
    return {versioned(format::OffsetKey{key}, offset_key_version),
            versioned(format::OffsetValue{value}, version)};
}

Record to_record(const std::string& group, const GroupMetadataValue& value) {
    format::GroupValue message{value, {}};
    for (auto& m : message.value.members) message.members.push_back({std::move(m)});
    return {versioned(format::GroupIdKey{group}, group_key_version),
            versioned(message, group_value_version)};
}

Record tombstone(const OffsetKey& key) {
    return {versioned(format::OffsetKey{key}, offset_key_version), std::nullopt};
}

Record tombstone(const std::string& group) {
    return {versioned(format::GroupIdKey{group}, group_key_version), std::nullopt};
}

base::Result<AnyRecord> parse(base::View key, std::optional<base::View> value) {
    const auto kind = format::take_version(key);
    if (!kind || *kind < 0) return base::invalid("a key without a version");
    if (*kind <= offset_key_version) {
        ASSIGN_OR_RETURN(auto offset_key, kafka::decode<format::OffsetKey>(key, *kind));
        OffsetRecord record{std::move(offset_key.value), {}};
        if (value) {
            ASSIGN_OR_RETURN(auto offset, format::read_value<format::OffsetValue>(*value));
            record.value = std::move(offset.value);
        }
        return record;
    }
    if (*kind == group_key_version) {
        ASSIGN_OR_RETURN(auto group_key, kafka::decode<format::GroupIdKey>(key, *kind));
        GroupRecord record{{std::move(group_key.group)}, {}};
        if (value) {
            ASSIGN_OR_RETURN(auto group, format::read_value<format::GroupValue>(*value));
            for (auto& m : group.members) group.value.members.push_back(std::move(m.value));
            record.value = std::move(group.value);
        }
        return record;
    }
    if (consumer::is_consumer_record(*kind)) {
        ASSIGN_OR_RETURN(auto record, consumer::parse_record(*kind, key, value));
        return record;
    }
    if (share::is_share_record(*kind)) {
        ASSIGN_OR_RETURN(auto record, share::parse_record(*kind, key, value));
        return record;
    }
    if (streams::is_streams_record(*kind)) {
        ASSIGN_OR_RETURN(auto record, streams::parse_record(*kind, key, value));
        return record;
    }
    return ForeignRecord{*kind};
}

}  // namespace groups
