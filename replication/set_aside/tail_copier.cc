#include "replication/set_aside/tail_copier.h"

#include <algorithm>
#include <utility>

#include "replication/set_aside/archive.h"
#include "spdlog/spdlog.h"

namespace replication::set_aside {

namespace {

/// After this many, the log is truncated without a copy, as the replica must eventually catch up.
constexpr int max_copy_attempts = 3;

void log_copy(const std::string& label, const Header& header, const std::string& path,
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

void TailCopier::assign(const replica::Copy& copy) {
    if (copy.reversal_epoch < 0) reversal_.reset();
    else if (!reversal_ || reversal_->epoch != copy.reversal_epoch)
        reversal_ = std::make_unique<LastReversal>(
            LastReversal{copy.reversal_epoch, {copy.reversal_offset, copy.torn}});
}

kafka::ReplicaReversal TailCopier::describe_reversal(base::Offset from, base::Offset high_watermark,
                                                     bool is_copy) const {
    kafka::ReplicaReversal out{.topic_id = id_.topic,
                               .partition_index = id_.index,
                               .compacted = log_.copy().may_be_compacted_past(from),
                               .done = is_copy && reversal_ && !log_.copy().reversal_cut()};
    from = std::max(from, log_.start());
    if (!out.done && from < log_.end())
        out.bytes = static_cast<int64_t>(file_bytes(tail_of(log_, id_, from, high_watermark)));
    if (!out.done) return out;
    out.complete = reversal_->outcome.shortfall.empty();
    if (const auto& header = reversal_->outcome.header) {
        out.first_offset = header->first;
        out.records = header->records;
    }
    return out;
}

bool TailCopier::begin(const replica::Cut& cut, base::Offset high_watermark,
                       base::Function<void(Attempt)> done) {
    const bool reverses = log_.copy().reversal_cut().has_value();
    const base::Offset from = std::max(reverses ? reversal_->lost.first() : cut.to, log_.start());
    const base::Offset end = log_.end();
    if (!archive_ || from >= end) return false;
    state_ = State::copying;
    Tail tail = tail_of(log_, id_, from, high_watermark);
    if (reverses) tail.reversal = reversal_->lost;
    archive_->add(std::move(tail), [from, end, done = std::move(done)](auto copy) mutable {
        done({from, end, std::move(copy)});
    });
    return true;
}

void TailCopier::cancel() {
    if (state_ == State::copying) state_ = State::cancelled;
}

bool TailCopier::finish(const Attempt& attempt) {
    if (std::exchange(state_, State::idle) != State::cancelled) return true;
    if (attempt.copy.ok() && attempt.copy->created) archive_->discard(attempt.copy->path);
    return false;
}

bool TailCopier::permits_truncation(const Attempt& attempt, const std::string& label,
                                    const std::string& link) {
    const auto& copy = attempt.copy;
    if (log_.copy().reversal_cut()) {
        // Every replica truncates these records, so none may do so without a copy.
        if (!copy.ok()) {
            if (std::exchange(failures_, 1) == 0)
                spdlog::warn(
                    "{} reversal of link {} waits until offsets {} to {} can be set aside: {}",
                    label, link, attempt.from, attempt.end - 1, base::message(copy.status()));
            return false;
        }
        reversal_->outcome = *copy;
    }
    if (!copy.ok() && ++failures_ < max_copy_attempts) return false;
    failures_ = 0;
    return true;
}

void TailCopier::log_outcome(const Attempt& attempt, const std::string& label,
                             const std::string& log_dir) {
    const auto& copy = attempt.copy;
    if (copy.ok() && copy->header) log_copy(label, *copy->header, copy->path, log_dir);
    if (const auto why = copy.ok() ? copy->shortfall : base::message(copy.status()); !why.empty())
        spdlog::warn("{} truncated offsets {} to {} without setting all of them aside: {}", label,
                     attempt.from, attempt.end - 1, why);
}

}  // namespace replication::set_aside
