#pragma once
#include <map>
#include <optional>

#include "common/kafka/errors.h"
#include "controller/balancer/loads.h"
#include "controller/decisions/decision.h"

namespace balancer {

/// The quorum's voters, and whether each is connected.
using Voters = std::map<base::BrokerId, bool>;

/// Checks the config records that mark brokers as leaving, or approve that they stop. Returns
/// `policy_violation` with the reason if the cluster can't do without those brokers, and
/// `unsupported_version` below metadata.version 9.
std::optional<kafka::Error> check_broker_flags(const controller::State&, const controller::Records&,
                                               const Voters&, const Loads&);

}  // namespace balancer
