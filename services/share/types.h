// The durable state of a share partition (KIP-932), and the requests to its coordinator.
#pragma once
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/ids.h"

namespace share {

/// Identifies a share partition: one topic partition as one share group consumes it.
struct Key {
    std::string group;
    base::TopicPartition partition;

    auto operator<=>(const Key&) const = default;
    template <class H>
    friend H AbslHashValue(H h, const Key& key) {
        return H::combine(std::move(h), key.group, key.partition);
    }
};

/// `group:topicId:partition`, as FindCoordinator names it.
std::string to_string(const Key&);
/// The reverse; nullopt unless to_string() yields that text.
std::optional<Key> parse_key(const std::string&);

/// The values are Kafka's, on the wire and on disk. `acquired` is never stored.
enum class DeliveryState : int8_t {
    available = 0,
    acquired = 1,
    acknowledged = 2,
    archiving = 3,
    archived = 4,
};

/// Consecutive offsets with the same state and delivery count.
struct StateBatch {
    base::Offset first_offset = 0;
    base::Offset last_offset = 0;  // inclusive
    DeliveryState state = DeliveryState::available;
    int16_t delivery_count = 0;

    bool operator==(const StateBatch&) const = default;
};

/// The start offset until a leader has applied `share.auto.offset.reset`.
inline constexpr base::Offset kNoStartOffset = -1;

struct StateSummary {
    /// Rises with each initialization.
    int32_t state_epoch = 0;
    /// The highest leader epoch of the topic partition that has read the state; -1: none since
    /// the initialization.
    base::LeaderEpoch leader_epoch = 0;
    /// All records below it are finished.
    base::Offset start_offset = kNoStartOffset;
    /// The number of acknowledged or archived records from the start offset on; -1: unknown.
    int32_t delivery_complete_count = -1;

    bool operator==(const StateSummary&) const = default;
};

struct State : StateSummary {
    /// Ascending, disjoint, and not below the start offset. An offset in no batch is available,
    /// with a delivery count of 0.
    std::vector<StateBatch> batches;

    bool operator==(const State&) const = default;
};

/// Replaces the state with an empty one. It has no effect if the state already has this epoch, so a
/// repeated request is harmless, and each reset of the offsets needs a higher epoch.
struct InitializeRequest {
    Key key;
    int32_t state_epoch = 0;
    base::Offset start_offset = kNoStartOffset;
};

/// Reads the state, and durably fences all lower leader epochs.
struct ReadRequest {
    Key key;
    base::LeaderEpoch leader_epoch = -1;  // -1: fences nothing
};

/// Merges changes into the state. The start offset never falls. For each offset the higher delivery
/// count wins, then the higher state. So writes may be repeated and reordered.
struct WriteRequest {
    Key key;
    int32_t state_epoch = -1;                    // as read; -1: not checked
    base::LeaderEpoch leader_epoch = -1;         // -1: not checked
    base::Offset start_offset = kNoStartOffset;  // kNoStartOffset: unchanged
    int32_t delivery_complete_count = -1;        // replaces the stored one
    std::vector<StateBatch> batches;             // in any order; they may overlap
};

struct DeleteRequest {
    Key key;
};

struct SummaryRequest {
    Key key;
};

}  // namespace share
