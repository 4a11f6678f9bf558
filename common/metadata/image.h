#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/uuid.h"
#include "common/config/dynamic_configs.h"
#include "common/metadata/log_report.h"
#include "common/metadata/move.h"
#include "common/metadata/persistent_map.h"

namespace base {
struct Tier;
}

namespace rights {
class Acls;
class Quotas;
}  // namespace rights

namespace metadata {

struct CopiedPartition;
struct Copy;
struct DelegationToken;
struct DeletedTopic;
struct Link;
struct Safeguards;
struct Bucket;
struct ScramUser;

constexpr base::BrokerId kNoBroker{-1};

/// Where in the metadata log a state stands: after the entry with this index, written in this term.
/// Indexes count from 1; 0 is the state before the first entry.
struct LogPosition {
    int64_t index = 0;
    int64_t term = 0;

    auto operator<=>(const LogPosition&) const = default;
};

struct Endpoint {
    std::string listener;  // "PLAINTEXT"
    std::string host;
    uint16_t port = 0;
    std::string security_protocol = "PLAINTEXT";

    bool operator==(const Endpoint&) const = default;
};

/// The levels of a feature that a broker can work with.
struct FeatureRange {
    int16_t least = 0;
    int16_t most = 0;

    bool operator==(const FeatureRange&) const = default;
};

struct Broker {
    base::BrokerId id = kNoBroker;
    base::Uuid incarnation;  // drawn anew at each start of the process
    int64_t epoch = -1;      // index of the log entry that registered it
    std::vector<Endpoint> endpoints;
    std::optional<std::string> rack;
    bool fenced = true;  // registered, but neither in an ISR nor a leader, and not shown to clients
    bool in_controlled_shutdown = false;
    std::map<std::string, FeatureRange> features = {};
    /// The ids of its log directories, which another disk in their place has not; empty: unknown.
    std::vector<base::Uuid> log_dirs = {};
    /// It came with none of the log directories that it had, and has not stopped in an orderly way
    /// since: of what was there before it may have nothing.
    bool new_disk = false;
    /// Registered, and neither unfenced nor timed out since: it is opening its logs.
    bool starting = false;
    /// It has reported that all of its log directories are cordoned. Use metadata::cordoned().
    bool cordoned = false;

    const Endpoint* endpoint(std::string_view listener) const;
    bool operator==(const Broker&) const = default;
};

/// A partition as the controller has committed it. ISR and ELR (KIP-966) are subsets of replicas
/// and have nothing in common.
struct Partition {
    base::PartitionIndex index = 0;
    std::vector<base::BrokerId> replicas;  // the first one is the preferred leader
    std::vector<base::BrokerId> isr;
    std::vector<base::BrokerId>
        elr;  // eligible leaders outside the ISR: they hold all that is committed
    /// From metadata.version 7 on: replicas that would be in the ELR but for a crash or an unusable
    /// log. Before that, the last leader of a partition without one.
    std::vector<base::BrokerId> last_known_elr;
    std::vector<base::BrokerId> adding_replicas;
    std::vector<base::BrokerId> removing_replicas;
    base::BrokerId leader = kNoBroker;
    base::LeaderEpoch leader_epoch = 0;  // rises with each change of leader
    int32_t partition_epoch = 0;         // rises with each change of this row
    /// An unclean election made the leader: acknowledged records may be lost, and it has not yet
    /// said that its log is in order (KIP-704).
    bool recovering = false;

    // From metadata.version 7 on.

    /// Replicas whose log can't be opened, or has failed. They neither lead nor join the ISR.
    std::vector<base::BrokerId> offline_replicas = {};
    /// Replicas with a corrupt segment that has not been repaired. They serve the rest of the log.
    std::vector<base::BrokerId> corrupt_replicas = {};
    /// While there is no leader: of active brokers whose logs are usable, at most one each.
    std::vector<LogReport> log_reports = {};
    /// The last election of a leader from outside the ISR and the ELR.
    struct Recovery {
        base::LeaderEpoch epoch = -1;  // -1: there was none
        bool safe = false;             // the reports proved that nothing committed was lost

        bool operator==(const Recovery&) const = default;
    } last_recovery = {};

    // From metadata.version 9 on.

    /// An operator has chosen the replicas, so the balancer only repairs it.
    bool pinned = false;
    /// Not `none` while the reassignment in progress is the balancer's.
    MoveReason move = MoveReason::none;

    // From metadata.version 13 on.

