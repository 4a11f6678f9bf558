#include "services/transactions/sim/simulation.h"

#include <algorithm>
#include <utility>

namespace transactions::sim {

using kafka::ErrorCode;

namespace {
constexpr base::InstantMs faults_until = 60'000;
/// After this long, no earlier request is still in flight.
constexpr int64_t drain_time = 21'000;
constexpr base::InstantMs last_begin = 100'000;
constexpr base::InstantMs settled_by = 140'000;
}  // namespace

Simulation::Simulation(uint64_t seed, bool trace) : world_(seed, trace) {
    // Swarm testing: each run has its own mix of faults.
    loss_ = world_.chance(30) ? 0 : world_.below(8);
    max_delay_ = 5 + world_.below(world_.chance(20) ? 500 : 50);
    late_ = world_.chance(50) ? world_.below(10) : 0;
    slow_disk_ = 1 + world_.below(world_.chance(30) ? 500 : 20);
    failing_disk_ = world_.chance(40) ? world_.below(25) : 0;
    crashes_ = world_.chance(60) ? world_.below(8) : 0;
    client_faults_ = 1 + world_.below(15);
    clocks_ = world_.chance(30) ? 5 : 0;
    if (world_.chance(30)) config_.expiration_ms = 3'000;
    const auto partitions = static_cast<size_t>(1 + world_.below(4));
    partitions_.resize(partitions);
    leaderless_until_.resize(partitions);
    const auto ids = 1 + world_.below(3);
    for (int64_t i = 0; i < ids; ++i) {
        Client::Traits traits{.transactional_id = "id-" + std::to_string(i),
                              .partitions = static_cast<int32_t>(partitions)};
        traits.timeout_ms = world_.chance(50) ? 5'000 : 15'000;
        if (world_.chance(40)) {
            // Near the end of its epochs.
            const Producer producer{++last_producer_,
                                    static_cast<int16_t>(last_client_epoch - world_.below(6))};
            add_to_log(to_record(traits.transactional_id,
                                 {.producer = producer,
                                  .timeout_ms = traits.timeout_ms,
                                  .last_update = world_.clocks().wall},
                                 2));
        }
        // Each id has two processes. One may take over while the other is still alive.
        for (int twin = 0; twin < 2; ++twin) {
            traits.index = static_cast<int>(clients_.size());
            traits.client_version = world_.chance(60) ? 2 : 0;
            clients_.push_back(std::make_unique<Client>(world_, *this, traits));
        }
    }
    load();
    for (size_t i = 0; i < clients_.size(); i += 2)
        world_.after(world_.below(1'000), [client = clients_[i].get()] { client->start(); });
    chaos();
    maintain();
    follow();
}

Simulation::~Simulation() = default;

void Simulation::acknowledged(uint64_t transaction, bool commit) {
    totals_.commits += commit ? 1 : 0;
    check(ghost_.acknowledged(transaction, commit));
}

// --------------------------------------------------------------------------------- coordinator

void Simulation::carry_out(Effects effects) {
    for (auto& write : effects.writes) append(std::move(write));
    for (const auto& markers : effects.markers) {
        check(ghost_.sent(markers));
        send(markers);
    }
    for (; effects.new_producer_ids > 0; --effects.new_producer_ids)
        world_.after(delay(), [this, started_in = epoch_] {
            if (started_in != epoch_ || !ids_) return;
            if (lost())
                return carry_out(ids_->new_producer_id(
                    world_.clocks(), kafka::Error{ErrorCode::request_timed_out, ""}));
            carry_out(ids_->new_producer_id(world_.clocks(), ++last_producer_));
        });
    for (const auto& response : effects.responses) {
        auto call = calls_.extract(response.to);
        if (call.empty()) check("two answers to one request");
        else call.mapped()(response);
    }
    wake();
}

void Simulation::append(Write write) {
    if (!quiet_ && world_.chance(failing_disk_)) {
        // A definite failure: it may be reported late, but the record never reaches the log.
        world_.after(
            world_.below(2) * world_.below(slow_disk_), [this, id = write.id, started_in = epoch_] {
                if (started_in != epoch_ || !ids_) return;
                carry_out(ids_->persisted(world_.clocks(), id, ErrorCode::not_enough_replicas));
            });
        return;
    }
    tail_.push_back(std::move(write));
    world_.after(1 + world_.below(quiet_ ? 5 : slow_disk_),
                 [this, started_in = epoch_] { commit_tail(started_in); });
}

/// Advances the high watermark past some or all of the appended records.
void Simulation::commit_tail(uint64_t started_in) {
    if (started_in != static_cast<uint64_t>(epoch_) || !ids_ || tail_.empty()) return;
    for (auto left = 1 + world_.below(static_cast<int64_t>(tail_.size())); left > 0; --left) {
        const auto write = std::move(tail_.front());
        tail_.pop_front();
        add_to_log(write.record);
        carry_out(ids_->persisted(world_.clocks(), write.id, ErrorCode::none));
    }
    if (!tail_.empty())
        world_.after(1 + world_.below(quiet_ ? 5 : slow_disk_),
                     [this, started_in] { commit_tail(started_in); });
}

void Simulation::add_to_log(const Record& record) {
    check(ghost_.committed(record));
    log_.push_back(record);
}

void Simulation::wake() {
    if (!ids_) return;
    const auto at = ids_->alarm();
    if (at == Transactions::never || at >= woken_at_) return;
    woken_at_ = at;
    world_.after(std::max<int64_t>(at - world_.now(), 0), [this, at, started_in = epoch_] {
        if (started_in != epoch_ || !ids_ || woken_at_ != at) return;
        woken_at_ = Transactions::never;
        carry_out(ids_->tick(world_.clocks()));
    });
}

/// Leadership moves. A prefix of the uncommitted records survives, and the rest is lost.
void Simulation::end_coordinator(bool loses_tail) {
    world_.trace("coordinator %d ends, %zu records not committed", epoch_, tail_.size());
    ++totals_.failovers;
    if (world_.chance(50)) carry_out(ids_->stop(world_.clocks(), ErrorCode::not_coordinator));
    ids_.reset();
    calls_.clear();
    woken_at_ = Transactions::never;
    if (loses_tail)
        tail_.resize(static_cast<size_t>(world_.below(static_cast<int64_t>(tail_.size()) + 1)));
    world_.after(world_.chance(50) ? 0 : world_.below(3'000), [this] { load(); });
}

void Simulation::load() {
    if (ids_) return;
    for (const auto& write : std::exchange(tail_, {})) add_to_log(write.record);
    ids_ = replica_ && world_.chance(70) ? std::move(replica_) : nullptr;
    const size_t from = ids_ ? replica_next_ : 0;
    if (!ids_) ids_ = std::make_unique<Transactions>(config_);
    replay(*ids_, from);
    replica_ = std::make_unique<Transactions>(config_);
    replica_next_ = 0;
    if (ids_->size() != ghost_.ids().size()) check("other ids than the log has");
    for (const auto& [id, value] : ghost_.ids())
        if (ids_->find(id) == nullptr || *ids_->find(id) != value)
            check(id + " is not as the log has it");
    world_.trace("coordinator %d begins", epoch_ + 1);
    carry_out(ids_->loaded(world_.clocks(), ++epoch_));
}

void Simulation::replay(Transactions& ids, size_t from) const {
    for (size_t i = from; i < log_.size(); ++i) {
        const auto& [key, value] = log_[i];
        auto record = parse(key, value ? std::optional<base::View>(*value) : std::nullopt);
        if (record.ok()) ids.replay(*std::move(record));
    }
}

void Simulation::follow() {
    world_.after(50 + world_.below(2'000), [this] { follow(); });
    if (!replica_) return;
    replay(*replica_, replica_next_);
    replica_next_ = log_.size();
}

// -------------------------------------------------------------------------------------- events

void Simulation::chaos() {
    if (quiet_) return;
    world_.after(50 + world_.below(300), [this] { chaos(); });
    if (ids_ && world_.chance(crashes_)) end_coordinator(world_.chance(70));
    if (world_.chance(clocks_)) world_.set_wall_clock(world_.below(1'200'000) - 600'000);
    auto& client =
        *clients_[static_cast<size_t>(world_.below(static_cast<int64_t>(clients_.size())))];
    if (!client.up()) {
        if (world_.chance(30)) client.start();
        return;
    }
    if (!world_.chance(client_faults_)) return;
    switch (world_.below(4)) {
        case 0:
            return client.crash();
        case 1:
            return client.pause(world_.below(10'000));
        case 2: {
            const auto partition = world_.below(static_cast<int64_t>(partitions_.size()));
            leaderless_until_[static_cast<size_t>(partition)] = world_.now() + world_.below(3'000);
            return;
        }
        case 3: {  // another client aborts the open transaction
            const auto& transactional_id = client.traits().transactional_id;
            const auto* current = ids_ ? ids_->find(transactional_id) : nullptr;
            if (current == nullptr || current->state != State::ongoing) return;
            const InitProducerId request{transactional_id, current->timeout_ms, current->producer};
            const auto fence = [&](RequestId id) {
                return ids_->initialize(world_.clocks(), request, id);
            };
            return at_coordinator([](const Response*) {}, fence);
        }
    }
}

void Simulation::maintain() {
    world_.after(1'000, [this] { maintain(); });
    if (ids_) carry_out(ids_->expire(world_.clocks()));
}

/// Restarts at most one client per id, as two would keep fencing each other. A transaction left
/// open on an id without a client must time out.
void Simulation::restart_clients() {
    for (auto& client : clients_) client->crash();
    for (size_t i = 0; i < clients_.size(); i += 2)
        if (i == 0 || world_.chance(50))
            world_.after(drain_time, [client = clients_[i].get()] { client->start(); });
}

std::optional<std::string> Simulation::run() {
    const auto until = [this](base::InstantMs time) {
        while (!violation_ && world_.step(time)) ++totals_.events;
    };
    until(faults_until);
    quiet_ = true;
    world_.trace("quiet");
    if (!ids_) load();
    restart_clients();
    std::vector<uint64_t> commits;
    for (const auto& client : clients_) commits.push_back(client->commits());
    const auto all_commits = totals_.commits;
    until(last_begin);
    for (size_t i = 0; i < clients_.size(); ++i)
        if (clients_[i]->up() && clients_[i]->commits() == commits[i])
            check("client " + std::to_string(i) + " can't commit");
    if (totals_.commits == all_commits) check("nobody can commit");
    for (auto& client : clients_) client->retire();
    until(settled_by);
    if (!violation_) check_settled();
    totals_.records = ghost_.records();
    totals_.transactions = ghost_.transactions();
    return violation_;
}

void Simulation::check_settled() {
    for (const auto& [id, value] : ghost_.ids())
        if (value.state == State::ongoing || is_prepared(value.state))
            check(id + " still has a transaction in state " +
                  std::to_string(static_cast<int>(value.state)));
    for (const auto& partition : partitions_)
        for (const auto transaction : partition.open())
            check("transaction " + std::to_string(transaction) + " has records without a marker");
}

}  // namespace transactions::sim
