#pragma once
#include <optional>
#include <string>

#include "common/kafka/errors.h"
#include "common/kafka/messages/commit_tier.h"
#include "controller/decisions/decision.h"

namespace controller {

/// Accepts a proposal only from the current leader, for the bucket that the other tiers are in, and
/// if base::accept_proposal() does.
Decision<kafka::CommitTierResponse> commit_tier(const State&, const kafka::CommitTierRequest&);

/// See metadata::after_report() and after_claim(). No claim replaces a bucket that has tiers.
Decision<kafka::ReportBucketResponse> report_bucket(const State&,
                                                    const kafka::ReportBucketRequest&);

/// A restore leaves the pause of retention without an end, which the cluster's first start gives
/// it.
Records end_retention_pause(const State&, base::TimestampMs now);

/// The error for giving a topic, which need not exist yet, these configs: by Kafka's rules for
/// tiered storage.
std::optional<kafka::Error> tiering_error(const State&, const std::string& topic,
                                          const config::Configs&);

}  // namespace controller
