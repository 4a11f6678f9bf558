#include "cli/lab/checker/transaction_checks.h"

#include <algorithm>
#include <span>
#include <string>

namespace lab {
namespace {

/// Whether records stay hidden from read_committed consumers although every producer has finished.
bool hangs(const PartitionTrace& partition) {
    return partition.transactional && partition.drained_until >= 0 &&
           partition.proven > partition.drained_until;
}

/// Whether the final reader could have received the value, and it was not due for removal.
bool can_be_seen(const Trace& trace, const Sent& sent) {
    const PartitionTrace& partition = trace.partitions[sent.partition];
    return partition.drained_from >= 0 && !partition.compacted && !hangs(partition) &&
           !trace.was_removed(sent);
}

void judge_value(Trace& trace, Key key, const Sent& sent) {
    if (sent.read_at < 0) return;
    if (sent.commit == Outcome::fail)
        trace.found(Anomaly::aborted_read, sent.partition, sent.read_at, key);
    else if (sent.read_early) trace.found(Anomaly::early_read, sent.partition, sent.read_at, key);
}

}  // namespace

base::Status TransactionChecks::take(Trace& trace, const Event& e) {
    auto& values = trace.values[e.process];
    const auto end = static_cast<uint64_t>(std::max<int64_t>(e.until, 0));
    if (!trace.processes[e.process].transactional || e.value.counter >= end || end > values.size())
        return base::data_loss("process " + std::to_string(e.process) + " commits values " +
                               std::to_string(e.value.counter) + " to " + std::to_string(e.until) +
                               " of " + std::to_string(values.size()));
    const std::span<Sent> all(values.data() + e.value.counter, values.data() + end);
    if (e.phase == Phase::invoke) {
        for (Sent& sent : all) sent.commit = Outcome::info;
        transactions_.push_back({e.process, e.value.counter, end});
        return base::ok();
    }
    if (e.phase != Phase::ok) return base::ok();
    for (Sent& sent : all) sent.commit = Outcome::ok;
    ++committed_;
    if ((e.flags & flag::fenced) != 0)
        trace.found(Anomaly::zombie_transaction, all.front().partition, -1, key_of(e.value),
                    trace.processes[e.process].name + " has a successor");
    return base::ok();
}

void TransactionChecks::judge(Trace& trace, const Transaction& one) const {
    const auto& values = trace.values[one.process];
    const Sent* missing = nullptr;
    Key key_of_missing = 0;
    uint64_t present = 0;
    uint64_t total = 0;
    for (uint64_t counter = one.first; counter < one.end; ++counter) {
        const Sent& sent = values[counter];
        if (!can_be_seen(trace, sent)) continue;
        ++total;
        present += sent.drained ? 1 : 0;
        if (sent.drained || missing != nullptr) continue;
        missing = &sent;
        key_of_missing = key_of({one.process, counter});
    }
    if (missing == nullptr || (present == 0 && missing->commit != Outcome::ok)) return;
    trace.found(present == 0 ? Anomaly::lost_commit : Anomaly::torn_transaction, missing->partition,
                missing->offset, key_of_missing,
                std::to_string(present) + " of the " + std::to_string(total) +
                    " values of the transaction are there");
}

void TransactionChecks::judge(Trace& trace) const {
    for (uint32_t i = 0; i < trace.partitions.size(); ++i)
        if (const PartitionTrace& partition = trace.partitions[i]; hangs(partition))
            trace.found(Anomaly::hanging_transaction, i, partition.drained_until, 0,
                        "the high watermark is at least " + std::to_string(partition.proven));
    for (uint32_t process = 0; process < trace.values.size(); ++process) {
        if (!trace.processes[process].transactional) continue;
        const auto& values = trace.values[process];
        for (uint64_t counter = 0; counter < values.size(); ++counter)
            judge_value(trace, key_of({process, counter}), values[counter]);
    }
    for (const Transaction& one : transactions_) judge(trace, one);
}

}  // namespace lab