    /// The leader epoch in which the topic was last undeleted; -1: never. Transactions of earlier
    /// epochs may have missed their markers, so leaders abort those that are still open.
    base::LeaderEpoch undelete_epoch = -1;

    bool is_reassigning() const { return !adding_replicas.empty() || !removing_replicas.empty(); }
    /// The cap on min.insync.replicas. A replica that the balancer adds does not raise it, or a
    /// partition with one replica would reject acks=all until the move is complete.
    size_t max_min_isr() const {
        return replicas.size() - (move == MoveReason::none ? 0 : adding_replicas.size());
    }
    bool is_offline(base::BrokerId) const;
    bool is_corrupt(base::BrokerId) const;
    /// Null if there is none.
    const LogReport* log_report(base::BrokerId) const;
    bool operator==(const Partition&) const = default;
};

struct Topic {
    base::TopicId id;
    std::string name;
    std::vector<std::shared_ptr<const Partition>> partitions;  // by index, without gaps
    std::shared_ptr<const config::Configs> configs;            // never null
    /// Null unless a link copies the topic, or once did. See common/metadata/link.h.
    std::shared_ptr<const Copy> copy = {};
    std::vector<std::shared_ptr<const CopiedPartition>> copied = {};  // use copied_partition()
    std::vector<std::shared_ptr<const base::Tier>> tiers = {};        // use tier_of()

    const Partition* partition(base::PartitionIndex index) const {
        return index >= 0 && static_cast<size_t>(index) < partitions.size()
                   ? partitions[static_cast<size_t>(index)].get()
                   : nullptr;
    }
};

/// The partitions of one broker, not counting those of deleted topics.
struct ReplicaCounts {
    size_t replicas = 0;
    size_t preferred = 0;  // it is their first replica
    size_t leaders = 0;

    bool operator==(const ReplicaCounts&) const = default;
};

/// The whole state of the cluster after some entry of the metadata log. Immutable and shared by
/// pointer: a reader keeps the one it took for as long as it likes. The next one comes from
/// `Delta{image}` and shares all that did not change. Readable from any thread.
class Image final : public config::DynamicConfigs {
  public:
    /// Before the first record: no cluster id, no brokers, no topics.
    static std::shared_ptr<const Image> empty();

    const LogPosition& position() const { return position_; }
    const std::string& cluster_id() const { return cluster_id_; }
    bool balances_by_default() const override { return balances_by_default_; }
    bool keeps_deleted_topics_by_default() const override { return keeps_deleted_topics_; }

    /// All by id, fenced ones too.
    const PersistentMap<base::BrokerId, std::shared_ptr<const Broker>>& brokers() const {
        return brokers_;
    }
    size_t broker_count() const override;
    /// Null if it is not registered.
    const Broker* broker(base::BrokerId) const;
    /// Registered, not fenced, not shutting down.
    bool active(base::BrokerId) const;

    const PersistentMap<std::string, std::shared_ptr<const Topic>>& topics() const {
        return topics_by_name_;
    }
    /// Null if there is none.
    std::shared_ptr<const Topic> topic(std::string_view name) const;
    std::shared_ptr<const Topic> topic(const base::TopicId&) const;
    /// A topic whose name differs from this one at most in '.' against '_'; null if there is none.
    std::shared_ptr<const Topic> colliding_topic(std::string_view name) const;
    const Partition* partition(const base::TopicPartition&) const;
    /// The topic of the brokers' schema registry, whatever its name; null if there is none.
    std::shared_ptr<const Topic> registry_topic() const { return topic(registry_topic_id_); }

    /// The topics that can be undeleted. No function above finds them.
    const PersistentMap<base::TopicId, std::shared_ptr<const DeletedTopic>>& deleted_topics()
        const {
        return deleted_topics_;
    }
    /// Null if there is none.
    const DeletedTopic* deleted_topic(const base::TopicId&) const;
    /// Like partition(), but also of a topic that can be undeleted.
    const Partition* stored_partition(const base::TopicPartition&) const;

    const Bucket& bucket() const;
    /// The removed topics that may still have objects in the bucket. The values mean nothing.
    const PersistentMap<base::TopicId, bool>& tier_removals() const { return tier_removals_; }

