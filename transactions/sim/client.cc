#include "transactions/sim/client.h"

#include <utility>

namespace transactions::sim {

using kafka::ErrorCode;

Cluster::Reply Client::expect(void (Client::*on)(const Answer*)) {
    return [this, on, step = ++step_](const Answer* answer) {
        const auto act = [this, on, step, has = answer != nullptr,
                          copy = answer == nullptr ? Answer() : *answer] {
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

bool Client::is_to_retry(const Answer* answer) {
    if (answer == nullptr) return true;
    switch (answer->error) {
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

void Client::give_up(ErrorCode why) {
    world_.trace("client %d gives up: %d", traits_.index, static_cast<int>(why));
    crash();
}

void Client::initialize() {
    cluster_.ask(InitProducerId{.transactional_id = traits_.transactional_id,
                                .timeout_ms = traits_.timeout_ms,
                                .expected = producer_},
                 traits_.client_version, expect(&Client::initialized));
}

void Client::initialized(const Answer* answer) {
    if (is_to_retry(answer)) return later(20 + world_.below(80), &Client::initialize);
    if (answer->error != ErrorCode::none) return give_up(answer->error);
    producer_ = answer->producer;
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
    left_.clear();
    unsure_ = false;
    for (auto writes = world_.below(4) + (world_.chance(90) ? 1 : 0); writes > 0; --writes)
        left_.push_back(static_cast<int32_t>(world_.below(traits_.partitions)));
    go_on();
}

void Client::go_on() {
    // An old client knows of a transaction without partitions that there is nothing to end.
    if (left_.empty() && added_.empty() && traits_.client_version < 2)
        return later(world_.below(200), &Client::begin);
    if (left_.empty()) return end(world_.chance(75));
    if (traits_.client_version >= 2 || added_.contains(left_.back())) return produce();
    cluster_.ask(AddPartitions{.transactional_id = traits_.transactional_id,
                               .producer = producer_,
                               .partitions = {{"t", left_.back()}}},
                 expect(&Client::added));
}

void Client::added(const Answer* answer) {
    if (is_to_retry(answer)) return later(20, &Client::go_on);
    if (answer->error != ErrorCode::none) return give_up(answer->error);
    added_.insert(left_.back());
    produce();
}

void Client::produce() {
    cluster_.ask(Produce{.transactional_id = traits_.transactional_id,
                         .producer = producer_,
                         .partition = left_.back(),
                         .transaction = transaction_,
                         .value = value_,
                         .client_version = traits_.client_version},
                 expect(&Client::produced));
}

void Client::produced(const Answer* answer) {
    unsure_ |= answer == nullptr || answer->error != ErrorCode::none;
    if (is_to_retry(answer)) return later(20, &Client::produce);
    if (answer->error == ErrorCode::invalid_txn_state ||
        answer->error == ErrorCode::transaction_abortable)
        return end(false);
    if (answer->error != ErrorCode::none) return give_up(answer->error);
    left_.pop_back();
    value_ = cluster_.new_value();
    later(world_.chance(80) ? 0 : world_.below(1'500), &Client::go_on);
}

void Client::end(bool commit) {
    commit_ = commit;
    cluster_.wanted(transaction_, commit);
    cluster_.ask(EndTransaction{.transactional_id = traits_.transactional_id,
                                .producer = producer_,
                                .commit = commit,
                                .client_version = traits_.client_version},
                 expect(&Client::ended));
}

void Client::ended(const Answer* answer) {
    if (is_to_retry(answer)) {
        // Some applications abort when a commit has timed out.
        if (answer == nullptr && world_.chance(10)) commit_ = false;
        return later(20 + world_.below(80), commit_ ? &Client::commit : &Client::abort);
    }
    if (answer->error != ErrorCode::none) return give_up(answer->error);
    cluster_.told(transaction_, commit_);
    commits_ += commit_ ? 1 : 0;
    if (traits_.client_version >= 2) producer_ = answer->producer;
    if (!unsure_ && world_.chance(10)) return initialize();
    // Old clients have sequence numbers against that, which are not modelled here.
    const int64_t wait = unsure_ && traits_.client_version < 2 ? 10'000 : 0;
    later(wait + (world_.chance(70) ? 0 : world_.below(500)), &Client::begin);
}

}  // namespace transactions::sim
