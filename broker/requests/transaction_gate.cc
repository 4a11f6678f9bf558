#include "broker/requests/transaction_gate.h"

#include <algorithm>

#include "common/base/backoff.h"
#include "replication/partitions.h"

namespace broker {

using kafka::ErrorCode;
using std::chrono::milliseconds;

namespace {

/// Limits one attempt, because a hung coordinator may have been replaced in the meantime.
constexpr milliseconds kVerifyAttemptTimeout{3000};
// Kafka's add.partitions.to.txn.retry.backoff.ms and .max.ms.
constexpr base::Backoff verify_backoff{.initial_ms = 20, .max_ms = 100};

/// Whether a retry may succeed: the coordinator is moving, loading or busy, or does not know the
/// topic yet.
bool is_retriable_for_verification(ErrorCode error) {
    switch (error) {
        case ErrorCode::concurrent_transactions:
        case ErrorCode::network_exception:
        case ErrorCode::coordinator_load_in_progress:
        case ErrorCode::coordinator_not_available:
        case ErrorCode::not_coordinator:
        case ErrorCode::unknown_topic_or_partition:
            return true;
        default:
            return false;
    }
}

}  // namespace

ErrorCode error_for_client(ErrorCode error, bool knows_abortable) {
    if (is_retriable_for_verification(error)) return ErrorCode::not_enough_replicas;
    if (error == ErrorCode::producer_fenced) return ErrorCode::invalid_producer_epoch;
    if (error == ErrorCode::transaction_abortable && !knows_abortable)
        return ErrorCode::invalid_txn_state;
    return error;
}

struct TransactionGate::Verification {
    struct Waiting {
        Callback done;
        bool knows_abortable = false;
    };

    const VerificationRequest request;  // of the first waiting batch
    io::Shard& shard;
    const base::InstantMs deadline = shard.now() + request.timeout.count();
    std::vector<Waiting> waiting = {};  // in arrival order
    int retries = 0;
    std::unique_ptr<io::Timer> timer = nullptr;
    bool finished = false;  // a late result is ignored

    milliseconds time_left() const {
        return milliseconds(std::max<base::InstantMs>(deadline - shard.now(), 0));
    }
    void end(ErrorCode error) {
        finished = true;
        timer.reset();
        for (auto& waiter : std::exchange(waiting, {}))
            waiter.done(error_for_client(error, waiter.knows_abortable));
    }
};

TransactionGate::TransactionGate(io::Shards& shards, Outside& outside)
    : shards_(shards), outside_(outside), shard_states_(shards.count()) {}

TransactionGate::~TransactionGate() = default;

TransactionGate::Key TransactionGate::key(const VerificationRequest& request) {
    return {request.partition, base::ProducerId{request.producer.id}};
}

size_t TransactionGate::shard_of(const base::TopicPartition& partition) const {
    return replication::Partitions::shard_of(partition, shard_states_.size());
}

void TransactionGate::verify(VerificationRequest request, Callback done) {
    const size_t shard = shard_of(request.partition);
    auto& state = shard_states_[shard];
    if (state.stopped) return done(ErrorCode::not_leader_or_follower);
    if (outside_.is_transaction_open(request.partition, request.producer))
        return done(ErrorCode::none);
    const bool needs_coordinator =
        request.client_version >= 2 || outside_.is_verification_enabled(request.partition);
    if (!needs_coordinator) return done(ErrorCode::none);

    const auto found = state.pending.find(key(request));
    if (found != state.pending.end()) {
        const auto existing = found->second;
        const auto epoch = existing->request.producer.epoch;
        if (request.producer.epoch < epoch) return done(ErrorCode::invalid_producer_epoch);
        if (request.producer.epoch == epoch) {
            existing->waiting.push_back({std::move(done), request.knows_abortable});
            return;
        }
        reject(existing, ErrorCode::invalid_producer_epoch);
    }
    if (state.pending.size() >= max_pending) return done(ErrorCode::not_enough_replicas);
    const auto verification = std::make_shared<Verification>(std::move(request), shards_.at(shard));
    verification->waiting.push_back({std::move(done), verification->request.knows_abortable});
    state.pending[key(verification->request)] = verification;
    send_attempt(verification);
}

void TransactionGate::send_attempt(const VerificationPtr& verification) {
    outside_.call_coordinator(
        verification->shard, verification->request,
        std::clamp(verification->time_left(), milliseconds(verify_backoff.max_ms),
                   kVerifyAttemptTimeout),
        [this, verification](const CoordinatorResult& result) { on_result(verification, result); });
}

void TransactionGate::on_result(const VerificationPtr& verification,
                                const CoordinatorResult& result) {
    if (verification->finished) return;
    const milliseconds delay(verify_backoff.delay_ms(verification->retries));
    if (is_retriable_for_verification(result.error) && delay < verification->time_left()) {
        verification->timer = verification->shard.after(delay, [this, verification] {
            const auto fired = std::move(verification->timer);
            ++verification->retries;
            send_attempt(verification);
        });
        return;
    }
    if (result.error != ErrorCode::none) return reject(verification, result.error);
    remove(verification);
    if (verification->request.client_version < 2)
        add_fence(shard_states_[verification->shard.index()], verification->request,
                  result.last_earlier_marker);
    verification->end(ErrorCode::none);
}

void TransactionGate::reject(const VerificationPtr& verification, ErrorCode error) {
    remove(verification);
    verification->end(error);
}

void TransactionGate::remove(const VerificationPtr& verification) {
    auto& pending = shard_states_[verification->shard.index()].pending;
    const auto found = pending.find(key(verification->request));
    if (found != pending.end() && found->second == verification) pending.erase(found);
}

void TransactionGate::add_fence(ShardState& state, const VerificationRequest& request,
                                const MarkerNumber& last) {
    if (state.fences.size() >= state.prune_threshold) {
        absl::erase_if(state.fences, [this](const auto& row) {
            const auto& [partition, producer] = row.first;
            return !outside_.is_transaction_open(partition,
                                                 {producer.value, row.second.producer_epoch});
        });
        state.prune_threshold = std::max<size_t>(1000, 2 * state.fences.size());
    }
    state.fences[key(request)] = {request.producer.epoch, last};
}

void TransactionGate::on_marker(const base::TopicPartition& partition,
                                const kafka::TransactionMarker& marker,
                                int16_t transaction_version) {
    auto& state = shard_states_[shard_of(partition)];
    const Key key{partition, marker.producer};
    const auto found = state.pending.find(key);
    if (found == state.pending.end()) return;
    const auto verification = found->second;
    const auto epoch = verification->request.producer.epoch;
    // With KIP-890 a marker has a higher epoch than its records, and the next transaction uses the
    // marker's epoch. A duplicate marker must not affect that transaction.
    const bool is_ended =
        transaction_version >= 2 ? marker.producer_epoch > epoch : marker.producer_epoch >= epoch;
    if (is_ended) reject(verification, ErrorCode::invalid_txn_state);
}

bool TransactionGate::is_late(const base::TopicPartition& partition, base::ProducerId producer,
                              const MarkerNumber& number) const {
    const auto& fences = shard_states_[shard_of(partition)].fences;
    const auto found = fences.find(Key{partition, producer});
    return found != fences.end() && number <= found->second.last;
}

void TransactionGate::stop() {
    for (size_t s = 0; s < shard_states_.size(); ++s)
        shards_.at(s).post([&state = shard_states_[s]] {
            state.stopped = true;
            for (const auto& [key, verification] : std::exchange(state.pending, {}))
                verification->end(ErrorCode::not_leader_or_follower);
        });
}

}  // namespace broker