    /// Dynamic configs of a topic, a broker or a group; empty where nothing is set.
    const config::Configs& topic_configs(std::string_view topic) const override;
    const config::Configs& broker_configs(base::BrokerId) const override;
    /// Those that hold for every broker that does not say otherwise.
    const config::Configs& cluster_configs() const override;
    /// By broker id; -1 holds the cluster-wide ones.
    const PersistentMap<base::BrokerId, std::shared_ptr<const config::Configs>>&
    all_broker_configs() const {
        return broker_configs_;
    }

    const config::SharedConfigs* shared_configs() const override { return shared_configs_.get(); }
    const Safeguards& safeguards() const;

    const config::Configs& group_configs(std::string_view group) const override;
    /// Of the groups of which something is set, whether they have members or not.
    const PersistentMap<std::string, std::shared_ptr<const config::Configs>>& all_group_configs()
        const {
        return group_configs_;
    }

    /// Users that log in by SCRAM, by name.
    const PersistentMap<std::string, std::shared_ptr<const ScramUser>>& scram_users() const {
        return scram_users_;
    }
    /// Whether there ever was one, deleted or not.
    bool had_users() const { return had_users_; }
    /// Delegation tokens by id, some of which may have expired.
    const PersistentMap<std::string, std::shared_ptr<const DelegationToken>>& delegation_tokens()
        const {
        return delegation_tokens_;
    }
    /// By the digest of a token's secret: its id.
    const PersistentMap<std::string, std::string>& token_ids() const { return token_ids_; }
    /// Who may do what, and how much. Never null.
    const std::shared_ptr<const rights::Acls>& acls() const { return acls_; }
    const std::shared_ptr<const rights::Quotas>& quotas() const { return quotas_; }

    /// Links to other clusters, by name.
    const PersistentMap<std::string, std::shared_ptr<const Link>>& links() const { return links_; }
    /// Null if there is none.
    std::shared_ptr<const Link> link(std::string_view name) const;

    /// Producer ids below this one were handed out.
    int64_t next_producer_id() const { return next_producer_id_; }
    /// Feature name → finalized level; "metadata.version" is one of them.
    const std::map<std::string, int16_t>& features() const { return features_; }

    size_t partition_count() const { return partition_count_; }
    ReplicaCounts replica_counts(base::BrokerId) const;

    Image();

  private:
    friend class Delta;

    void add_name(const std::string&);
    void remove_name(const std::string&);
    /// Adds the partition to the counts with a `step` of 1, and removes it with -1.
    void count(const Partition&, int step);

    LogPosition position_;
    std::string cluster_id_;
    PersistentMap<base::BrokerId, std::shared_ptr<const Broker>> brokers_;
    PersistentMap<std::string, std::shared_ptr<const Topic>> topics_by_name_;
    PersistentMap<base::TopicId, std::shared_ptr<const Topic>> topics_by_id_;
    /// The names with a '.' or '_', each after its collision_key(). The values mean nothing.
    PersistentMap<std::pair<std::string, std::string>, bool> colliding_names_;
    PersistentMap<base::TopicId, std::shared_ptr<const DeletedTopic>> deleted_topics_;
    PersistentMap<base::TopicId, bool> tier_removals_;
    PersistentMap<base::BrokerId, std::shared_ptr<const config::Configs>> broker_configs_;
    PersistentMap<std::string, std::shared_ptr<const config::Configs>> group_configs_;
    PersistentMap<std::string, std::shared_ptr<const ScramUser>> scram_users_;
    PersistentMap<std::string, std::shared_ptr<const DelegationToken>> delegation_tokens_;
    PersistentMap<std::string, std::string> token_ids_;
    PersistentMap<std::string, std::shared_ptr<const Link>> links_;
    std::shared_ptr<const rights::Acls> acls_;
    std::shared_ptr<const rights::Quotas> quotas_;
    std::shared_ptr<const Safeguards> safeguards_;
    std::shared_ptr<const Bucket> bucket_;
    std::shared_ptr<const config::SharedConfigs> shared_configs_;  // derived by Delta::apply
    base::TopicId registry_topic_id_;
    int64_t next_producer_id_ = 0;
    std::map<std::string, int16_t> features_;
    size_t partition_count_ = 0;
    std::map<base::BrokerId, ReplicaCounts> replica_counts_;
    bool had_users_ = false;
    bool balances_by_default_ = false;
    bool keeps_deleted_topics_ = false;
};

using ImagePtr = std::shared_ptr<const Image>;

/// The same for all names that Kafka's metric names can't tell apart: each '.' becomes a '_'.
std::string collision_key(std::string_view topic);

}  // namespace metadata
