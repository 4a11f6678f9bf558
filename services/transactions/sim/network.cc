// The network between clients, partitions and the coordinator.
#include <utility>

#include "services/transactions/sim/simulation.h"

namespace transactions::sim {

using kafka::ErrorCode;

namespace {
constexpr int64_t request_timeout = 2'000;
constexpr int64_t max_lateness = 20'000;
}  // namespace

void Simulation::transport(LateDetection detection, Reply reply, const Serve& serve) {
    struct Once {
        Reply reply;
        bool done = false;
        void operator()(const Response* response) {
            if (!std::exchange(done, true)) reply(response);
        }
    };
    auto once = std::make_shared<Once>(Once{std::move(reply)});
    world_.after(request_timeout, [once] { (*once)(nullptr); });
    const Reply back = [this, once](const Response* response) {
        if (lost()) return;
        world_.after(delay(), [once, copy = *response] { (*once)(&copy); });
    };
    const bool repeated = detection == LateDetection::by_epoch;
    for (int copies = lost() ? 0 : repeated && lost() ? 2 : 1; copies > 0; --copies) {
        const bool late = detection != LateDetection::none && !quiet_ && world_.chance(late_);
        world_.after(late ? world_.below(max_lateness) : delay(), [serve, back] { serve(back); });
    }
}

void Simulation::at_coordinator(const Reply& reply,
                                const std::function<Effects(RequestId)>& serve) {
    if (!ids_) {
        const Response refusal{0, ErrorCode::not_coordinator, {}};
        return reply(&refusal);
    }
    const auto id = ++last_request_;
    calls_.emplace(id, [reply](const Response& response) { reply(&response); });
    carry_out(serve(id));
}

void Simulation::submit(InitProducerId request, int16_t client_version, Reply reply) {
    const auto detection = late_detection_of(client_version);
    transport(detection, std::move(reply), [this, request](const Reply& back) {
        const Reply noted = [this, back, id = request.transactional_id](const Response* response) {
            if (response->error == ErrorCode::none) ghost_.initialized(id, response->producer);
            back(response);
        };
        at_coordinator(noted, [this, &request](RequestId id) {
            return ids_->initialize(world_.clocks(), request, id);
        });
    });
}

void Simulation::submit(AddPartitions request, Reply reply) {
    const auto detection = late_detection_of(request.client_version);
    transport(detection, std::move(reply), [this, request](const Reply& back) {
        at_coordinator(back, [this, &request](RequestId id) {
            return ids_->add(world_.clocks(), request, id);
        });
    });
}

void Simulation::submit(EndTransaction request, Reply reply) {
    const auto detection = late_detection_of(request.client_version);
    transport(detection, std::move(reply), [this, request](const Reply& back) {
        at_coordinator(back, [this, &request](RequestId id) {
            return ids_->end(world_.clocks(), request, id);
        });
    });
}

void Simulation::submit(Produce record, Reply reply) {
    const auto detection = late_detection_of(record.client_version);
    transport(detection, std::move(reply), [this, record](const Reply& back) {
        lead(record, back, world_.now() + request_timeout);
    });
}

/// Handles a record as the partition's leader would.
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
    const Reply on_response = [this, record, reply, until, guard](const Response* response) {
        if (response == nullptr) return;
        if (response->error == ErrorCode::none) return append(record, guard, reply);
        if (response->error != ErrorCode::concurrent_transactions || world_.now() >= until)
            return reply(response);
        world_.after(20, [this, record, reply, until] { lead(record, reply, until); });
    };
    if (record.client_version >= 2) return submit(request, on_response);
    transport(LateDetection::none, on_response, [this, request](const Reply& back) {
        Response response{0, ErrorCode::not_coordinator, {}};
        if (ids_) response.error = ids_->verify(request).front();
        back(&response);
    });
}

void Simulation::append(const Produce& record, uint64_t guard, const Reply& reply) {
    auto& partition = partitions_[static_cast<size_t>(record.partition)];
    const bool repeated = partition.has(record.value);
    const Response response{0, partition.append(record, guard), {}};
    if (response.error == ErrorCode::none && !repeated) check(ghost_.appended(record));
    reply(&response);
}

/// Each partition reports exactly one outcome: the leader's result, or a failure to get one.
void Simulation::send(const Markers& markers) {
    for (const auto& partition : markers.partitions) {
        const auto report = [this, id = markers.id, partition](ErrorCode error) {
            // A later coordinator also receives the results for its predecessor.
            if (ids_) carry_out(ids_->marked(world_.clocks(), id, partition, error));
        };
        world_.after(delay(), [this, markers, partition, report] {
            const auto index = static_cast<size_t>(partition.index);
            if (leaderless_until_[index] > world_.now())
                return report(world_.chance(50) ? ErrorCode::leader_not_available
                                                : ErrorCode::unknown_topic_or_partition);
            if (lost()) {
                // Like a request, it may still arrive, but only if its epoch can identify it as
                // late.
                if (markers.client_version >= 2 && world_.chance(50))
                    world_.after(world_.below(max_lateness),
                                 [this, markers, partition] { mark(markers, partition); });
                return report(ErrorCode::network_exception);
            }
            const auto result = mark(markers, partition);
            const auto error = lost() ? ErrorCode::network_exception : result;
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
