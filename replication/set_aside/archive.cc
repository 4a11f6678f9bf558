#include "replication/set_aside/archive.h"

#include <utility>

namespace replication::set_aside {

Archive::Archive(io::Shards& shards, const std::shared_ptr<LogDir>& dir)
    : shards_(shards), files_(dir), in_use_(dir->disk().exists(directory_of(dir->path()))) {}

void Archive::set_options(Options options) {
    max_bytes_ = options.max_bytes;
    enqueue([this, options = std::move(options)]() mutable { options_ = std::move(options); });
}

void Archive::add(Tail tail, Done done) {
    enqueue([this, tail = std::move(tail), done = std::move(done)]() mutable {
        queued_.tails.push_back(std::move(tail));
        queued_.callbacks.push_back(std::move(done));
    });
}

void Archive::discard(std::string path) {
    enqueue([this, path = std::move(path)] { queued_.discards.push_back(path); });
}

void Archive::sweep(base::TimestampMs now) {
    if (in_use_) enqueue([this, now] { queued_.sweep_at = now; });
}

void Archive::enqueue(base::Function<void()> change) {
    shards_.at(0).post([self = shared_from_this(), change = std::move(change)]() mutable {
        change();
        self->start();
    });
}

void Archive::start() {
    if (running_ || (queued_.discards.empty() && !queued_.sweep_at && queued_.tails.empty()))
        return;
    running_ = true;
    in_use_ = true;
    shards_.block([self = shared_from_this(), work = std::exchange(queued_, {}),
                   options = options_]() mutable {
        self->run(std::move(work), options);
        self->enqueue([&running = self->running_] { running = false; });
    });
}

void Archive::run(Work work, const Options& options) {
    for (const auto& path : work.discards) files_.remove(path);
    if (work.sweep_at) files_.sweep(options, *work.sweep_at);
    std::vector<base::Result<Copy>> copies;
    if (!work.tails.empty()) copies = files_.add(work.tails, options, io::wall_clock());
    const Stats stats = files_.stats();
    bytes_ = stats.bytes;
    committed_records_ = stats.committed_records;
    for (size_t i = 0; i < copies.size(); ++i) work.callbacks[i](std::move(copies[i]));
}

}  // namespace replication::set_aside
