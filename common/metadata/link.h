#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/link_states.h"
#include "common/metadata/image.h"
#include "common/security/rights/acl.h"
#include "common/security/rights/quotas.h"

/// Links to other clusters, and the topics that they copy. From metadata.version 12 on.
namespace metadata {

/// A promotion that waits for the source to stand still.
struct Drain {
    int32_t timeout_ms = 0;  // of the current or last attempt
    std::string error = {};  // why the last attempt was abandoned; empty otherwise

    bool operator==(const Drain&) const = default;
};

/// The ACLs and quotas that a link has created. It changes and removes no others.
struct LinkRights {
    std::set<rights::Acl> acls;
    std::set<std::pair<rights::Quota, rights::QuotaEntity>> quotas;
};

struct Link {
    std::string name;
    base::Uuid id;      // differs from that of an earlier link with this name
    int32_t epoch = 0;  // rises when its state or options change
    base::LinkState state = base::LinkState::active;
    int64_t since_ms = 0;  // when it entered the state, by the controller's wall clock
    Drain drain = {};
    std::string source_cluster_id = {};  // found at its creation; never changes
    /// See common/config/link_options.h. Includes secrets: never log or return them.
    config::Configs options = {};
    std::shared_ptr<const LinkRights> rights = std::make_shared<const LinkRights>();
    /// Topics that were cut over and then deleted here. The link does not copy them again.
    std::set<std::string> deleted_topics = {};
    /// The copies to which the option `start` applies exist. Later ones are copied whole.
    bool start_applied = false;
};

/// The link's part of a topic. It stays when the topic becomes writable, and outlives the link.
struct Copy {
    std::string link;
    base::Uuid link_id;
    base::TopicId source_topic_id = {};  // zero if the source has no topic ids (before Kafka 2.8)
    base::CopyState state = base::CopyState::copying;
    /// Rises with each change of this struct, and when failures are cleared. Fences reports.
    int32_t epoch = 0;
    int64_t since_ms = 0;  // when it entered the state, by the controller's wall clock
    Drain drain = {};
    int64_t created_ms = 0;  // 0 if the topic is older than its copying, as after `reverse`
    /// Partitions from this index on appeared after Link::start_applied was set.
    std::optional<base::PartitionIndex> first_later_partition = {};
    /// The source may have removed older tombstones before its delete.retention.ms was raised.
    int64_t tombstones_since_ms = 0;

    bool operator==(const Copy&) const = default;
};

/// The link's part of a partition.
struct CopiedPartition {
    static constexpr size_t max_aborted = 16;

    struct Failure {
        base::CopyFailure reason = base::CopyFailure::none;
        int64_t offset = -1;  // where copying stopped, or the logs diverge; -1 if unknown
        std::string message = {};

        bool operator==(const Failure&) const = default;
    };
    struct Transaction {
        int64_t producer_id = -1;
        int64_t first_offset = -1;

        bool operator==(const Transaction&) const = default;
    };

    Failure failure = {};

    /// Recorded while stopping, once the leader's log and its abort markers are committed: the
    /// records below are the source's. -1 until then.
    int64_t copied_end = -1;
    int64_t source_end = -1;                // the last that the leader knew then; -1: unknown
    std::vector<Transaction> aborted = {};  // the first of those that were open at `copied_end`
    /// The leader epoch that began when the topic became writable. Replicas forget the source's
    /// producers at the first batch of this or a later epoch. -1 while the topic is read-only.
    base::LeaderEpoch promotion_epoch = -1;

    /// The leader epoch that began with the last `reverse`; -1 if there was none. Before a replica
    /// leads or follows, it sets aside its records of older epochs from `reversal_offset` on.
    base::LeaderEpoch reversal_epoch = -1;
    int64_t reversal_offset = -1;
    /// The new source's `aborted`. Their records below `reversal_offset` are set aside too.
    std::vector<Transaction> torn = {};

    /// Copying began while the source's log was empty, so every later record belongs in the copy.
    bool began_empty = false;

    bool failed() const { return failure.reason != base::CopyFailure::none; }
    bool operator==(const CopiedPartition&) const = default;
};

/// All defaults if nothing is recorded for the partition.
const CopiedPartition& copied_partition(const Topic&, base::PartitionIndex);

/// Whether only the topic's link may write to it.
inline bool is_read_only_copy(const Topic& topic) {
    return topic.copy && topic.copy->state != base::CopyState::writable;
}
/// The error message for a change of a read-only copy. Names the link and the remedy.
std::string read_only_message(const Topic&);

/// Whether the link copies the topic, or did until it became writable.
bool belongs_to(const Topic&, const Link&);
/// Those topics, by name.
std::vector<std::shared_ptr<const Topic>> topics_of(const Image&, const Link&);

/// Kafka Streams deletes the records of such a topic within seconds of processing them.
inline bool is_repartition_topic(std::string_view name) { return name.ends_with("-repartition"); }
/// Whether the source's log start replaces the copy's own retention. `option`: follow.log.start.
/// By default a reversed topic keeps its retention, as it may have history that the source lacks.
bool follows_source_start(const Topic&, std::optional<bool> option);

/// The active broker that syncs the link and drives its promotions; kNoBroker if none is active.
base::BrokerId supervisor_of(const Image&, const Link&);

}  // namespace metadata
