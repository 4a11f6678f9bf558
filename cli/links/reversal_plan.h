// Decides whether a reversal keeps every record, from the offsets of both clusters and the reports
// of this cluster's replicas.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/links/link_reversal.h"
#include "common/kafka/messages/reversal_status.h"

namespace cli {

struct ReversedPartition {
    TopicPartition name;
    kafka::ReversalQuery query;  // its offset includes torn transactions
    base::Offset cut = 0;
    OffsetRange here, source;
    bool undoes_cut_over = false;
    std::vector<kafka::ReplicaReversal> replicas = {};  // those that have reported
    base::Offset diverged_at = -1;  // where the copy stopped as diverged, before its cut-over

    /// The number of offsets that are truncated.
    int64_t lost() const;
    /// The number of offsets below the cut that the source has deleted, or never copied.
    int64_t history() const;
    /// The number of offsets at the source's start that this cluster lacks, and will not copy.
    int64_t missing() const;
};
using ReversedPartitions = std::vector<ReversedPartition>;

/// The partitions of the reversals that both listings have.
ReversedPartitions reversed_partitions(const Reversals&, const OffsetListing& here,
                                       const OffsetListing& source);

/// Sets `diverged_at` from the links that were cut over.
void add_divergences(const std::vector<DescribedLink>&, ReversedPartitions&);

struct ReversalLogDir {
    int32_t broker = -1;
    std::string path;
    kafka::LogDirReversal status;
};

/// Replaces the partitions' `replicas`. Omits brokers that don't respond, or run an older release.
base::Result<std::vector<ReversalLogDir>> describe_replicas(KafkaClient&, ReversedPartitions&);

/// The link's follow.log.start after the reversal.
struct FollowStart {
    std::optional<bool> value = {};
    bool by_this_command = false;
};

struct ReversalPlan {
    int64_t lost = 0;  // offsets, as are the next two
    int64_t kept_history = 0;
    int64_t deleted_history = 0;
    std::vector<std::string> blockers = {};  // each with its remedy
};

ReversalPlan plan_reversal(const ReversedPartitions&, const std::vector<ReversalLogDir>&,
                           FollowStart);

}  // namespace cli
