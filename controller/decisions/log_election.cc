#include "controller/decisions/log_election.h"

#include <algorithm>
#include <tuple>
#include <vector>

#include "common/metadata/partition_state.h"
#include "controller/decisions/recovery.h"

namespace controller {

namespace {

using metadata::LogReport;
using Reports = std::vector<const LogReport*>;

bool is_shorter(const LogReport* a, const LogReport* b) {
    return std::pair(a->last_epoch(), a->end) < std::pair(b->last_epoch(), b->end);
}

/// The longest log. Ties go to an intact log, then to the highest log start offset, then to the
/// first. `reports` must not be empty.
const LogReport* longest(const Reports& reports) {
    // Records below any log start offset were committed, so a log that ends below one lacks
    // committed records. This holds even if the log with the later start is empty and therefore has
    // no epoch.
    base::Offset max_start = 0;
    for (const auto* r : reports) max_start = std::max(max_start, r->start);
    return *std::ranges::max_element(reports, {}, [&](const LogReport* r) {
        return std::tuple(r->end >= max_start, r->last_epoch(), r->end, r->intact, r->start);
    });
}

/// Whether `log` contains everything in `base`, and more.
bool extends(const LogReport& log, const LogReport& base) {
    if (log.end <= base.end) return false;
    if (base.epochs.empty()) return log.start >= base.start;
    if (log.start >= base.end) return log.last_epoch() >= base.last_epoch();
    const auto same = std::ranges::find(log.epochs, base.last_epoch(), &LogReport::Epoch::epoch);
    return same != log.epochs.end() && same->end >= base.end;
}

/// A higher epoch does not prove that a log has all committed records: a later leader may have
/// committed records of an earlier epoch and written none of its own (Raft, figure 8). So a replica
/// that is not a witness wins only by extending the best witness. The same applies to a damaged
/// replica, because no checksum covers a batch's epoch.
///
/// A log that starts before the best witness's log would bring deleted records back. That is
/// accepted only if the witness is `alone`: it may be damaged, and losing records is worse.
const LogReport* best_log(const Reports& all, Reports witnesses, bool alone) {
    std::erase_if(witnesses, [](const LogReport* r) { return !r->intact; });
    if (witnesses.empty()) return longest(all);
    const LogReport* base = longest(witnesses);
    Reports longer;
    for (const auto* r : all)
        if (extends(*r, *base) && (alone || r->start >= base->start)) longer.push_back(r);
    return longer.empty() ? base : longest(longer);
}

/// After a forced recovery of the quorum, lost metadata may have made any replica the only one in
/// sync. So every replica must report, and no election is safe.
std::optional<LogElection> elect_after_recovery(const metadata::Partition& p,
                                                const LogElectionRules& rules,
                                                const Reports& reports, bool has_witness) {
    const LogReport* winner = longest(reports);
    const bool complete = has_witness && reports.size() == p.replicas.size();
    // Even by force, a blank replica does not win while one that was in sync may return.
    const bool blank = !has_witness && winner->end == 0 && !p.last_known_elr.empty();
    if (complete || (rules.forced && !blank && rules.pending.empty()))
        return LogElection{winner->broker, false};
    return std::nullopt;
}

}  // namespace

std::optional<LogElection> elect_by_logs(const metadata::Partition& p,
                                         const LogElectionRules& rules) {
    const BrokerIds holders = metadata::last_complete_replicas(p);
    Reports all, witnesses;
    for (const auto id : p.replicas) {  // in replica order, so the preferred leader wins a tie
        const LogReport* report = p.log_report(id);
        if (report == nullptr) continue;
        all.push_back(report);
        if (contains(holders, id)) witnesses.push_back(report);
    }
    if (all.empty()) return std::nullopt;
    if (awaits_recovery_election(p)) return elect_after_recovery(p, rules, all, !witnesses.empty());
    const bool all_holders = !witnesses.empty() && witnesses.size() == holders.size();
    const LogReport* best = best_log(all, witnesses, witnesses.size() == 1 && !all_holders);
    // With write.caching, a crash may lose committed records on every witness.
    const bool durable = std::ranges::all_of(witnesses, &LogReport::durable);
    const bool proven = durable && std::ranges::any_of(witnesses, &LogReport::intact);
    if (proven && witnesses.size() >= 2) return LogElection{best->broker, true};
    if (!rules.pending.empty()) return std::nullopt;

    const size_t silent = p.replicas.size() - all.size();
    const bool undisputed = std::ranges::none_of(
        all, [&](const LogReport* r) { return r->end > best->start && is_shorter(best, r); });
    // An offline replica is the one damaged node, so it can't be the witness as well.
    const bool confirmed = all.size() >= 2 || !p.offline_replicas.empty();
    if (proven && (all_holders || (silent == 1 && confirmed && undisputed)))
        return LogElection{best->broker, true};
    // Waiting longer cannot produce a better log.
    const bool exhausted = all_holders && (silent == 0 || !durable);
    if (exhausted || rules.forced) return LogElection{best->broker, false};
    return std::nullopt;
}

}  // namespace controller
