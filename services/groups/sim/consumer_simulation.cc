// The set-up of a run, and its faults.
#include "services/groups/sim/consumer_simulation.h"

#include <algorithm>

namespace groups::sim {

ConsumerSimulation::ConsumerSimulation(uint64_t seed, bool trace) : MembershipHarness(seed, trace) {
    configure();

    common_subscription_ = {.topics = {"a1"}};
    if (world_.chance(50)) common_subscription_.topics = {"a1", "a2", "b1"};
    const int slots = 1 + static_cast<int>(world_.below(5));
    const int64_t static_percent = world_.chance(50) ? 50 : 0;
    for (int i = 0; i < slots; ++i)
        add_slot(i, world_.chance(static_percent) ? std::optional("static-" + std::to_string(i))
                                                  : std::nullopt);
    // A second application is configured with the same instance id.
    if (const auto instance_id = slots_[0].classic->traits().instance_id;
        instance_id && world_.chance(30))
        add_slot(slots, instance_id);
    load();
    for (auto& slot : slots_) world_.after(world_.below(3'000), [this, &slot] { restart(slot); });
    chaos();
    maintain();
    follow();
}

void ConsumerSimulation::configure() {
    config_.initial_rebalance_delay_ms = static_cast<int32_t>(world_.below(1'000));

    auto& settings = cluster_.change_consumer_settings();
    settings.membership = membership_;
    if (world_.chance(30)) std::swap(settings.assignors[0], settings.assignors[1]);
    settings.may_upgrade = world_.chance(85);
    settings.may_downgrade = world_.chance(70);
    classic_percent_ = world_.chance(35) ? 0 : 20 + world_.below(60);
    varied_subscriptions_ = world_.chance(60);
}

void ConsumerSimulation::add_slot(int index, const std::optional<std::string>& instance_id) {
    const Client::Traits classic{
        .index = index,
        .group = group_id,
        .instance_id = instance_id,
        .join_version = static_cast<int16_t>(instance_id || world_.chance(80) ? 9 : 3),
        .cooperative = index == 0 ? world_.chance(50) : slots_[0].classic->traits().cooperative,
        .protocols = {"range"},
        .session_timeout_ms = world_.chance(50) ? 15'000 : 6'000,
        .rebalance_timeout_ms = 8'000};
    Member::Traits member{.index = index,
                          .group = group_id,
                          .instance_id = instance_id,
                          .version = static_cast<int16_t>(world_.chance(85) ? 1 : 0),
                          .rebalance_timeout_ms = world_.chance(50) ? 12'000 : 3'000};
    member.always_reports_owned = world_.chance(20);
    if (world_.chance(30)) member.assignor = settings().assignors.front();
    slots_.push_back({std::make_unique<Client>(world_, *this, cluster_, classic, next_offset_),
                      std::make_unique<Member>(world_, *this, member)});
}

Subscription ConsumerSimulation::draw_subscription() {
    if (!varied_subscriptions_ || world_.chance(30)) return common_subscription_;
    if (world_.chance(60)) return {draw_topics()};
    static const std::vector<std::string> prefixes{"a", "b", "a1", "unmatched"};
    return {world_.chance(70) ? std::vector<std::string>() : draw_topics(),
            world_.one_of(prefixes)};
}

void ConsumerSimulation::restart(Slot& slot) {
    if (slot.consumer().up() || slot.retired) return;
    if (!quiet_) slot.uses_classic = world_.chance(classic_percent_);
    slot.consumer().subscribe(draw_subscription());
    slot.consumer().start();
}

void ConsumerSimulation::chaos() {
    if (quiet_) return;
    world_.after(100 + world_.below(300), [this] { chaos(); });
    auto& slot = world_.one_of(slots_);
    if (world_.chance(crashes_) && groups_) crash(world_.chance(70));
    if (world_.chance(2)) {
        change_topic();
        // The leader of a classic group rejoins when it sees the change.
        if (!is_consumer_group_)
            for (const auto& each : slots_) each.classic->refresh();
    }
    if (!slot.consumer().up()) {
        if (world_.chance(30)) restart(slot);
        return;
    }
    if (world_.chance(50)) commit(slot);
    if (world_.chance(2 * unrest_)) disturb(slot);
}

void ConsumerSimulation::disturb(Slot& slot) {
    auto& consumer = slot.consumer();
    switch (world_.below(8)) {
        case 0:
            return consumer.crash();
        case 1:
            return consumer.leave();
        case 2:
            return consumer.pause(world_.below(15'000));
        case 3:
            return consumer.hang();
        case 4:
            consumer.crash();
            return restart(slot);
        case 5:  // a rolling restart
            consumer.leave();
            return world_.after(world_.below(500), [this, &slot] { restart(slot); });
        default:
            return consumer.subscribe(draw_subscription());
    }
}

/// Commits one of the consumer's partitions, or replays a commit that was once valid.
void ConsumerSimulation::commit(const Slot& slot) {
    const auto& consumer = slot.consumer();
    const auto owned = consumer.owned();
    if (!owned.empty() && consumer.epoch() > 0) {
        const auto& partition = world_.one_of(owned);
        if (const auto topic = cluster_.topic(partition.topic))
            positions_.push_back({consumer.member_id(), consumer.epoch(), std::string(topic->name),
                                  partition.index});
    }
    if (positions_.empty()) return;
    const auto age =
        world_.chance(50) ? 0 : world_.below(std::min<int64_t>(std::ssize(positions_), 20));
    auto position = positions_.rbegin()[age];
    if (world_.chance(3)) ++position.epoch;
    if (world_.chance(3)) position = {"", -1, position.topic, position.partition};
    const auto fill = [&](auto request) {
        request.group_id = group_id;
        request.member_id = position.member_id;
        request.generation_id_or_member_epoch = position.epoch;
        auto& topic = request.topics.emplace_back();
        topic.name = position.topic;
        auto& partition = topic.partitions.emplace_back();
        partition.partition_index = position.partition;
        partition.committed_offset = ++next_offset_;
        return request;
    };
    const base::ProducerId producer{slot.classic->traits().index};
    if (world_.chance(75))
        send(fill(kafka::OffsetCommitRequest{}), world_.chance(95) ? 9 : 8, 5'000,
             [](const Answer::Body*) {});
    else if (open_transaction(producer))
        send_in_transaction(fill(kafka::TxnOffsetCommitRequest{.producer_id = producer.value}));
}

void ConsumerSimulation::maintain() {
    if (quiet_) return;
    world_.after(1'000 + world_.below(3'000), [this] { maintain(); });
    disturb_log();
    if (!groups_) return;
    if (world_.chance(30)) carry_out(groups_->expire(world_.clocks()));
    if (world_.chance(30))
        serve_now({[](const Answer::Body*) {}, group_id}, [this](RequestId id) {
            return groups_->delete_group(world_.clocks(), group_id, id);
        });
}

/// Stops the applications that the group can't take, and keeps the others running.
void ConsumerSimulation::calm_down() {
    end_faults();
    const bool all_classic = world_.chance(classic_percent_);
    std::set<std::string> instances;
    for (auto& slot : slots_) {
        const auto& traits = slot.classic->traits();
        slot.retired = traits.index >= settings().membership.max_size ||
                       (traits.instance_id && !instances.insert(*traits.instance_id).second);
        const bool uses_classic = settings().may_upgrade ? slot.uses_classic : all_classic;
        if (slot.retired || uses_classic != slot.uses_classic) slot.consumer().crash();
        slot.uses_classic = uses_classic;
    }
    supervise();
    for (const auto& slot : slots_) refresh_if_misreported(slot.consumer());
    // The classic protocol leaves a partition without an owner if a cooperative member is fenced
    // between its two joins.
    world_.after(settled_ms / 2, [this] {
        if (groups_->find_classic(group_id) == nullptr) return;
        for (const auto& slot : slots_) slot.classic->rejoin(true);
    });
}

void ConsumerSimulation::supervise() {
    world_.after(1'000, [this] { supervise(); });
    for (auto& slot : slots_) restart(slot);
}

std::optional<std::string> ConsumerSimulation::run() {
    run_until(faults_until);
    if (!broken_) calm_down();
    run_until(faults_until + settled_ms);
    if (!broken_) check_settled();
    return broken_;
}

}  // namespace groups::sim
