// The simulated process's use of its journal, and of whole-disk syncs.
#include "common/base/sim/exemption.h"
#include "storage/sim/log_sim.h"

namespace storage {

namespace {

base::sim::Exemption torn_frame("losses that a journal reports after a failed write", 5);
base::sim::Exemption zeros_of_failed_sync("logs that are incomplete after a failed sync", 5);

}  // namespace

base::Status accept_torn_frame(const std::string& /*why*/) {
    torn_frame.apply();
    return base::ok();
}

void accept_zeros_of_failed_sync(Log& log) {
    zeros_of_failed_sync.apply();
    log.mark_complete();
}

void LogSim::write_back() {
    trace_.emplace_back("write back");
    if ((wipes_journal_ ? journal_->wipe() : journal_->write_back()).ok()) return;
    journal_failed_ = may_have_zeros_ = true;
}

bool LogSim::open_journal() {
    if (mutant_ == Mutant::journal_lost) disk_->remove("data/journal").IgnoreError();
    const auto directory_of = [](const auto&) { return std::string("data/topic-0"); };
    Journal::Place place = undamaged_place({disk_.get(), store_.get(), directory_of}, ++lives_);
    // That mutant is there to prove that the checks notice missing records.
    place.was_used = mutant_ != Mutant::journal_lost;
    if (writes_fail_) place.on_loss = accept_torn_frame;
    // Small enough to wrap around every few syncs.
    auto opened = open_prepared(place, 12 * journal::block_bytes);
    if (opened.ok()) {
        journal_ = *std::move(opened);
        journal_failed_ = writes_fail_ = false;
        return true;
    }
    if (absl::IsUnavailable(opened.status())) {
        sync_failed_ = true;
        crash(chance(50) ? Crash::kill : Crash::power_loss);
    } else {
        fail("journal: " + base::message(opened.status()));
    }
    return false;
}

/// Syncs the whole disk, like a broker that has many logs to open.
bool LogSim::sync_all_at_once() {
    const auto volume = disk_seen_->volume("data");
    return volume.ok() && (*volume)->sync().ok() &&
           store_seen_->write({}, Store::Durability::synced).ok();
}

}  // namespace storage
