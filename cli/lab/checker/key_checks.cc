#include "cli/lab/checker/key_checks.h"

#include <string>

namespace lab {
namespace {

/// The outcome of a value in a transaction is that of its commit.
Outcome outcome_of(const Trace& trace, Value value, const Sent& sent) {
    if (!trace.processes[value.producer].transactional || sent.outcome == Outcome::fail)
        return sent.outcome;
    return sent.commit;
}

bool is_in_doubt(Outcome outcome) {
    return outcome == Outcome::info || outcome == Outcome::pending;
}

}  // namespace

void KeyChecks::take(const Trace& trace, const Event& e) {
    const bool sent = e.op == Op::send && e.phase == Phase::invoke;
    if (!trace.partitions[e.partition].compacted || (!sent && e.op != Op::drain)) return;
    if ((e.flags & (flag::corrupt | flag::foreign)) != 0) return;
    const bool deletes = (e.flags & flag::deletes) != 0;
    History& history = keys_[{e.partition, e.hash}];
    if (sent) {
        history.changes.push_back({e.value, deletes});
        return;
    }
    history.read_at = e.offset;
    history.read = deletes ? deletion : key_of(e.value);
}

KeyChecks::Model KeyChecks::model_of(Trace& trace, const History& history) {
    Model out;
    for (const Change& change : history.changes) {
        const Sent& sent = *trace.find(change.value);
        const Outcome outcome = outcome_of(trace, change.value, sent);
        if (outcome == Outcome::ok) {
            out.last = &change;
            out.last_at = sent.offset;
        }
        out.may_be_deleted |= change.deletes && is_in_doubt(outcome);
    }
    out.may_be_deleted |= out.last == nullptr || out.last->deletes;
    return out;
}

void KeyChecks::judge(Trace& trace, uint32_t partition, uint64_t key, const History& history) {
    const Model model = model_of(trace, history);
    const bool has_no_value = history.read == 0 || history.read == deletion;
    if (has_no_value && model.may_be_deleted) return;
    const Key last = model.last == nullptr ? 0 : key_of(model.last->value);
    if (!has_no_value && history.read == last && !model.last->deletes) return;
    if (!has_no_value) {
        const Value value = value_of(history.read);
        const Sent* const sent = trace.find(value);
        const Outcome outcome = sent == nullptr ? Outcome::fail : outcome_of(trace, value, *sent);
        if (outcome == Outcome::fail) return;  // an anomaly in itself, reported elsewhere
        // A value in doubt may follow the last acknowledged one, but must not precede it.
        const bool later = model.last_at < 0 || history.read_at > model.last_at;
        if (later && is_in_doubt(outcome)) return;
    }
    const bool is_back = model.last == nullptr || model.last->deletes;
    trace.found(is_back ? Anomaly::deleted_key_back : Anomaly::last_value_lost, partition,
                is_back ? history.read_at : model.last_at, is_back ? history.read : last,
                "key " + std::to_string(key) + " has " +
                    (has_no_value ? "no value" : trace.text_of(history.read)));
}

void KeyChecks::judge(Trace& trace) const {
    for (const auto& [of, history] : keys_)
        if (trace.partitions[of.first].drained_from >= 0)
            judge(trace, of.first, of.second, history);
}

}  // namespace lab
