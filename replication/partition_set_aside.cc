// Before a truncation, a follower copies the records that may have been acknowledged.
#include <algorithm>
#include <utility>

#include "replication/partition.h"
#include "replication/set_aside/archive.h"
#include "spdlog/spdlog.h"

namespace replication {

namespace {

/// After this many, the log is truncated without a copy, as the replica must eventually catch up.
constexpr int max_copy_attempts = 3;

void log_copy(const std::string& label, const set_aside::Header& header, const std::string& path,
              const std::string& log_dir) {
    const auto command = fmt::format("moldau partition set-aside show {} -p {} --dir {}",
                                     header.topic, header.id.index, log_dir);
    if (header.committed_records > 0)
        spdlog::warn(
            "{} set aside {} records that the leader lacks, offsets {} to {}, in {}: at least {} "
            "were committed. To see them: {}",
            label, header.records, header.first, header.end - 1, path, header.committed_records,
            command);
    else
        spdlog::info(
            "{} set aside {} records that the leader lacks, offsets {} to {}, in {}: none is known "
            "to be committed. To see them: {}",
            label, header.records, header.first, header.end - 1, path, command);
}

}  // namespace

bool Partition::begin_set_aside(const replica::Cut& cut) {
    const base::Offset from = std::max(cut.to, log_->start());
    if (!archive_ || from >= log_->end()) return false;
    copying_ = Copying::for_cut;
    auto done = [weak = std::weak_ptr(alive_), &shard = shard_, cut, from](auto copy) {
        shard.post([weak, cut, from, copy = std::move(copy)] {
            if (const auto alive = weak.lock()) (*alive)->finish_set_aside(cut, from, copy);
        });
    };
    archive_->add(set_aside::tail_of(*log_, id_, from, high_watermark()), std::move(done));
    return true;
}

void Partition::finish_set_aside(const replica::Cut& cut, base::Offset from,
                                 const base::Result<set_aside::Copy>& copy) {
    if (std::exchange(copying_, Copying::no) == Copying::obsolete) {
        if (copy.ok() && copy->created) archive_->discard(copy->path);
        return;
    }
    if (!health().ok()) return;
    if (!copy.ok() && ++failed_copies_ < max_copy_attempts) return postpone_cut();
    failed_copies_ = 0;
    const base::Offset end = log_->end();
    if (!truncate(cut)) return;
    if (copy.ok() && copy->header) log_copy(label(), *copy->header, copy->path, dir_->path());
    if (const auto why = copy.ok() ? copy->shortfall : base::message(copy.status()); !why.empty())
        spdlog::warn("{} truncated offsets {} to {} without setting all of them aside: {}", label(),
                     from, end - 1, why);
    if (health().ok()) carry_out(replica_.cut_done(shard_.now()));
}

}  // namespace replication
