#pragma once
#include <optional>

#include "replication/log_rules.h"
#include "replication/partition_tier.h"
#include "replication/replica/local_log.h"
#include "storage/log.h"

namespace replication {

/// The log as the replica sees it. It only forwards; decisions belong in log_rules.h.
class LogView final : public replica::LocalLog {
  public:
    LogView(const storage::Log& log, const PartitionTier& tier) : log_(log), tier_(tier) {}

    base::Offset start() const override { return log_.start(); }
    base::Offset synced_start() const override { return log_.synced_start(); }
    base::Offset end() const override { return log_.end(); }
    base::Offset synced() const override { return log_.synced(); }
    base::Offset compacted() const override { return log_.compaction().cleaned(); }
    base::Offset purged() const override { return log_.compaction().purged(); }
    bool incomplete() const override { return log_.incomplete(); }
    base::LeaderEpoch last_epoch() const override { return log_.last_epoch(); }
    replica::EpochEnd end_of_epoch(base::LeaderEpoch epoch) const override {
        const auto known = log_.end_of_epoch(epoch);
        return log_rules::end_of_epoch(epoch, {known.epoch, known.end}, last_epoch(), end());
    }
    std::optional<replica::Cut> reversal_cut() const override {
        std::optional<replica::Cut> reversal;
        if (const auto cut = log_.copy().reversal_cut()) reversal = {cut->to, cut->restart};
        return log_rules::cut_before_role(reversal, tier_.cut());
    }

  private:
    const storage::Log& log_;
    const PartitionTier& tier_;
};

}  // namespace replication
