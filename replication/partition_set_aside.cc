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

struct Partition::Reversal {
    base::LeaderEpoch epoch = -1;
    set_aside::Reversal lost;
    set_aside::Copy outcome = {};
};

void Partition::assign_reversal(const replica::Copy& copy) {
    if (copy.reversal_epoch < 0) reversal_.reset();
    else if (!reversal_ || reversal_->epoch != copy.reversal_epoch)
        reversal_ = std::make_shared<Reversal>(
            Reversal{copy.reversal_epoch, {copy.reversal_offset, copy.torn}});
}

kafka::ReplicaReversal Partition::describe_reversal(base::Offset from) const {
    kafka::ReplicaReversal out{.topic_id = id_.topic,
                               .partition_index = id_.index,
                               .compacted = log_->copy().may_be_compacted_past(from),
                               .done = is_copy() && reversal_ && !log_->copy().reversal_cut()};
    from = std::max(from, log_->start());
    if (!out.done && from < log_->end())
        out.bytes = static_cast<int64_t>(
            set_aside::file_bytes(set_aside::tail_of(*log_, id_, from, high_watermark())));
    if (!out.done) return out;
    out.complete = reversal_->outcome.shortfall.empty();
    if (const auto& header = reversal_->outcome.header) {
        out.first_offset = header->first;
        out.records = header->records;
    }
    return out;
}

bool Partition::begin_set_aside(const replica::Cut& cut) {
    const bool reverses = log_->copy().reversal_cut().has_value();
    const base::Offset from = std::max(reverses ? reversal_->lost.first() : cut.to, log_->start());
    if (!archive_ || from >= log_->end()) return false;
    copying_ = Copying::for_cut;
    auto done = [weak = std::weak_ptr(alive_), &shard = shard_, cut, from](auto copy) {
        shard.post([weak, cut, from, copy = std::move(copy)] {
            if (const auto alive = weak.lock()) (*alive)->finish_set_aside(cut, from, copy);
        });
    };
    set_aside::Tail tail = set_aside::tail_of(*log_, id_, from, high_watermark());
    if (reverses) tail.reversal = reversal_->lost;
    archive_->add(std::move(tail), std::move(done));
    return true;
}

void Partition::finish_set_aside(const replica::Cut& cut, base::Offset from,
                                 const base::Result<set_aside::Copy>& copy) {
    if (std::exchange(copying_, Copying::no) == Copying::obsolete) {
        if (copy.ok() && copy->created) archive_->discard(copy->path);
        return;
    }
    if (!health().ok()) return;
    if (log_->copy().reversal_cut()) {
        // Every replica truncates these records, so none may do so without a copy.
        if (!copy.ok()) {
            if (std::exchange(failed_copies_, 1) == 0)
                spdlog::warn(
                    "{} reversal of link {} waits until offsets {} to {} can be set aside: {}",
                    label(), link_, from, log_->end() - 1, base::message(copy.status()));
            return postpone_cut();
        }
        reversal_->outcome = *copy;
    }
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
