#include "services/groups/sim/simulation.h"

#include <algorithm>

namespace groups::sim {

using kafka::ErrorCode;

namespace {
constexpr base::InstantMs unrest_until = 150'000;
constexpr base::InstantMs settled_by = 330'000;
}  // namespace

Simulation::Simulation(uint64_t seed, bool trace) : Harness(seed, trace) {
    config_.initial_rebalance_delay_ms =
        world_.chance(50) ? 3'000 : static_cast<int32_t>(world_.below(500));
    config_.max_size = world_.chance(15) ? 2 : config_.max_size;
    config_.retention_ms = world_.chance(50) ? 20'000 : 3'600'000;
    const int partitions = 1 + static_cast<int>(world_.below(6));
    cluster_.set_topic("t", partitions);
    const bool cooperative = world_.chance(40);
    const int clients = 1 + static_cast<int>(world_.below(5));
    for (int i = 0; i < clients; ++i) {
        Client::Traits traits{.index = i, .group = "g"};
        traits.cooperative = cooperative;
        traits.session_timeout_ms = world_.chance(50) ? 10'000 : 6'000;
        traits.rebalance_timeout_ms = world_.chance(50) ? 20'000 : 8'000;
        if (world_.chance(40)) traits.instance_id = "static-" + std::to_string(i);
        traits.join_version =
            static_cast<int16_t>(traits.instance_id ? 5 + world_.below(5) : world_.below(10));
        // All support the same, in their own order: the log keeps only what was chosen, so that
        // after a failover a client without it would be refused, as by Kafka.
        traits.protocols = {"range", "roundrobin"};
        if (world_.chance(30)) std::reverse(traits.protocols.begin(), traits.protocols.end());
        clients_.push_back(std::make_unique<Client>(world_, *this, cluster_, traits, next_offset_));
    }
    // Now and then a second process claims the name of a static member.
    if (clients_[0]->traits().instance_id && world_.chance(40)) {
        auto twin = clients_[0]->traits();
        twin.index = clients;
        clients_.push_back(std::make_unique<Client>(world_, *this, cluster_, twin, next_offset_));
    }
    load();
    for (auto& c : clients_)
        world_.after(world_.below(2'000), [client = c.get()] { client->start(); });
    chaos();
    maintain();
    follow();
}

Simulation::~Simulation() = default;

void Simulation::replayed() {
    generations_.clear();
    joined_.clear();
    if (auto what = differs_from_a_fresh_replay()) broken("after loading: " + *what);
}

void Simulation::resumed() {
    for (const auto& value : {"g", "alone"})
        if (const auto* group = groups_->find_classic(value))
            for (const auto& [id, member] : group->members())
                if (member.session_deadline &&
                    *member.session_deadline != world_.now() + member.session_timeout_ms)
                    broken(id + ": its session does not count from when the coordinator took over");
    drop_outlived();
}

std::optional<std::string> Simulation::differs_from_a_fresh_replay() const {
    Groups fresh(config_, cluster_);
    replay(fresh, 0, log_.size());
    if (fresh.offsets().durable() != groups_->offsets().durable()) return "other positions";
    if (fresh.offsets().pending() != groups_->offsets().pending())
        return "other positions of transactions";
    if (fresh.size() != groups_->size()) return "other groups";
    for (const auto& one : fresh.list({})) {
        const auto* group = groups_->find_classic(one.group_id);
        const auto* as_read = fresh.find_classic(one.group_id);
        if (group == nullptr || group->describe() != as_read->describe() ||
            group->generation() != as_read->generation())
            return one.group_id + ": not as a fresh replay has it";
    }
    return {};
}

// -------------------------------------------------------------------------------------- events

void Simulation::chaos() {
    if (quiet_) return;
    world_.after(100 + world_.below(400), [this] { chaos(); });
    auto& client =
        *clients_[static_cast<size_t>(world_.below(static_cast<int64_t>(clients_.size())))];
    if (!client.up()) {
        if (world_.chance(20)) client.start();
        return;
    }
    if (world_.chance(40)) client.commit();
    if (world_.chance(20)) client.commit_as_zombie();
    if (world_.chance(10)) commit_alone();
    if (world_.chance(30)) commit_in_transaction(client);
    if (world_.chance(crashes_) && groups_) crash(world_.chance(70));
    if (!world_.chance(unrest_)) return;
    switch (world_.below(6)) {
        case 0:
            return client.crash();
        case 1:
            return client.leave();
        case 2:
            return client.rejoin(true);
        case 3:
            return client.rejoin(false);
        case 4:
            return client.pause(world_.below(15'000));
        case 5: {  // a quick restart, as a rolling upgrade does
            client.crash();
            return client.start();
        }
    }
}

/// A consumer that manages its partitions itself, in a group of its own.
void Simulation::commit_alone() {
    kafka::OffsetCommitRequest request;
    request.group_id = world_.chance(80) ? "alone" : "g";
    auto& topic = request.topics.emplace_back();
    topic.name = "t";
    auto& partition = topic.partitions.emplace_back();
    partition.committed_offset = ++next_offset_;
    send(std::move(request), 8, 5'000, [](const Answer::Body*) {});
}

void Simulation::commit_in_transaction(const Client& client) {
    const base::ProducerId producer{client.traits().index};
    if (!open_transaction(producer)) return;
    const bool as_member = world_.chance(70);
    kafka::TxnOffsetCommitRequest request;
    request.producer_id = producer.value;
    request.group_id = as_member || world_.chance(50) ? client.traits().group : "alone";
    if (as_member) {
        request.member_id = client.member_id();
        request.generation_id_or_member_epoch = client.epoch() - (world_.chance(10) ? 1 : 0);
    }
    auto& topic = request.topics.emplace_back();
    topic.name = "t";
    auto& partition = topic.partitions.emplace_back();
    partition.partition_index = static_cast<int32_t>(world_.below(partitions()));
    partition.committed_offset = ++next_offset_;
    send_in_transaction(std::move(request));
}

void Simulation::maintain() {
    world_.after(5'000, [this] { maintain(); });
    if (!quiet_ && world_.chance(10)) make_topic_anew();
    if (!groups_) return;
    expire();
    drop_outlived();
    if (quiet_ || !world_.chance(5)) return;
    const auto id = ++last_request_;
    const std::string group = world_.chance(50) ? "alone" : "g";
    calls_.emplace(id, Call{[](const Answer::Body*) {}, group, "", -1, {}});
    const auto* before = groups_->find_classic(group);
    const bool empty = before != nullptr && before->state() == classic::Group::State::empty;
    auto effects = groups_->delete_group(world_.clocks(), group, id);
    if (!effects.writes.empty() && !empty) broken("a group with members was deleted");
    carry_out(std::move(effects));
}

std::optional<std::string> Simulation::run() {
    while (!broken_ && world_.step(unrest_until)) {
        ++totals_.events;
        check();
    }
    quiet_ = true;
    world_.trace("quiet");
    end_transactions();
    // A cooperative member that was to ask for the second step may have been fenced before it did.
    for (auto& c : clients_) world_.after(60'000, [client = c.get()] { client->rejoin(true); });
    if (!groups_ && !broken_) load();
    const auto twins = clients_[0]->traits().instance_id;
    for (size_t i = 0; i < clients_.size(); ++i)
        // Of two that claim one name, one must end; and a full group takes no more.
        if (i > 0 && twins && clients_[i]->traits().instance_id == twins) clients_[i]->crash();
        else if (static_cast<int32_t>(i) >= config_.max_size) clients_[i]->crash();
        else if (!clients_[i]->up()) clients_[i]->start();
    while (!broken_ && world_.step(settled_by)) {
        ++totals_.events;
        check();
    }
    if (!broken_) check_settled();
    totals_.records = ghost_.records();
    return broken_;
}

}  // namespace groups::sim
