#pragma once
#include <optional>

#include "common/metadata/image.h"
#include "controller/decisions/broker_ids.h"

namespace controller {

/// The inputs of an election by logs, other than the partition's state.
struct LogElectionRules {
    /// The operator, or unclean.leader.election.enable, accepts that records may be lost.
    bool forced = false;
    /// Running replicas that have not reported yet.
    BrokerIds pending = {};
};

struct LogElection {
    base::BrokerId leader = metadata::kNoBroker;
    /// The leader holds every committed record, unless more than one node is damaged.
    bool safe = false;

    bool operator==(const LogElection&) const = default;
};

/// Elects a leader from the log reports of a partition that has no running ISR or ELR member.
/// Returns nullopt if more reports are needed.
///
/// A *witness* is a reporting replica that held every committed record at the time of the last
/// commit: a member of the ELR or the last known ELR. Any one log may have undetected damage, so a
/// single report is never enough while another replica could contradict it.
/// docs/decisions/0025-elect-by-what-the-logs-hold.md has the decision table and the reasons.
std::optional<LogElection> elect_by_logs(const metadata::Partition&, const LogElectionRules&);

}  // namespace controller
