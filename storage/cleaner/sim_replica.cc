// The other replica, and a consumer that reads from both.
#include <algorithm>

#include "storage/cleaner/cleanable_log.h"
#include "storage/cleaner/sim.h"
#include "storage/scrub.h"

namespace storage::cleaner {

/// Replicates like a follower at any offset, including one below its leader's log start.
void CleaningSim::copy_to_replica(base::Offset limit) {
    if (replica_->end() < log_->start() && !replica_->restart_at(log_->start()).ok())
        return fail("the replica can't begin at " + std::to_string(log_->start()));
    if (replica_->end() >= limit || !copy(*log_, *replica_, limit)) return;
    note("replica at " + std::to_string(replica_->end()));
}

/// Copies the log to a new replica while the leader changes. At every offset the replica must know
/// which transactions have ended, or its last stable offset would be stuck forever.
void CleaningSim::add_replica() {
    io::MemoryDisk disk;
    MemoryStore store;
    auto opened = open_log({"data/topic-0", {{1, 2}, 2}, &disk, &store}, config_, now_);
    PartitionLog& fresh = **opened;
    if (!fresh.restart_at(model_.start).ok()) return fail("a new replica can't begin");
    note("a new replica");
    const auto committed = std::min(model_.high_watermark, replica_->end());
    while (fresh.end() < committed && failure_.empty()) {
        if (!copy(chance(50) ? *log_ : *replica_, fresh, committed)) return;
        const auto ended = model_.outcomes(fresh.end());
        for (const auto& b : model_.batches) {
            if (b.first == fresh.producers().first_open() && ended.contains(b.transaction))
                fail("a new replica takes the transaction at " + std::to_string(b.first) +
                     " for open, at " + std::to_string(fresh.end()));
        }
    }
}

void CleaningSim::clean_replica() {
    sync_now(*replica_);
    settle();
    const auto committed = std::min(model_.high_watermark, replica_->end());
    const auto end = clean(*replica_, committed, now_, replica_map_);
    if (!end.ok()) return fail("the replica: " + base::message(end.status()));
    note("replica cleaned to " + std::to_string(*end));
}

/// Repairs a segment of the replica from the log, however far either is compacted.
void CleaningSim::repair() {
    sync_now(*replica_);
    const auto committed = std::min(model_.high_watermark, replica_->end());
    const auto more = static_cast<uint64_t>(std::max<base::Offset>(committed - log_->start(), 0));
    const auto from = log_->start() + static_cast<base::Offset>(below(more + 1));
    const auto segment =
        replica_->repair().closed_segment(std::max(from, replica_->start()), committed);
    if (!segment || segment->base < log_->start() || !replica_->repair().mark_damaged(*segment))
        return;
    settle();
    auto copy = replica_->repair().begin_copy(*replica_->repair().last_damaged());
    const bool filled = copy.ok() && fill(**copy, *log_, model_.high_watermark);
    note("repair " + std::to_string(segment->base) + ".." + std::to_string(segment->end));
    if (!filled) {
        // No source has the segment, so the replica copies the whole log again.
        if (!replica_->restart_at(log_->start()).ok()) fail("the replica can't restart");
        return;
    }
    if (!(*copy)->sync().ok() || !replica_->repair().install(*std::move(copy)).ok())
        fail("the repaired segment is refused");
    check_rows(*replica_, model_);
}

/// A consumer that catches up within delete.retention.ms has the last values and no deleted keys,
/// whichever replica each record comes from.
void CleaningSim::step_reader() {
    const bool late = now_ - reader_caught_up_at_ >= retention_ms;
    if (!reader_ || late || reader_start_ != model_.start) {
        reader_.emplace(model_.start);
        reader_start_ = model_.start;
        reader_caught_up_at_ = now_;
    }
    if (fetch(*reader_)) reader_caught_up_at_ = now_;
    TableReader quick(model_.start);
    for (int i = 0; i < 20 && !fetch(quick); ++i) {
    }
}

/// Fetches from either replica. Returns true, after checking its values, if the reader caught up.
bool CleaningSim::fetch(TableReader& reader) {
    const bool here = chance(50);
    const PartitionLog& log = here ? *log_ : *replica_;
    const auto committed = std::min(model_.high_watermark, log.end());
    if (reader.position() < log.start() || reader.position() > committed) return false;
    if (!reader.fetch(log, committed, static_cast<uint32_t>(below(1000)))) return false;
    note(std::string("read from ") + (here ? "the log" : "the replica") + " to " +
         std::to_string(reader.position()));
    const auto stable = model_.stable();
    if (reader.position() > std::max(stable, model_.start)) fail("an open transaction is read");
    if (reader.position() != stable) return false;
    const auto expected = model_.table(reader.position());
    for (const auto& [key, value] : reader.values())
        if (!expected.contains(key)) fail("the deleted " + key + " is back");
    if (reader.values() != expected) fail("a consumer of committed records has other values");
    return true;
}

/// Reports to each replica how far both have compacted, but not during a pass, which may still need
/// the entries that settling removes.
void CleaningSim::settle() {
    const bool alone = fault_ == Fault::replica_forgotten;
    const auto both = std::min(log_->compaction().cleaned(), replica_->compaction().cleaned());
    const auto now = now_ + (fault_ == Fault::clock_ahead && chance(50) ? 3 * retention_ms : 0);
    if (!pass_)
        log_->compaction().settle(alone ? log_->compaction().cleaned() : both, now).IgnoreError();
    if (!replica_->compaction().settle(alone ? replica_->compaction().cleaned() : both, now_).ok())
        fail("settle");
}

}  // namespace storage::cleaner
