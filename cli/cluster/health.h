#pragma once
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/cluster/balance.h"
#include "cli/cluster/catch_up.h"
#include "cli/cluster/describe.h"
#include "cli/cluster/overview.h"
#include "cli/cluster/survey.h"
#include "common/kafka/findings.h"
#include "common/kafka/messages/metadata.h"

namespace cli {

/// Unavailable: nobody can use all of it, as no broker answers or is in service, or no controller
/// is active. Degraded: something else is wrong.
enum class State : uint8_t { healthy, degraded, unavailable };

/// How a cluster does, in sums.
struct Health : kafka::Symptoms {
    struct Silent {
        std::optional<int32_t> broker;  // nothing: no registered broker has that address
        std::string address;
        std::string why;
    };

    std::string cluster;
    size_t registered = 0;        // brokers
    std::vector<int32_t> fenced;  // those of them that are out of service
    std::vector<int32_t> cordoned, leaving;
    std::vector<int32_t> left;     // leaving and empty: they may be stopped
    std::optional<int32_t> epoch;  // nothing: the brokers don't tell
    size_t answering = 0;          // of the brokers that were asked
    std::vector<Silent> silent;    // those that were asked and did not, but for fenced ones
    std::vector<int32_t> mixed;    // brokers whose controller listener takes plain text besides TLS
    bool has_node_reports = false;  // the controller has reported on disks, clocks and options
    std::vector<CatchUp> catch_ups;
    std::optional<base::TimestampMs> last_backup_ms;
    size_t topics = 0;
    size_t partitions = 0;
    std::vector<std::string> degraded;  // topics with a partition that lacks a leader or a replica
    std::vector<std::string> without_spare;  // topics for which has_no_spare_replica() holds

    State state() const;
    /// Their symptoms are safe to print.
    std::vector<kafka::Finding> findings() const;
    /// The nodes that problems() and what_to_do() blame.
    std::set<int32_t> blamed_nodes() const;
    /// What is wrong, as a sentence each; empty: nothing.
    std::vector<std::string> problems() const;
    /// What to do about it, and the commands that show it, a line each.
    std::vector<std::string> what_to_do() const;
    /// What is odd, and not wrong with the cluster.
    std::vector<std::string> notes() const;
    /// "ID  HEALTHY  3/3 brokers  controller b0  epoch 4  …"
    std::string line(bool colour) const;
    nlohmann::ordered_json json() const;
};

/// Whether a replicated partition of the topic needs all its replicas for min.insync.replicas.
bool has_no_spare_replica(const kafka::MetadataResponse::MetadataResponseTopic&, int64_t min_isr);
/// Says what that means for these topics, and what to do.
std::string no_spare_replica_text(const std::vector<std::string>& topics);

/// Topics some of whose replicas are not in sync: whose min.insync.replicas matters.
std::vector<std::string> topics_out_of_sync(const kafka::MetadataResponse&);

/// A replica that a move is adding need not be in sync, as in kafka-topics, unless acks=all
/// waits for it.
void drop_unfinished_replicas(ClusterOverview&);

/// min.insync.replicas of those topics at least.
/// Brokers that know no quorum at all say in Metadata who the controller is.
Health health_of(const Survey&, const base::Result<kafka::MetadataResponse>&, const MinIsr&,
                 const BalanceStatus& = {});

}  // namespace cli
