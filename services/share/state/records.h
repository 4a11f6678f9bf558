// The records of __share_group_state, in Kafka's formats.
#pragma once
#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "services/share/types.h"

namespace share::state {

/// The whole state of a share partition. It replaces all earlier records of its key.
struct Snapshot {
    int32_t snapshot_epoch = 0;
    State state;
    /// The two differ in a snapshot that was only rewritten so that the log can be pruned.
    base::TimestampMs create_timestamp = 0;
    base::TimestampMs write_timestamp = 0;

    bool operator==(const Snapshot&) const = default;
};

/// Changes since the previous record of its key. No later update replaces it, so the topic can't be
/// compacted.
struct Update {
    int32_t snapshot_epoch = 0;
    base::LeaderEpoch leader_epoch = -1;
    base::Offset start_offset = kNoStartOffset;
    int32_t delivery_complete_count = -1;
    std::vector<StateBatch> batches;

    bool operator==(const Update&) const = default;
};

struct Tombstone {
    bool operator==(const Tombstone&) const = default;
};

struct Record {
    Key key;
    std::variant<Snapshot, Update, Tombstone> value;

    bool operator==(const Record&) const = default;
};

struct EncodedRecord {
    base::Bytes key;
    std::optional<base::Bytes> value;
};

EncodedRecord encode(const Record&);

/// Returns nullopt for a type of record that this version does not know, and kInvalidArgument for a
/// malformed record.
base::Result<std::optional<Record>> parse(base::View key, std::optional<base::View> value);

}  // namespace share::state
