#include "services/transactions/sim/client.h"

#include <utility>

namespace transactions::sim {

using kafka::ErrorCode;

Cluster::Reply Client::expect(void (Client::*on)(const Response*)) {
    return [this, on, step = ++step_](const Response* response) {
        const auto act = [this, on, step, has = response != nullptr,
                          copy = response == nullptr ? Response() : *response] {
            if (step != step_) return;
            (this->*on)(has ? &copy : nullptr);
        };
        if (paused_until_ <= world_.now()) return act();
        world_.after(paused_until_ - world_.now(), act);
    };
}

void Client::later(int64_t delay, void (Client::*run)()) {
    world_.after(delay, [this, run, step = ++step_] {
        if (step == step_) (this->*run)();
    });
}

bool Client::should_retry(const Response* response) {
    if (response == nullptr) return true;
    switch (response->error) {
        case ErrorCode::concurrent_transactions:
        case ErrorCode::coordinator_load_in_progress:
        case ErrorCode::coordinator_not_available:
        case ErrorCode::not_coordinator:
        case ErrorCode::not_leader_or_follower:
            return true;
        default:
            return false;
    }
}

void Client::start() {
    up_ = true;
    producer_ = {};
    initialize();
}

void Client::crash() {
    ++step_;
    up_ = false;
}

void Client::give_up(ErrorCode reason) {
    world_.trace("client %d gives up: %d", traits_.index, static_cast<int>(reason));
    crash();
}

void Client::initialize() {
    cluster_.submit(InitProducerId{.transactional_id = traits_.transactional_id,
                                   .timeout_ms = traits_.timeout_ms,
                                   .expected = producer_},
                    traits_.client_version, expect(&Client::initialized));
}

void Client::initialized(const Response* response) {
    if (should_retry(response)) return later(20 + world_.below(80), &Client::initialize);
    if (response->error != ErrorCode::none) return give_up(response->error);
    producer_ = response->producer;
    world_.trace("client %d of %s is producer %lld:%d", traits_.index,
                 traits_.transactional_id.c_str(), static_cast<long long>(producer_.id),
                 producer_.epoch);
    begin();
}

void Client::begin() {
    if (retired_) return;
    transaction_ = cluster_.new_transaction();
    value_ = cluster_.new_value();
    added_.clear();
    remaining_.clear();
    record_in_doubt_ = false;
    for (auto writes = world_.below(4) + (world_.chance(90) ? 1 : 0); writes > 0; --writes)
        remaining_.push_back(static_cast<int32_t>(world_.below(traits_.partitions)));
    advance();
}

void Client::advance() {
    // An old client does not end a transaction that has no partitions.
    if (remaining_.empty() && added_.empty() && traits_.client_version < 2)
        return later(world_.below(200), &Client::begin);
    if (remaining_.empty()) return end(world_.chance(75));
    if (traits_.client_version >= 2 || added_.contains(remaining_.back())) return produce();
    cluster_.submit(AddPartitions{.transactional_id = traits_.transactional_id,
                                  .producer = producer_,
                                  .partitions = {{"t", remaining_.back()}}},
                    expect(&Client::added));
}

void Client::added(const Response* response) {
    if (should_retry(response)) return later(20, &Client::advance);
    if (response->error != ErrorCode::none) return give_up(response->error);
    added_.insert(remaining_.back());
    produce();
}

void Client::produce() {
    cluster_.submit(Produce{.transactional_id = traits_.transactional_id,
                            .producer = producer_,
                            .partition = remaining_.back(),
                            .transaction = transaction_,
                            .value = value_,
                            .client_version = traits_.client_version},
                    expect(&Client::produced));
}

void Client::produced(const Response* response) {
    record_in_doubt_ |= response == nullptr || response->error != ErrorCode::none;
    if (should_retry(response)) return later(20, &Client::produce);
    if (response->error == ErrorCode::invalid_txn_state ||
        response->error == ErrorCode::transaction_abortable)
        return end(false);
    if (response->error != ErrorCode::none) return give_up(response->error);
    remaining_.pop_back();
    value_ = cluster_.new_value();
    later(world_.chance(80) ? 0 : world_.below(1'500), &Client::advance);
}

void Client::end(bool commit) {
    commit_ = commit;
    cluster_.requested(transaction_, commit);
    cluster_.submit(EndTransaction{.transactional_id = traits_.transactional_id,
                                   .producer = producer_,
                                   .commit = commit,
                                   .client_version = traits_.client_version},
                    expect(&Client::ended));
}

void Client::ended(const Response* response) {
    if (should_retry(response)) {
        // Some applications abort when a commit has timed out.
        if (response == nullptr && world_.chance(10)) commit_ = false;
        return later(20 + world_.below(80), commit_ ? &Client::commit : &Client::abort);
    }
    if (response->error != ErrorCode::none) return give_up(response->error);
    cluster_.acknowledged(transaction_, commit_);
    commits_ += commit_ ? 1 : 0;
    if (traits_.client_version >= 2) producer_ = response->producer;
    if (!record_in_doubt_ && world_.chance(10)) return initialize();
    // Old clients rely on sequence numbers to reject late records. Those are not modelled, so wait.
    const int64_t wait = record_in_doubt_ && traits_.client_version < 2 ? 10'000 : 0;
    later(wait + (world_.chance(70) ? 0 : world_.below(500)), &Client::begin);
}

}  // namespace transactions::sim
