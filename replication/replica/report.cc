// A replica's reports to the controller about its log.
#include <algorithm>
#include <utility>

#include "common/base/contains.h"
#include "replication/replica/replica.h"

namespace replica {

namespace {

/// The newest epochs that have records below `end`.
std::vector<metadata::LogReport::Epoch> newest_epochs(const LocalLog& log, Offset end) {
    std::vector<metadata::LogReport::Epoch> out;
    LeaderEpoch epoch = log.last_epoch();
    while (epoch >= 0 && end > log.start() && out.size() < metadata::LogReport::kMaxEpochs) {
        const EpochEnd before = log.end_of_epoch(epoch - 1);
        const Offset begin = before.epoch < 0 ? log.start() : before.end;
        if (begin < end) out.push_back({epoch, std::exchange(end, begin)});
        epoch = before.epoch;
    }
    return out;
}

}  // namespace

std::optional<Report> offline_report(const Assignment& to, Replica::Self self) {
    const auto me = to.brokers.find(self.id);
    if (!to.log_reports || me == to.brokers.end() || me->second.epoch != self.epoch ||
        !base::contains(to.row.replicas, self.id) || base::contains(to.row.offline, self.id))
        return std::nullopt;
    return Report{.kind = Report::offline, .broker_epoch = self.epoch, .epoch = to.row.epoch};
}

/// Whether the log ends in an epoch that no leader has had yet. No checksum covers a batch's epoch,
/// so only the metadata reveals that it is corrupt.
bool Replica::has_future_epoch() const {
    const bool begun = leading() || (row_.leader != kNobody && row_.leader != self_.id);
    return log_.last_epoch() > (begun ? row_.epoch : row_.epoch - 1);
}

/// `before`: the row that was in force until now.
void Replica::verify(const Row& before) {
    if (!unverified_) return;
    const bool in_isr = base::contains(row_.isr, self_.id);
    const bool caught_up = following() && in_isr && !base::contains(before.isr, self_.id);
    const bool eligible = in_isr || base::contains(row_.elr, self_.id);
    unverified_ = eligible && !caught_up && row_.replicas.size() > 1;
}

bool Replica::log_is_complete() const {
    return !unverified_ && has_role() && base::contains(row_.isr, self_.id);
}

void Replica::report(Effects& e) const {
    if (!log_reports_ || !is_process(self_.id, self_.epoch) ||
        !base::contains(row_.replicas, self_.id))
        return;
    Report r{.broker_epoch = self_.epoch, .epoch = row_.epoch, .corrupt = damaged_};
    if (failed_ || has_future_epoch()) {
        r.kind = Report::offline;
        if (!base::contains(row_.offline, self_.id)) e.report = r;
        return;
    }
    if (unverified_) {
        r.kind = Report::incomplete;
        e.report = r;
        return;
    }
    const bool awaited = row_.leader == kNobody && known(self_.id)->active &&
                         !base::contains(row_.reported, self_.id);
    const bool outdated = base::contains(row_.offline, self_.id) ||
                          base::contains(row_.corrupt, self_.id) != damaged_;
    if (!awaited && !outdated) return;
    // The previous process may have synced more than this one has confirmed so far.
    if (row_.leader == kNobody && own_safe_end() < std::min(recovered_end_, log_.end())) return;
    r.log = {.broker = self_.id,
             .start = log_.start(),
             .end = std::max(own_safe_end(), log_.start()),
             .epochs = newest_epochs(log_, own_safe_end()),
             .intact = !log_.incomplete(),
             .durable = options_.durable};
    e.report = std::move(r);
}

}  // namespace replica
