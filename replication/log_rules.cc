#include "replication/log_rules.h"

#include <algorithm>

namespace replication::log_rules {

replica::EpochEnd end_of_epoch(base::LeaderEpoch epoch, replica::EpochEnd in_lineage,
                               base::LeaderEpoch last_epoch, base::Offset log_end) {
    if (epoch <= last_epoch) return in_lineage;
    // A new leader responds to waiting followers before its epoch is in the log. If it didn't know
    // where a later epoch ends, they would retry only after a second.
    return {last_epoch < 0 ? epoch : last_epoch, log_end};
}

std::optional<replica::Cut> tier_cut(const base::Tier& tier, const LogBounds& log,
                                     const replica::Row& row, base::BrokerId self) {
    if (row.leader != self) return std::nullopt;
    const replica::Cut restart{.to = tier.covered_end(), .restart = true, .set_aside = true};
    if (log.end < restart.to) return restart;
    // Only the winner of an unclean election can have records that were never committed there.
    if (!row.recovering || !tier.has_records() || log.start >= tier.end) return std::nullopt;
    const bool agrees = log.tier_epoch.epoch == tier.last_epoch && log.tier_epoch.end >= tier.end;
    return agrees ? std::nullopt : std::optional(restart);
}

std::optional<replica::Cut> cut_before_role(std::optional<replica::Cut> reversal,
                                            std::optional<replica::Cut> tier) {
    if (!reversal) return tier;
    reversal->set_aside = true;  // its records were acknowledged before the link was reversed
    return reversal;
}

base::Offset retention_limit(const base::Tier& tier, const RetentionFacts& facts) {
    // Until the manifest is found, the bucket may be a stale copy that lacks the records.
    if (tier.has_records() && facts.lacks_manifest)
        return std::min(facts.high_watermark, tier.start);
    const bool waits_for_uploads = facts.has_local_retention || tier.has_records();
    return waits_for_uploads ? std::min(facts.high_watermark, tier.covered_end())
                             : facts.high_watermark;
}

}  // namespace replication::log_rules
