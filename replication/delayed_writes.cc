#include "replication/delayed_writes.h"

#include <algorithm>
#include <utility>

namespace replication {

void DelayedWrites::add(const storage::Appended& appended, io::Shard& shard,
                        std::chrono::milliseconds timeout, Callback done, Time* synced_at) {
    const auto write =
        writes_.emplace(appended.last, Write{appended, std::move(done), nullptr, synced_at});
    write->second.timer = shard.after(std::max(timeout, std::chrono::milliseconds(0)),
                                      [this, write] { time_out(write); });
}

void DelayedWrites::mark_synced(base::Offset from, base::Offset to, Time now) {
    for (auto at = writes_.lower_bound(from); at != writes_.end() && at->first < to; ++at)
        if (at->second.synced_at != nullptr) *at->second.synced_at = now;
}

void DelayedWrites::time_out(Writes::iterator write) {
    const auto expired = writes_.extract(write);
    // The records stay in the log, so the client must not mistake this for a rejection.
    expired.mapped().done(kafka::Error{
        kafka::ErrorCode::request_timed_out,
        "not yet replicated to all in-sync replicas; the records may still be committed"});
}

void DelayedWrites::complete_through(base::Offset offset, Completed& out) {
    while (!writes_.empty() && writes_.begin()->first <= offset)
        out.succeeded_.insert(out.succeeded_.end(), writes_.extract(writes_.begin()));
}

void DelayedWrites::fail_all(kafka::Error error, Completed& out) {
    out.failed_.merge(writes_);
    out.error_ = std::move(error);
}

void DelayedWrites::Completed::run() {
    // No timer may fire once its write has an outcome.
    for (auto* writes : {&succeeded_, &failed_})
        for (auto& [last, write] : *writes) write.timer.reset();
    for (auto& [last, write] : succeeded_) write.done(write.appended);
    for (auto& [last, write] : failed_) write.done(error_);
}

}  // namespace replication
