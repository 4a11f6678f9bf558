#include "services/share/state/records.h"

#include <string>
#include <utility>

#include "common/base/endian.h"
#include "common/kafka/codec.h"
#include "services/coordination/record_format.h"
#include "services/share/state/batches.h"

namespace share::state::format {

constexpr kafka::Version snapshot_type = 0;
constexpr kafka::Version update_type = 1;

/// The type of the record takes the place of the key's version.
struct RecordKey : Key {
    static constexpr kafka::Format format{{snapshot_type, update_type}};

    static void fields(auto& m, auto& f) {
        f("group_id", m.group);
        f("topic_id", m.partition.topic);
        f("partition", m.partition.index);
    }
};

struct Batch : StateBatch {
    static void fields(auto& m, auto& f) {
        f("first_offset", m.first_offset);
        f("last_offset", m.last_offset);
        f("delivery_state", m.state);
        f("delivery_count", m.delivery_count);
    }
};

struct SnapshotValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    Snapshot value;  // its batches are ignored
    std::vector<Batch> batches;

    static void fields(auto& m, auto& f) {
        f("snapshot_epoch", m.value.snapshot_epoch);
        f("state_epoch", m.value.state.state_epoch);
        f("leader_epoch", m.value.state.leader_epoch);
        f("start_offset", m.value.state.start_offset);
        f.tag(0, "delivery_complete_count", m.value.state.delivery_complete_count, kafka::always,
              -1);
        f("create_timestamp", m.value.create_timestamp);
        f("write_timestamp", m.value.write_timestamp);
        f("state_batches", m.batches);
    }
};

struct UpdateValue {
    static constexpr kafka::Format format{{0, 0}, 0};
    Update value;  // its batches are ignored
    std::vector<Batch> batches;

    static void fields(auto& m, auto& f) {
        f("snapshot_epoch", m.value.snapshot_epoch);
        f("leader_epoch", m.value.leader_epoch);
        f("start_offset", m.value.start_offset);
        f.tag(0, "delivery_complete_count", m.value.delivery_complete_count, kafka::always, -1);
        f("state_batches", m.batches);
    }
};

}  // namespace share::state::format

namespace kafka {
MOLDAU_WIRE(share::state::format::RecordKey);
MOLDAU_WIRE(share::state::format::SnapshotValue);
MOLDAU_WIRE(share::state::format::UpdateValue);
}  // namespace kafka

namespace share::state {

using coordination::read_versioned;
using coordination::versioned;

namespace {

std::vector<format::Batch> to_format(const std::vector<StateBatch>& batches) {
    std::vector<format::Batch> out;
    out.reserve(batches.size());
    for (const auto& batch : batches) out.push_back({batch});
    return out;
}

base::Result<std::vector<StateBatch>> from_format(const std::vector<format::Batch>& batches) {
    for (const auto& batch : batches)
        if (!is_valid(batch))
            return base::invalid("an invalid state batch at offset " +
                                 std::to_string(batch.first_offset));
    return std::vector<StateBatch>(batches.begin(), batches.end());
}

}  // namespace

EncodedRecord encode(const Record& record) {
    const format::RecordKey key{record.key};
    if (const auto* update = std::get_if<Update>(&record.value))
        return {versioned(key, format::update_type),
                versioned(format::UpdateValue{*update, to_format(update->batches)}, 0)};
    EncodedRecord out{versioned(key, format::snapshot_type), std::nullopt};
    if (const auto* s = std::get_if<Snapshot>(&record.value))
        out.value = versioned(format::SnapshotValue{*s, to_format(s->state.batches)}, 0);
    return out;
}

base::Result<std::optional<Record>> parse(base::View key, std::optional<base::View> value) {
    if (key.size() < sizeof(kafka::Version)) return base::invalid("a key without a type");
    const auto type = base::load_be<kafka::Version>(key.data());
    if (!format::RecordKey::format.versions.has(type)) return std::optional<Record>();
    ASSIGN_OR_RETURN(Key id, read_versioned<format::RecordKey>(key, "a key"));
    Record record{std::move(id), Tombstone{}};
    if (type == format::update_type) {
        if (!value) return base::invalid("an update without a value");
        ASSIGN_OR_RETURN(auto update, read_versioned<format::UpdateValue>(*value, "an update"));
        ASSIGN_OR_RETURN(update.value.batches, from_format(update.batches));
        record.value = std::move(update.value);
    } else if (value) {
        ASSIGN_OR_RETURN(auto read, read_versioned<format::SnapshotValue>(*value, "a snapshot"));
        ASSIGN_OR_RETURN(read.value.state.batches, from_format(read.batches));
        record.value = std::move(read.value);
    }
    return std::optional(std::move(record));
}

}  // namespace share::state
