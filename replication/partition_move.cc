// A move to another log directory. The replica keeps its role, and its clients and peers.
#include <utility>

#include "replication/partition.h"
#include "storage/log_move.h"

namespace replication {

base::Result<std::shared_ptr<storage::FutureLog>> Partition::begin_move(storage::Log::Place to,
                                                                        uint64_t generation) {
    CHECK(shard_.here());
    auto future = log_->move().begin(std::move(to), generation);
    follow_log_later();
    return future;
}

void Partition::after_sync(base::Function<void()> then) {
    CHECK(shard_.here());
    syncer_.after_sync(std::move(then));
}

base::Result<bool> Partition::switch_to(storage::FutureLog& future, std::shared_ptr<LogDir> dir) {
    CHECK(shard_.here());
    // A compaction pass or a set-aside copy is writing to the old log directory.
    if (retention_paused_ || set_aside_.is_copying()) return false;
    auto switched = log_->move().switch_to(future);
    if (switched.value_or(false)) {
        dir_ = std::move(dir);
        syncer_.set_dir(dir_.get());
    }
    follow_log_later();
    return switched;
}

/// The log may have been synced or fenced. Posted, as completions must not run within a move.
void Partition::follow_log_later() {
    shard_.post([weak = std::weak_ptr(alive_)] {
        const auto alive = weak.lock();
        if (!alive) return;
        Partition& self = **alive;
        if (!self.health().ok()) return self.note(self.health());
        self.carry_out(self.replica_.log_moved(self.shard_.now()));
    });
}

}  // namespace replication
