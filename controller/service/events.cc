#include "controller/service/events.h"

#include "common/base/broker_list.h"
#include "common/config/shared_options.h"
#include "common/config/unenforced_limits.h"
#include "common/metadata/broker_flags.h"
#include "common/metadata/lost_replicas.h"
#include "common/metadata/partition_state.h"
#include "controller/decisions/broker_ids.h"
#include "controller/decisions/shared_defaults.h"
#include "controller/service/link_events.h"
#include "spdlog/fmt/fmt.h"

namespace controller {

namespace {

using metadata::Partition;
using metadata::Topic;

std::string name(base::BrokerId id) {
    return id == metadata::kNoBroker ? "none" : std::to_string(id.value);
}

std::string after_colon(const std::string& cause) { return cause.empty() ? "" : ": " + cause; }

void add_broker_events(const metadata::Broker* old, const metadata::Broker* now,
                       const std::string& cause, Events& out) {
    const int32_t id = (now ? now : old)->id.value;
    if (!now) {
        out.push_back({Event::info, fmt::format("broker {} unregistered", id)});
        return;
    }
    if (!old || old->epoch != now->epoch) {
        out.push_back(
            {Event::info, fmt::format("broker {} registered with epoch {}", id, now->epoch)});
        return;
    }
    if (now->in_controlled_shutdown && !old->in_controlled_shutdown)
        out.push_back({Event::info, fmt::format("broker {} started controlled shutdown", id)});
    if (now->fenced && !old->fenced)
        out.push_back({old->in_controlled_shutdown ? Event::info : Event::warning,
                       fmt::format("broker {} fenced{}", id, after_colon(cause))});
    if (!now->fenced && old->fenced)
        out.push_back({Event::info, fmt::format("broker {} unfenced{}", id, after_colon(cause))});
}

void add_drains(const metadata::Delta& delta, const metadata::Image& after, Events& out) {
    for (const auto id : delta.broker_configs()) {
        const bool drained = metadata::drained(after, id);
        if (drained != metadata::drained(*delta.base(), id))
            out.push_back({Event::info, fmt::format("broker {} {}", id.value,
                                                    drained ? "drained" : "no longer drained")});
    }
}

std::string_view placement_state(const metadata::Image& image, base::BrokerId id) {
    if (metadata::leaving(image, id)) return "is leaving";
    return metadata::cordoned(image, id) ? "is cordoned" : "takes replicas again";
}

void add_flag_changes(const metadata::Delta& delta, const metadata::Image& after, Events& out) {
    auto changed = delta.broker_configs();
    changed.insert(delta.brokers().begin(), delta.brokers().end());
    for (const auto id : changed) {
        if (after.broker(id) == nullptr) continue;
        const auto state = placement_state(after, id);
        if (state != placement_state(*delta.base(), id))
            out.push_back({Event::info, fmt::format("broker {} {}", id.value, state)});
        if (metadata::stop_approved(after, id) && !metadata::stop_approved(*delta.base(), id))
            out.push_back({Event::info, fmt::format("broker {} is approved to stop", id.value)});
    }
}

void add_shared_default_events(const metadata::Image& before, const metadata::Image& after,
                               const std::string& cause, Events& out) {
    if (after.shared_configs() == nullptr || &before.safeguards() == &after.safeguards()) return;
    const auto logged = config_warnings(before);
    for (auto& warning : config_warnings(after))
        if (!contains(logged, warning)) out.push_back({Event::warning, std::move(warning)});
    if (before.shared_configs() == nullptr) return;
    for (const auto& option : config::shared_options()) {
        const auto old = option.value_of(before.shared_configs()->files, after);
        const auto now = option.value_of(after.shared_configs()->files, after);
        if (old != now)
            out.push_back({Event::info, fmt::format("the cluster's {} changed from {} to {}{}",
                                                    option.name, old, now, after_colon(cause))});
    }
}

void add_unenforced_limits(const std::string& label, const config::Configs& before,
                           const config::Configs& after, Events& out) {
    for (const auto& [option, value] : after) {
        if (const auto old = before.find(option); old != before.end() && old->second == value)
            continue;
        if (const auto why = config::why_unenforced_at_run_time(option, value))
            out.push_back(
                {Event::warning, fmt::format("{}: {} is not enforced: {}", label, option, *why)});
    }
}

void add_unenforced_limits(const metadata::Delta& delta, const metadata::Image& after,
                           Events& out) {
    const metadata::Image& before = *delta.base();
    for (const auto id : delta.broker_configs())
        add_unenforced_limits(id == metadata::kNoBroker ? "all brokers" : "broker " + name(id),
                              before.broker_configs(id), after.broker_configs(id), out);
    for (const auto& [id, change] : delta.topics())
        if (const auto topic = after.topic(id); topic && (change.created || change.configs))
            add_unenforced_limits("topic " + topic->name, before.topic_configs(topic->name),
                                  after.topic_configs(topic->name), out);
}

void add_lost_sole_replicas(const metadata::Delta& delta, const metadata::Image& after,
                            Events& out) {
    for (const auto& [topic, p] : metadata::lost_sole_replicas(delta, after))
        out.push_back({Event::warning,
                       fmt::format("[{}-{} epoch {}] the only replica is on broker {}, "
                                   "which has a new disk: records on the old disk are lost",
                                   topic->name, p->index, p->leader_epoch, p->replicas[0].value)});
}

std::optional<Event> election_event(const Partition& old, const Partition& now,
                                    const std::string& label, const std::string& cause) {
    if (now.leader == old.leader) return std::nullopt;
    if (now.leader == metadata::kNoBroker)
        return Event{Event::warning,
                     fmt::format("{} partition offline, no eligible leader in service, start one "
                                 "of brokers {}{}",
                                 label, base::broker_list(metadata::awaited_replicas(now)),
                                 after_colon(cause))};
    if (metadata::is_unclean_election(old, now))
        return Event{Event::warning,
                     fmt::format("{} unclean leader election: elected leader {} (was {}), "
                                 "acknowledged records may be lost{}",
                                 label, now.leader.value, name(old.leader), after_colon(cause))};
    if (now.last_recovery != old.last_recovery)
        return Event{Event::info,
                     fmt::format("{} elected leader {} by its log, which has every acknowledged "
                                 "record{}",
                                 label, now.leader.value, after_colon(cause))};
    return Event{Event::info,
                 fmt::format("{} elected leader {} (was {}), ISR {}{}", label, now.leader.value,
                             name(old.leader), base::broker_list(now.isr), after_colon(cause))};
}

/// A warning if the last running replica has reported and there is still no safe election.
std::optional<Event> stalled_election_event(const metadata::Image& image, const Topic& topic,
                                            const Partition& old, const Partition& now,
                                            const std::string& label) {
    const bool reports_pending = std::ranges::any_of(now.replicas, [&](base::BrokerId id) {
        const auto* broker = image.broker(id);
        const bool is_running = image.active(id) || (broker != nullptr && broker->starting);
        return is_running && now.log_report(id) == nullptr && !now.is_offline(id);
    });
    const bool has_new_report = now.log_reports.size() > old.log_reports.size() ||
                                now.offline_replicas.size() > old.offline_replicas.size();
    if (now.log_reports.empty() || !has_new_report || reports_pending) return std::nullopt;
    const auto awaited = metadata::awaited_replicas(now);
    const auto reason = awaited.empty()
                            ? "those that were last in sync have lost their disks"
                            : fmt::format("waiting for brokers {}", base::broker_list(awaited));
    return Event{Event::warning,
                 fmt::format("{} the running replicas may lack acknowledged records: {}. To go on "
                             "with the longest log: moldau partition elect {} --unclean",
                             label, reason, topic.name)};
}

void add_offline_replicas(const Partition& old, const Partition& now, const std::string& label,
                          Events& out) {
    for (const auto id : without(now.offline_replicas, old.offline_replicas))
        out.push_back({Event::warning,
                       fmt::format("{} replica on broker {} is offline, that broker's log has the "
                                   "cause",
                                   label, id.value)});
    for (const auto id : without(old.offline_replicas, now.offline_replicas))
        if (contains(now.replicas, id))
            out.push_back({Event::info, fmt::format("{} replica on broker {} is online again",
                                                    label, id.value)});
}

std::optional<Event> reassignment_event(const Partition& old, const Partition& now,
                                        const std::string& label, const std::string& cause) {
    const bool started = now.is_reassigning() && (now.adding_replicas != old.adding_replicas ||
                                                  now.removing_replicas != old.removing_replicas);
    if (started && now.move != metadata::MoveReason::none)
        return Event{
            Event::info,
            fmt::format("{} balancer moves replica from broker {} to {}: {}", label,
                        base::broker_list(without(now.removing_replicas, old.removing_replicas)),
                        base::broker_list(without(now.adding_replicas, old.adding_replicas)),
                        metadata::describe(now.move))};
    if (old.move != metadata::MoveReason::none && !now.is_reassigning() &&
        without(old.adding_replicas, now.replicas) == old.adding_replicas)
        return Event{Event::info,
                     fmt::format("{} balancer's move cancelled{}", label, after_colon(cause))};
    if (started)
        return Event{Event::info,
                     fmt::format("{} reassignment started, adding replicas [{}], removing [{}]",
                                 label, base::broker_list(now.adding_replicas),
                                 base::broker_list(now.removing_replicas))};
    if (old.is_reassigning() && !now.is_reassigning())
        return Event{Event::info, fmt::format("{} reassignment ended, replicas {}", label,
                                              base::broker_list(now.replicas))};
    return std::nullopt;
}

void add_partition_events(const metadata::Image& image, const Topic& old, const Topic& now,
                          const metadata::Delta::TopicChange& c, const std::string& cause,
                          Events& out) {
    if (now.partitions.size() > old.partitions.size())
        out.push_back({Event::info, fmt::format("[{}] partitions increased from {} to {}", now.name,
                                                old.partitions.size(), now.partitions.size())});
    for (const auto index : c.partitions) {
        const Partition* before = old.partition(index);
        const Partition* p = now.partition(index);
        if (!before || !p) continue;
        const auto label = fmt::format("[{}-{} epoch {}]", now.name, index, p->leader_epoch);
        if (auto event = reassignment_event(*before, *p, label, cause))
            out.push_back(*std::move(event));
        add_offline_replicas(*before, *p, label, out);
        if (auto event = election_event(*before, *p, label, cause))
            out.push_back(*std::move(event));
        if (auto event = stalled_election_event(image, now, *before, *p, label))
            out.push_back(*std::move(event));
    }
}

}  // namespace

Events events_of(const metadata::Delta& delta, const metadata::Image& after,
                 const std::string& cause) {
    Events out;
    for (const auto id : delta.brokers())
        add_broker_events(delta.base()->broker(id), after.broker(id), cause, out);
    add_drains(delta, after, out);
    add_flag_changes(delta, after, out);
    // Each election's line has the full cause, as an operator may search for that line alone.
    const std::string reason = out.empty() ? cause : out.back().text;
    const std::string suffix = after_colon(cause);
    for (const auto& [id, change] : delta.topics()) {
        const auto now = after.topic(id);
        const auto old = delta.base()->topic(id);
        if (old && now) add_partition_events(after, *old, *now, change, reason, out);
        else if (now)
            out.push_back(
                {Event::info, fmt::format("[{}] topic {} with {} partitions, ID {}{}", now->name,
                                          delta.base()->deleted_topic(id) ? "undeleted" : "created",
                                          now->partitions.size(), id.to_string(), suffix)});
    }
    for (const auto& [id, topic] : delta.removed_topics())
        out.push_back({Event::info, fmt::format("[{}] topic deleted, ID {}{}", topic->name,
                                                id.to_string(), suffix)});
    for (const auto& [id, topic] : delta.erased_topics())
        out.push_back({Event::info, fmt::format("[{}] deleted topic erased, ID {}{}", topic->name,
                                                id.to_string(), suffix)});
    add_lost_sole_replicas(delta, after, out);
    add_shared_default_events(*delta.base(), after, cause, out);
    add_unenforced_limits(delta, after, out);
    add_link_events(delta, after, cause, out);
    return out;
}

Events events_of(const raft::Configuration& before, const raft::Configuration& after) {
    Events out;
    const auto add_event = [&](std::string text) { out.push_back({Event::info, std::move(text)}); };
    for (const auto& [member, address] : before.members())
        if (!after.has_id(member.id))
            add_event(fmt::format("node {} removed from the {}", member.id,
                                  before.has_voter(member) ? "voters" : "learners"));
    for (const auto& [member, address] : after.members()) {
        const auto old = before.find_id(member.id);
        if (!old) add_event(fmt::format("node {} added as learner at {}", member.id, address));
        else if (*old != member)
            add_event(
                fmt::format("node {} replaced after a disk change, added as learner", member.id));
        else if (after.has_voter(member) && !before.has_voter(member))
            add_event(fmt::format("node {} promoted to voter", member.id));
        else if (before.address(member) != address)
            add_event(fmt::format("node {} moved to {}", member.id, address));
    }
    return out;
}

}  // namespace controller
