#pragma once
#include <string>
#include <vector>

#include "cli/lab/report/run.h"

namespace lab {

/// The run in a few sentences, for a reader who has seen neither it nor the lab: the set-up, what
/// each fault did, and the outages of other causes.
std::vector<std::string> summary(const Run&);

/// A sentence about all outages with that cause, or empty if there are none.
std::string outages_text(const Run&, Cause);

/// "producer (librdkafka) waited up to 0.42 s for an acknowledgement; 0 errors"
std::string client_text(const ClientRun&);

/// "All replicas were in sync 7.40 s after the heal began; the start took 7.23 s of that."
std::string recovery_text(const FaultImpact&);

/// The settings under which acknowledged records may be lost, each with its remedy.
std::vector<RiskySetting> risky_settings(const Run&);

}  // namespace lab
