#include "cli/lab/load/sender.h"

#include "cli/lab/checker/payload.h"
#include "cli/lab/checker/trace.h"
#include "cli/lab/load/native.h"
#include "cli/lab/load/python.h"
#include "cli/lab/load/rd_sender.h"
#include "common/base/endian.h"

namespace lab::load {
namespace {

/// Occasionally an imitation spans journal blocks, at whose boundaries frames begin.
size_t value_bytes(const Options& options, uint64_t counter) {
    constexpr uint64_t period = 251;  // odd, so that every kind of imitation occurs
    constexpr size_t long_bytes = 9000;
    return options.imitations && counter % period == 0 ? long_bytes : options.payload_bytes;
}

}  // namespace

std::unique_ptr<Sender> make_sender(Shared& shared, uint32_t process, Counts& counts,
                                    uint64_t& counter) {
    if (shared.options.python) return python_sender(shared, process, counts, counter);
    if (shared.options.native) return native_sender(shared, process, counts, counter);
    return std::make_unique<RdSender>(shared, process, counts, counter);
}

void Sender::send(uint32_t partition, std::optional<KeyChange> change) {
    auto* const ticket = new Ticket{counter_++, partition, change, monotonic_ns()};
    record_event(Phase::invoke, *ticket, -1, 0);
    shared_.tallies[partition].count_sent(ticket->sent_ns);
    ++counts_.sent;
    ++pending_;
    const Partition& to = shared_.partitions[partition];
    base::Bytes value;  // an empty value deletes the key
    if (!change || !change->deletes)
        value = encode_payload({.run = shared_.options.run,
                                .value = {process_, ticket->counter},
                                .partition = to.number,
                                .topic = to.topic,
                                .imitates = shared_.options.imitations},
                               value_bytes(shared_.options, ticket->counter));
    base::Bytes key;
    if (change) {
        key.resize(sizeof(uint32_t));
        base::store_be<uint32_t>(key.data(), change->key);
    }
    produce(ticket, to, std::move(key), std::move(value));
}

void Sender::finish_send(Ticket* ticket, Phase phase, int64_t offset, int code) {
    record_event(phase, *ticket, offset, code);
    const int64_t now_ns = monotonic_ns();
    const int64_t waited_ns = shared_.tallies[ticket->partition].count_response(phase, now_ns);
    if (waited_ns >= least_gap_ns) shared_.pauses.add(waited_ns);
    if (phase == Phase::ok && shared_.options.program)
        shared_.options.program->acknowledge(ticket->counter, offset);
    if (phase == Phase::ok) shared_.latencies.add(now_ns - ticket->sent_ns);
    delete ticket;
    --pending_;
    if (phase == Phase::ok) ++counts_.acknowledged;
    else ++(phase == Phase::fail ? counts_.refused : counts_.in_doubt);
}

void Sender::record_event(Phase phase, const Ticket& ticket, int64_t offset, int code) {
    const KeyChange change = ticket.change.value_or(KeyChange{});
    shared_.history.add({.op = Op::send,
                         .phase = phase,
                         .flags = change.deletes ? flag::deletes : uint8_t{0},
                         .code = static_cast<int16_t>(code),
                         .process = process_,
                         .partition = ticket.partition,
                         .offset = offset,
                         .value = {process_, ticket.counter},
                         .hash = change.key});
}

bool Pace::is_ahead() {
    constexpr double max_lag = 100;
    const std::chrono::duration<double> since = std::chrono::steady_clock::now() - began_;
    const double due = since.count() * per_second_;
    if (due - sent_ > max_lag) sent_ = due - max_lag;
    return sent_ > due;
}

}  // namespace lab::load
