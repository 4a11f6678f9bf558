// Between clients, partitions and the coordinator.
#include <utility>

#include "transactions/sim/simulation.h"

namespace transactions::sim {

using kafka::ErrorCode;

namespace {
constexpr int64_t request_timeout = 2'000;
constexpr int64_t latest = 20'000;
}  // namespace

void Simulation::transport(Told told, Reply reply, Serve serve) {
    struct Once {
        Reply reply;
        bool done = false;
        void operator()(const Answer* answer) {
            if (!std::exchange(done, true)) reply(answer);
        }
    };
    auto once = std::make_shared<Once>(Once{std::move(reply)});
    world_.after(request_timeout, [once] { (*once)(nullptr); });
    const Reply back = [this, once](const Answer* answer) {
        if (lost()) return;
        world_.after(delay(), [once, copy = *answer] { (*once)(&copy); });
    };
    const bool repeated = told == Told::by_epoch;
    for (int copies = lost() ? 0 : repeated && lost() ? 2 : 1; copies > 0; --copies) {
        const bool late = told != Told::by_nothing && !quiet_ && world_.chance(late_);
        world_.after(late ? world_.below(latest) : delay(), [serve, back] { serve(back); });
    }
}

void Simulation::at_coordinator(const Reply& reply,
                                const std::function<Effects(RequestId)>& serve) {
    if (!ids_) {
        const Answer refusal{0, ErrorCode::not_coordinator, {}};
        return reply(&refusal);
    }
    const auto id = ++last_request_;
    calls_.emplace(id, [reply](const Answer& answer) { reply(&answer); });
    carry_out(serve(id));
}

void Simulation::ask(InitProducerId request, int16_t client_version, Reply reply) {
    const auto told = told_by(client_version);
    transport(told, std::move(reply), [this, request](const Reply& back) {
        const Reply noted = [this, back, id = request.transactional_id](const Answer* answer) {
            if (answer->error == ErrorCode::none) ghost_.initialized(id, answer->producer);
            back(answer);
        };
        at_coordinator(noted, [this, &request](RequestId id) {
            return ids_->initialize(world_.clocks(), request, id);
        });
    });
}

void Simulation::ask(AddPartitions request, Reply reply) {
    const auto told = told_by(request.client_version);
    transport(told, std::move(reply), [this, request](const Reply& back) {
        at_coordinator(back, [this, &request](RequestId id) {
            return ids_->add(world_.clocks(), request, id);
        });
    });
}

void Simulation::ask(EndTransaction request, Reply reply) {
    const auto told = told_by(request.client_version);
    transport(told, std::move(reply), [this, request](const Reply& back) {
        at_coordinator(back, [this, &request](RequestId id) {
            return ids_->end(world_.clocks(), request, id);
        });
    });
}

void Simulation::ask(Produce record, Reply reply) {
    const auto told = told_by(record.client_version);
    transport(told, std::move(reply), [this, record](const Reply& back) {
        lead(record, back, world_.now() + request_timeout);
    });
}

/// What the leader of a partition does with a record.
void Simulation::lead(const Produce& record, const Reply& reply, base::InstantMs until) {
    const auto index = static_cast<size_t>(record.partition);
    auto& partition = partitions_[index];
    if (leaderless_until_[index] > world_.now()) return;
    if (partition.has(record.value) || partition.has_open(record.producer))
        return append(record, 0, reply);
    const auto guard = partition.new_guard(record.producer);
    const AddPartitions request{.transactional_id = record.transactional_id,
                                .producer = record.producer,
                                .partitions = {{"t", record.partition}},
                                .client_version = record.client_version};
    const Reply answered = [this, record, reply, until, guard](const Answer* answer) {
        if (answer == nullptr) return;
        if (answer->error == ErrorCode::none) return append(record, guard, reply);
        if (answer->error != ErrorCode::concurrent_transactions || world_.now() >= until)
            return reply(answer);
        world_.after(20, [this, record, reply, until] { lead(record, reply, until); });
    };
    if (record.client_version >= 2) return ask(request, answered);
    transport(Told::by_nothing, answered, [this, request](const Reply& back) {
        Answer answer{0, ErrorCode::not_coordinator, {}};
        if (ids_) answer.error = ids_->verify(request).front();
        back(&answer);
    });
}

void Simulation::append(const Produce& record, uint64_t guard, const Reply& reply) {
    auto& partition = partitions_[static_cast<size_t>(record.partition)];
    const bool repeated = partition.has(record.value);
    const Answer answer{0, partition.append(record, guard), {}};
    if (answer.error == ErrorCode::none && !repeated) check(ghost_.appended(record));
    reply(&answer);
}

/// Of each partition comes one outcome: an answer, or that there was none.
void Simulation::send(const Markers& markers) {
    for (const auto& partition : markers.partitions) {
        const auto report = [this, id = markers.id, partition](ErrorCode error) {
            // A later coordinator hears answers to the one before, too.
            if (ids_) carry_out(ids_->marked(world_.clocks(), id, partition, error));
        };
        world_.after(delay(), [this, markers, partition, report] {
            const auto index = static_cast<size_t>(partition.index);
            if (leaderless_until_[index] > world_.now())
                return report(world_.chance(50) ? ErrorCode::leader_not_available
                                                : ErrorCode::unknown_topic_or_partition);
            if (lost()) {
                // As with requests: it may still come, but only where it can be told.
                if (markers.client_version >= 2 && world_.chance(50))
                    world_.after(world_.below(latest),
                                 [this, markers, partition] { mark(markers, partition); });
                return report(ErrorCode::network_exception);
            }
            const auto answer = mark(markers, partition);
            const auto error = lost() ? ErrorCode::network_exception : answer;
            world_.after(delay(), [report, error] { report(error); });
        });
    }
}

ErrorCode Simulation::mark(const Markers& markers, const Partition& partition) {
    const auto marked = partitions_[static_cast<size_t>(partition.index)].mark(markers);
    if (marked.error == ErrorCode::none)
        check(ghost_.marked(markers, partition, marked.transactions));
    return marked.error;
}

}  // namespace transactions::sim
