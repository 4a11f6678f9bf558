#pragma once
#include <optional>

#include "controller/decisions/broker_ids.h"
#include "metadata/image.h"

namespace controller {

/// What an election by logs depends on, beside the partition's row.
struct LogElectionRules {
    /// The operator, or unclean.leader.election.enable, accepts that records may be lost.
    bool forced = false;
    /// Replicas that run and have not reported yet.
    BrokerIds pending = {};
};

struct LogElection {
    base::BrokerId leader = metadata::kNoBroker;
    /// The leader holds every committed record, unless more than one node is damaged.
    bool safe = false;

    bool operator==(const LogElection&) const = default;
};

/// Elects from the log reports of a partition that has no running member of its ISR or ELR.
/// Nothing: more reports are needed.
///
/// A *witness* is a reporting replica that held every committed record when the last one was
/// committed: a member of the ELR or the last known ELR. Any one log may be damaged without
/// knowing it, so a single report is never enough while another replica could contradict it.
/// docs/decisions/0025-elect-by-what-the-logs-hold.md has the table, and the reasons.
std::optional<LogElection> elect_by_logs(const metadata::Partition&, const LogElectionRules&);

}  // namespace controller
