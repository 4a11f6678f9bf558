#include "cli/lab/checker/queue_checks.h"

#include <algorithm>
#include <string>
#include <utility>

namespace lab {

void QueueChecks::take(Trace& trace, const Event& e) {
    ++step_;
    Queue& queue = queues_[e.partition];
    switch (e.op) {
        case Op::share_fetch:
            fetches_[e.process] = step_;
            break;
        case Op::queue_finished:
            queue.finished_from = e.offset;
            queue.finished_until = e.until;
            break;
        case Op::dead_letter:
            queue.records[e.offset].dead_letter = true;
            break;
        case Op::acquire:
            acquire(trace, e, queue.records[e.offset]);
            break;
        default:
            acknowledge(trace, e, queue.records[e.offset]);
    }
}

void QueueChecks::acquire(Trace& trace, const Event& e, QueuedRecord& record) {
    const Step requested = fetches_[e.process];
    const auto is_before_request = [&](Step step) { return step != 0 && step < requested; };
    const auto report = [&](Anomaly anomaly) {
        trace.found(anomaly, e,
                    trace.processes[e.process].name + " got it with delivery count " +
                        std::to_string(e.epoch));
    };
    if (is_before_request(record.completed)) report(Anomaly::redelivered);
    else if (e.epoch > delivery_limit_ || is_before_request(record.exhausted))
        report(Anomaly::over_delivery_limit);

    const Key value = e.flags == 0 ? key_of(e.value) : unreadable;
    if (record.value != 0 && record.value != value)
        trace.found(Anomaly::divergence, e,
                    trace.text_of(record.value) + " was acquired there too");
    record.value = value;

    std::erase_if(record.holds, [&](const Hold& hold) { return hold.process == e.process; });
    for (Hold& hold : record.holds)
        if (hold.acknowledging == 0 && is_before_request(hold.since)) hold.other_holder = e.process;
    record.holds.push_back({.process = e.process, .since = step_});
    report_late_in_flight(trace, e, requested);
}

/// A delivery proves that the start offset had not passed its record before the request.
void QueueChecks::report_late_in_flight(Trace& trace, const Event& delivery, Step requested) {
    std::erase_if(queues_[delivery.partition].late, [&](const LateAcknowledgement& late) {
        const bool in_flight = late.confirmed < requested && late.event.offset >= delivery.offset;
        if (in_flight) trace.found(Anomaly::double_holder, late.event, late.detail);
        return in_flight;
    });
}

/// A lock may expire unnoticed, so only confirmed acknowledgements count.
void QueueChecks::acknowledge(Trace& trace, const Event& e, QueuedRecord& record) {
    const auto hold = std::ranges::find(record.holds, e.process, &Hold::process);
    if (hold == record.holds.end()) return;
    const bool completes = e.op != Op::release;
    if (e.phase == Phase::invoke) {
        if (completes) ++record.completion_attempts;
        hold->acknowledging = step_;
        record.may_be_accepted |= e.op == Op::accept;
        return;
    }
    const int64_t other_holder = hold->other_holder;
    record.holds.erase(hold);
    record.holds.shrink_to_fit();
    if (e.phase != Phase::ok) return;
    const std::string& name = trace.processes[e.process].name;
    const auto add_late = [&](std::string detail) {
        const bool may_be_completed = record.completion_attempts > (completes ? 1 : 0);
        queues_[e.partition].late.push_back({e, step_, may_be_completed, std::move(detail)});
    };
    if (other_holder >= 0)
        add_late(trace.processes[static_cast<size_t>(other_holder)].name + " acquired it while " +
                 name + " held it");
    else if (completes && record.completed != 0)
        add_late(name + " completed it after another member had");
    if (completes) record.completed = step_;
    else if (++record.releases == delivery_limit_) record.exhausted = step_;
}

/// The start offset passes only records that were completed, dead-lettered or deleted.
void QueueChecks::judge_late(Trace& trace, const Queue& queue) {
    for (const LateAcknowledgement& late : queue.late) {
        const base::Offset offset = late.event.offset;
        if (late.may_be_completed || queue.records.at(offset).dead_letter ||
            offset < queue.finished_from)
            ++exempt_;
        else trace.found(Anomaly::double_holder, late.event, late.detail);
    }
}

void QueueChecks::judge(Trace& trace) {
    for (const auto& entry : queues_) {
        const uint32_t partition = entry.first;
        const Queue& queue = entry.second;
        judge_late(trace, queue);
        trace.partitions[partition].drained.for_each([&](base::Offset offset, Key key) {
            const auto found = queue.records.find(offset);
            const QueuedRecord never_seen;
            const QueuedRecord& record = found == queue.records.end() ? never_seen : found->second;
            if (record.value != 0 && record.value != key)
                trace.found(Anomaly::vanished_read, partition, offset, key,
                            trace.text_of(record.value) + " was acquired there");
            if (offset >= queue.finished_from && offset < queue.finished_until &&
                !record.may_be_accepted && !record.dead_letter)
                trace.found(Anomaly::queue_loss, partition, offset, key,
                            record.value == 0 ? "no member acquired it" : "");
        });
    }
}

}  // namespace lab
