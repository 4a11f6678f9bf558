#include "cli/lab/checker/client_waits.h"

#include <algorithm>

namespace lab {
namespace {

constexpr std::string_view next_records = "records";

void keep_longer_wait(ClientReport& client, const Gap& wait, std::string_view what) {
    if (wait.length_ns <= client.longest_wait.length_ns) return;
    client.longest_wait = wait;
    client.waited_for = what;
}

}  // namespace

void ClientWaits::add(const Trace& trace, const Event& e) {
    switch (e.op) {
        case Op::send:
            return on_send(trace, e);
        case Op::poll:
        case Op::acquire:
            return on_record(trace, e);
        case Op::poll_error:
            ++by_process_[e.process].errors;
            return;
        case Op::failed_over:
            return on_failover(e);
        case Op::commit:
        case Op::commit_values:
            return on_request(e, e.op, "a commit");
        case Op::fetch_committed:
            return on_request(e, e.op, "committed offsets");
        case Op::list_end:
        case Op::list_stable_end:
            return on_request(e, e.op, "an end offset");
        case Op::accept:
        case Op::release:
        case Op::reject:
            return on_request(e, Op::accept, "an acknowledgement");
        case Op::change_topic:
            return on_request(e, e.op, "a topic change");
        default:
            return;
    }
}

void ClientWaits::on_send(const Trace& trace, const Event& e) {
    if (e.phase == Phase::invoke) {
        sent_ns_[key_of(e.value)] = e.time_ns;
        return;
    }
    const auto sent = sent_ns_.extract(key_of(e.value));
    if (sent.empty()) return;  // take_send() rejects the history
    on_result(e, requests_[{e.process, e.op}], sent.mapped(), "an acknowledgement");
    // An abort fails a transaction's pending sends, and any other failure fails its commit. Its
    // records are not readable when they are acknowledged.
    if (trace.processes[e.process].transactional) return;
    if (e.phase != Phase::ok) ++by_process_[e.process].errors;
    else if (!trace.partitions[e.partition].compacted) on_acknowledged(e);
}

void ClientWaits::on_request(const Event& e, Op op, std::string_view what) {
    Requests& requests = requests_[{e.process, op}];
    if (e.phase == Phase::invoke) {
        requests.invoked_ns = e.time_ns;
        requests.has_failed = false;
        return;
    }
    on_result(e, requests, requests.invoked_ns, what);
    if (e.phase != Phase::ok && !std::exchange(requests.has_failed, true))
        ++by_process_[e.process].errors;
}

void ClientWaits::on_result(const Event& e, Requests& requests, int64_t invoked_ns,
                            std::string_view what) {
    by_process_.try_emplace(e.process);
    if (invoked_ns >= requests.first_success_ns) add_wait(e.process, invoked_ns, e.time_ns, what);
    if (e.phase == Phase::ok)
        requests.first_success_ns = std::min(requests.first_success_ns, e.time_ns);
}

void ClientWaits::on_acknowledged(const Event& e) {
    PartitionReaders& partition = readers_[e.partition];
    partition.acknowledged = std::max(partition.acknowledged, e.offset);
    partition.acknowledged_ns = e.time_ns;
    for (Reading& reading : partition.readings)
        if (reading.waiting_since_ns < 0 && reading.newest < e.offset)
            reading.waiting_since_ns = e.time_ns;
}

void ClientWaits::on_record(const Trace& trace, const Event& e) {
    by_process_.try_emplace(e.process);
    PartitionReaders& partition = readers_[e.partition];
    const uint32_t group = trace.processes[e.process].group;
    auto reading = std::ranges::find_if(partition.readings, [&](const Reading& one) {
        return group == 0 ? one.process == e.process : trace.processes[one.process].group == group;
    });
    if (reading == partition.readings.end()) reading = partition.readings.emplace(reading);
    else if (e.offset <= reading->newest) return;  // delivered again
    if (reading->waiting_since_ns >= 0)
        add_wait(e.process, reading->waiting_since_ns, e.time_ns, next_records);
    *reading = {e.process, e.offset, e.offset < partition.acknowledged ? e.time_ns : -1};
}

void ClientWaits::on_failover(const Event& e) {
    PartitionReaders& partition = readers_[e.partition];
    partition.acknowledged = std::min(partition.acknowledged, e.offset - 1);
    for (Reading& reading : partition.readings)
        reading.newest = std::min(reading.newest, e.offset - 1);
}

void ClientWaits::add_wait(uint32_t process, int64_t from_ns, int64_t until_ns,
                           std::string_view what) {
    keep_longer_wait(by_process_[process], {from_ns, until_ns - from_ns}, what);
}

std::vector<ClientReport> ClientWaits::finish(const Trace& trace) {
    // A group's members stop without reading everything, so the time after the load doesn't count.
    for (const auto& [number, partition] : readers_)
        for (const Reading& reading : partition.readings)
            if (reading.waiting_since_ns >= 0)
                add_wait(reading.process, reading.waiting_since_ns, partition.acknowledged_ns,
                         next_records);
    std::vector<ClientReport> out;
    for (const auto& [process, seen] : by_process_) {
        const std::string& name = trace.processes[process].name;
        const std::string kind = name.substr(0, name.rfind('-'));
        auto all = std::ranges::find(out, kind, &ClientReport::kind);
        if (all == out.end()) all = out.insert(all, {.kind = kind});
        keep_longer_wait(*all, seen.longest_wait, seen.waited_for);
        all->errors += seen.errors;
    }
    return out;
}

}  // namespace lab
