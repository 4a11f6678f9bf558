#include "controller/balancer/planner.h"

#include <algorithm>

#include "common/base/contains.h"
#include "common/metadata/features.h"
#include "common/metadata/partition_state.h"
#include "controller/balancer/goals.h"
#include "controller/balancer/status.h"

namespace balancer {

namespace {

using kafka::BalanceStatus;

bool has_timed_out(base::InstantMs duration_ms, const Settings& settings) {
    return settings.failure_timeout_ms >= 0 && duration_ms >= settings.failure_timeout_ms;
}

std::string seconds_text(base::InstantMs ms) { return std::to_string(ms / 1000 + 1) + " s"; }

/// The partitions whose brokers are all up, but whose replicas are not all in sync.
struct Lagging {
    std::string under_replicated;  // the name of one
    std::string under_min_isr;
};

Lagging find_lagging(const controller::State& state, const Model& model) {
    const metadata::PartitionStates states(state.image, state.static_configs);
    Lagging out;
    for (const Partition& p : model.partitions) {
        if (p.all_in_sync ||
            !std::ranges::all_of(p.replicas, [&](BrokerIndex b) { return model.brokers[b].up; }))
            continue;
        const auto& topic = *model.topics[p.topic].row;
        const auto health = states.of(topic, *p.row);
        const auto name = [&] { return topic.name + "-" + std::to_string(p.row->index); };
        if (health.under_replicated && out.under_replicated.empty()) out.under_replicated = name();
        // One without a leader may never recover, and moves of others don't delay it.
        if (health.under_min_isr && !health.offline && out.under_min_isr.empty())
            out.under_min_isr = name();
    }
    return out;
}

/// By broker, whether it is out of more ISRs than it is in. A slow broker stays in those that can't
/// do without it. Replicas that are new or offline, or have no leader to follow, don't count.
std::vector<bool> mostly_out_of_sync(const Model& model) {
    std::vector<int64_t> balance(model.brokers.size());
    for (const Partition& p : model.partitions) {
        if (p.replicas.size() == 1 || p.leader == no_leader) continue;
        for (const BrokerIndex b : p.replicas) {
            const base::BrokerId id = model.brokers[b].id;
            if (p.all_in_sync || base::contains(p.row->isr, id)) ++balance[b];
            else if (!base::contains(p.row->adding_replicas, id) && !p.row->is_offline(id))
                --balance[b];
        }
    }
    std::vector<bool> out;
    out.reserve(balance.size());
    for (const int64_t n : balance) out.push_back(n < 0);
    return out;
}

std::vector<base::TopicPartition> with_new_leader(const metadata::Image& before,
                                                  const metadata::Image& after) {
    std::vector<base::TopicPartition> out;
    for (const auto& [name, topic] : after.topics()) {
        const auto old = before.topic(topic->id);
        // Images share what has not changed.
        if (!old || old == topic) continue;
        for (size_t i = 0; i < std::min(old->partitions.size(), topic->partitions.size()); ++i) {
            const auto& p = topic->partitions[i];
            if (p != old->partitions[i] && p->leader_epoch != old->partitions[i]->leader_epoch)
                out.push_back({topic->id, p->index});
        }
    }
    return out;
}

/// Why the cluster is not calm enough to even out its load; empty if it is.
std::string broker_disturbance(const metadata::Image& image, const Model& model,
                               const Settings& settings) {
    const metadata::Broker* first = nullptr;
    for (const Broker& b : model.brokers) {
        const auto name = "broker " + std::to_string(b.id.value);
        if (!b.up && !b.dead && !b.leaving && !b.replicas.empty()) {
            if (!b.registered) return name + " was unregistered; its replicas are replaced shortly";
            if (settings.failure_timeout_ms < 0) return name + " is down";
            return name + " is down; its replicas are replaced in " +
                   seconds_text(settings.failure_timeout_ms - b.down_ms);
        }
        if (!b.up) continue;
        if (b.drained && !b.cordoned) return name + " is drained";
        if (b.lagging && !b.cordoned) return name + " is out of sync for most of its partitions";
        if (first == nullptr) first = image.broker(b.id);
        if (first->features != image.broker(b.id)->features)
            return "the brokers run different versions";
    }
    return {};
}

std::vector<base::BrokerId> departed_brokers(const Plan& plan, const Model& model,
                                             const Settings& settings) {
    std::vector<base::BrokerId> out;
    for (const auto& row : plan.status.brokers) {
        const Broker& b = model.brokers[model.index_of(base::BrokerId{row.id})];
        if (b.registered && b.leaving && row.replicas == 0 && !plan.image->broker(b.id)->starting &&
            !b.up && b.down_ms >= settings.settle_ms)
            out.push_back(b.id);
    }
    return out;
}

bool has_stand_in(const Partition& p) {
    return p.leader != p.replicas.front() && p.leader != no_leader;
}

/// Why a cluster in which nothing is left to move may still be uneven; empty if there is no reason.
std::string uneven_note(const Model& model, const Settings& settings) {
    if (const auto stand_ins = std::ranges::count_if(model.partitions, has_stand_in); stand_ins > 0)
        return std::to_string(stand_ins) +
               " partitions are not led by their preferred replica yet; see moldau partition elect";
    for (const Broker& b : model.brokers)
        if (b.is_target() && b.disk &&
            b.final_usage() > settings.max_disk_usage - spare_room_margin)
            return "the disk of broker " + std::to_string(b.id.value) +
                   " is too full for more replicas";
    const auto kept = std::ranges::count_if(
        model.partitions, [](const Partition& p) { return !p.movable && p.kept; });
    if (kept == 0) return {};
    return std::to_string(kept) +
           " partitions stay where they are, as they have one replica or were placed by an "
           "operator; balancer.mode=all releases a topic";
}

void set_state(BalanceStatus& status, const Schedule& schedule, const std::string& why_waiting) {
    const auto set = [&](std::string_view state, std::string detail) {
        status.state = state;
        status.detail = std::move(detail);
    };
    if (!schedule.settings().enabled)
        return set(BalanceStatus::off, "balancer.enable is false; moldau balance resume sets it");
    if (schedule.is_copying() || !schedule.starting.empty()) return set(BalanceStatus::moving, "");
    if (status.stall_count > 0) return set(BalanceStatus::stalled, "");
    if (!why_waiting.empty()) return set(BalanceStatus::waiting, why_waiting);
    if (status.planned_count > 0 || !status.moves.empty())
        return set(BalanceStatus::waiting, "earlier reassignments are not complete yet");
    set(BalanceStatus::balanced, schedule.note);
}

}  // namespace

Loads Planner::without_stale(Loads loads, base::InstantMs now) {
    constexpr base::InstantMs max_age_ms = 60'000;
    std::erase_if(
        loads, [&](const auto& load) { return reports_.observe(load.second, now) > max_age_ms; });
    reports_.end_round();
    return loads;
}

void Planner::observe_brokers(const metadata::Image& image, Model& model, const Settings& settings,
                              base::InstantMs now) {
    std::erase_if(failed_at_, [&](const auto& failed) {
        return now - failed.second > settings.load_window_ms();
    });
    std::vector<BrokerState> states;
    const std::vector<bool> out_of_sync = mostly_out_of_sync(model);
    for (Broker& b : model.brokers) {
        b.lagging = b.up && out_of_sync[model.index_of(b.id)] &&
                    out_of_sync_.observe(b.id, now) >= settings.settle_ms;
        if (b.registered)
            states.emplace_back(b.id, image.broker(b.id)->epoch, b.up && !b.lagging, b.cordoned,
                                b.drained);
        b.suspect = failed_at_.contains(b.id);
        if (b.up) continue;
        b.down_ms = down_.observe({b.id, b.registered}, now);
        b.dead =
            b.registered ? has_timed_out(b.down_ms, settings) : b.down_ms >= settings.settle_ms;
    }
    down_.end_round();
    out_of_sync_.end_round();
    if (states == brokers_) return;
    brokers_ = std::move(states);
    brokers_changed_at_ = moved_at_ = now;
}

void Planner::observe_leaders(const metadata::ImagePtr& image, const Settings& settings,
                              base::InstantMs now) {
    if (previous_image_ && previous_image_ != image)
        for (const auto& id : with_new_leader(*previous_image_, *image))
            leader_changed_at_[id] = planned_at_;
    std::erase_if(leader_changed_at_, [&](const auto& changed) {
        return now - changed.second >= settings.leader_rest_ms();
    });
    previous_image_ = image;
    planned_at_ = now;
}

void Planner::repair(Schedule& schedule, base::InstantMs now) {
    const Model& model = schedule.model();
    plan_repairs(schedule, [&](const Partition& p, BrokerIndex b) {
        const base::BrokerId id = model.brokers[b].id;
        return !p.row->offline_replicas.empty() && p.row->is_offline(id) && model.brokers[b].up &&
               has_timed_out(offline_.observe({model.id_of(p), id}, now), schedule.settings());
    });
    offline_.end_round();
}

std::string Planner::even_out_load(Schedule& schedule, const std::string& disturbance,
                                   base::InstantMs now) {
    const bool copying = schedule.is_copying();
    const Settings& settings = schedule.settings();
    if (!disturbance.empty()) return disturbance;
    // More brokers may be about to join, or more topics to be deleted.
    const auto settled_ms = now - std::max(brokers_changed_at_, uneven_since_.value_or(now));
    if (settled_ms < settings.settle_ms) schedule.hold();
    // Their clients may still be looking for the new leader.
    for (Partition& p : schedule.model().partitions)
        p.busy = p.busy || (!leader_changed_at_.empty() &&
                            leader_changed_at_.contains(schedule.model().id_of(p)));

    plan_racks(schedule);
    plan_replica_counts(schedule);
    // Moving replicas changes which brokers can lead.
    if (copying || schedule.size() > 0) schedule.hold();
    plan_leader_counts(schedule);
    if (!copying && schedule.size() == 0 && now - moved_at_ >= settings.load_window_ms() &&
        std::ranges::none_of(schedule.model().partitions, has_stand_in))
        plan_load_swaps(schedule);

    if (schedule.size() == 0 && !copying) {
        uneven_since_.reset();
        return {};
    }
    if (!uneven_since_) uneven_since_ = now;
    if (settled_ms >= settings.settle_ms) return {};
    return "the cluster has just changed; moves begin in " +
           seconds_text(settings.settle_ms - settled_ms);
}

Plan Planner::plan(metadata::ImagePtr image, const Loads& reports, base::InstantMs now) {
    const Loads loads = without_stale(reports, now);
    Plan out{.image = std::move(image)};
    const controller::State state{*out.image, static_configs_, self_};
    const Settings settings(state);
    Model model(state.image, loads);
    observe_brokers(state.image, model, settings, now);
    observe_leaders(out.image, settings, now);
    out.status = describe_cluster(state.image, model, loads);
    out.cancellations = obsolete_moves(model, settings);
    for (const Cancellation& c : out.cancellations) failed_at_[c.failed_target] = now;
    if (settings.enabled) out.departed = departed_brokers(out, model, settings);

    const Lagging lagging = find_lagging(state, model);
    std::string disturbance = broker_disturbance(state.image, model, settings);
    if (disturbance.empty() && !lagging.under_min_isr.empty())
        disturbance = lagging.under_min_isr + " has too few in-sync replicas";
    // Followers that fall behind may be doing so because of the moves.
    Schedule schedule(
        model, settings,
        lagging.under_replicated.empty() ? settings.max_moves : (settings.max_moves + 1) / 2);
    schedule.note = uneven_note(model, settings);
    repair(schedule, now);
    if (schedule.size() > 0) schedule.hold();
    plan_disk_relief(schedule);
    std::string why_waiting = even_out_load(schedule, disturbance, now);
    if (why_waiting.empty() && !lagging.under_replicated.empty())
        why_waiting = lagging.under_replicated + " has a replica that is offline or not in sync";

    describe_schedule(state.image, schedule, out.status);
    set_state(out.status, schedule, why_waiting);
    if (schedule.is_copying() || !schedule.starting.empty()) moved_at_ = now;
    // The model still had the moves that are cancelled.
    if (out.cancellations.empty()) out.starting = std::move(schedule.starting);
    return out;
}

}  // namespace balancer
