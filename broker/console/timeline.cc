#include "broker/console/timeline.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "broker/metrics/partition_changes.h"
#include "common/base/broker_list.h"
#include "common/base/contains.h"
#include "common/base/phrases.h"
#include "common/metadata/broker_flags.h"
#include "common/metadata/deleted_topic.h"
#include "common/metadata/features.h"
#include "common/metadata/partition_state.h"
#include "spdlog/fmt/fmt.h"

namespace broker::console {

namespace {

std::string leader_name(int32_t id) { return id < 0 ? "none" : std::to_string(id); }

/// Returns why the leader changed, or an empty string if that is unknown.
std::string leader_change_reason(const metadata::Image& image, const metadata::Partition& before,
                                 const metadata::Partition& after) {
    if (before.leader == metadata::kNoBroker) return "";
    const auto* old = image.broker(before.leader);
    if (old == nullptr || old->fenced) return "out of service";
    if (old->in_controlled_shutdown) return "stops";
    if (metadata::drained(image, before.leader)) return "drained";
    return after.leader == after.replicas.front() ? "preferred" : "";
}

bool is_balancer_move(const metadata::Partition& p) { return p.move != metadata::MoveReason::none; }

bool is_same_move(const metadata::Partition& a, const metadata::Partition& b) {
    return is_balancer_move(a) && is_balancer_move(b) && a.adding_replicas == b.adding_replicas &&
           a.removing_replicas == b.removing_replicas;
}

/// Whether the balancer's move of `p` adds or removes the broker's replica.
bool is_moved(const metadata::Partition& p, base::BrokerId id) {
    return is_balancer_move(p) &&
           (base::contains(p.adding_replicas, id) || base::contains(p.removing_replicas, id));
}

bool has_finished_move(const metadata::Partition& before, const metadata::Partition& after) {
    const auto is_replica = [&](base::BrokerId id) {
        return base::contains(after.replicas, id) && !base::contains(after.adding_replicas, id);
    };
    return std::ranges::all_of(before.adding_replicas, is_replica) &&
           std::ranges::none_of(before.removing_replicas, is_replica);
}

/// Whether the balancer has changed the preferred leader. An operator's change pins the partition.
bool is_reordered(const metadata::Image& image, const metadata::Partition& before,
                  const metadata::Partition& after) {
    return before.replicas != after.replicas && !after.pinned && !before.is_reassigning() &&
           !after.is_reassigning() &&
           std::ranges::is_permutation(before.replicas, after.replicas) &&
           metadata::balancer_served(image);
}

/// Whether the new leader only follows from a move, which the timeline shows instead.
bool has_moved_leader(const metadata::Image& image, const metadata::Partition& before,
                      const metadata::Partition& after) {
    if (after.leader == metadata::kNoBroker || !image.active(before.leader)) return false;
    return is_reordered(image, before, after) ||
           (is_balancer_move(before) && !is_same_move(before, after));
}

}  // namespace

void Timeline::apply(const metadata::Image& image, const metadata::Delta& delta,
                     base::TimestampMs now) {
    Entry entry{.at = now, .until = now};
    Entry moves{.at = now, .until = now, .has_moves = true};
    for (const auto id : delta.brokers()) {
        compare(delta.base()->broker(id), image.broker(id), entry);
        compare_flags(*delta.base(), image, id, entry);
    }
    for (const auto id : delta.broker_configs()) compare_flags(*delta.base(), image, id, entry);
    for (const auto& [id, change] : delta.topics()) {
        const auto topic = image.topic(id);
        for (const auto index : change.partitions) {
            const auto* before = delta.base()->partition({id, index});
            if (before == nullptr) continue;
            const auto& after = *topic->partition(index);
            compare(image, topic->name, *before, after, entry);
            compare_moves(topic->name, *before, after, is_reordered(image, *before, after), moves);
        }
    }
    add(std::move(entry));
    add(std::move(moves));
    add(topic_changes(delta, now));
}

Timeline::Entry Timeline::topic_changes(const metadata::Delta& delta, base::TimestampMs now) {
    Entry entry{.at = now, .until = now};
    const auto record = [&entry](Kind kind, const metadata::Topic& topic) {
        ++entry.changes[{kind}];
        ++entry.partitions;
        if (entry.examples.size() < max_examples) entry.examples.push_back(topic.name);
    };
    for (const auto& [id, topic] : delta.removed_topics()) record(Kind::topic_deleted, *topic);
    for (const auto& [id, change] : delta.topics())
        if (const auto* deleted = delta.base()->deleted_topic(id))
            record(Kind::topic_undeleted, *deleted->topic);
    return entry;
}

Timeline::Entry Timeline::entry_of(const kafka::BackupSummary& backup) {
    Entry entry{.at = backup.time_ms, .until = backup.time_ms};
    const std::string name = "Backup " + std::to_string(backup.id);
    if (backup.incomplete_partitions == 0)
        entry.changes[{Kind::backup, -1, -1, name + " was taken"}] = 1;
    else
        entry.changes[{Kind::incomplete_backup, -1, -1,
                       name + " is incomplete in " + backup.first_gap}] = 1;
    return entry;
}

void Timeline::compare_flags(const metadata::Image& before, const metadata::Image& after,
                             base::BrokerId id, Entry& entry) {
    if (after.broker(id) == nullptr) return;
    const auto record = [&](bool (*flag)(const metadata::Image&, base::BrokerId), Kind set,
                            Kind cleared) {
        const bool is_set = flag(after, id);
        if (is_set == flag(before, id)) return false;
        entry.changes[{is_set ? set : cleared, id.value}] = 1;
        return true;
    };
    record(metadata::drained, Kind::drained, Kind::undrained);
    // A leaving broker is cordoned too.
    if (!record(metadata::leaving, Kind::leaving, Kind::staying))
        record(metadata::cordoned, Kind::cordoned, Kind::uncordoned);
}

void Timeline::compare_moves(const std::string& topic, const metadata::Partition& before,
                             const metadata::Partition& after, bool reordered, Entry& entry) {
    const auto add_example = [&](const std::string& text) {
        ++entry.partitions;
        if (entry.examples.size() < max_move_examples)
            entry.examples.push_back(fmt::format("{}-{}: {}", topic, after.index, text));
    };
    const auto record = [&](Kind kind, const char* event, const metadata::Partition& p) {
        ++entry.changes[{kind, -1, -1, std::string(metadata::describe(p.move))}];
        add_example(fmt::format("move {} → {} {} ({})", base::broker_list(p.removing_replicas),
                                base::broker_list(p.adding_replicas), event,
                                metadata::name(p.move)));
    };
    if (reordered) {
        ++entry.changes[{Kind::reordered}];
        add_example(fmt::format("preferred leader {} → {}", before.replicas.front().value,
                                after.replicas.front().value));
    }
    if (is_same_move(before, after)) return;
    if (is_balancer_move(before)) {
        if (has_finished_move(before, after)) record(Kind::move_finished, "finished", before);
        else record(Kind::move_cancelled, "cancelled", before);
    }
    if (is_balancer_move(after)) record(Kind::move_begun, "begun", after);
}

void Timeline::compare(const metadata::Broker* before, const metadata::Broker* after,
                       Entry& entry) {
    const auto record = [&](Kind kind) {
        ++entry.changes[{kind, (after != nullptr ? after : before)->id.value}];
    };
    if (after == nullptr) return record(Kind::removed);
    if (before == nullptr || before->epoch != after->epoch) return record(Kind::started);
    if (after->in_controlled_shutdown && !before->in_controlled_shutdown) record(Kind::stopping);
    if (after->fenced && !before->fenced)
        record(before->in_controlled_shutdown || after->in_controlled_shutdown ? Kind::stopped
                                                                               : Kind::lost);
    if (!after->fenced && before->fenced) record(Kind::serving);
}

void Timeline::compare(const metadata::Image& image, const std::string& topic,
                       const metadata::Partition& before, const metadata::Partition& after,
                       Entry& entry) {
    const bool leader_changed =
        after.leader != before.leader && !has_moved_leader(image, before, after);
    bool changed = leader_changed;
    if (leader_changed) {
        const auto kind = after.leader == metadata::kNoBroker            ? Kind::offline
                          : metadata::is_unclean_election(before, after) ? Kind::unclean
                                                                         : Kind::led;
        ++entry.changes[{kind, after.leader.value, before.leader.value,
                         kind == Kind::led ? leader_change_reason(image, before, after) : ""}];
    }
    for (const auto id : before.isr)
        if (!base::contains(after.isr, id) &&
            (base::contains(after.replicas, id) || !is_moved(before, id))) {
            ++entry.changes[{Kind::left, id.value, -1,
                             metrics::isr_shrink_reason(image, after, id)}];
            changed = true;
        }
    for (const auto id : after.isr)
        if (!base::contains(before.isr, id) && !is_moved(before, id)) {
            ++entry.changes[{Kind::joined, id.value}];
            changed = true;
        }
    if (!changed) return;
    ++entry.partitions;
    if (entry.examples.size() >= max_examples) return;
    auto example = fmt::format("{}-{}: ", topic, after.index);
    if (leader_changed)
        example += fmt::format("leader {} → {}, ", leader_name(before.leader.value),
                               leader_name(after.leader.value));
    example +=
        fmt::format("in sync {} → {}", base::broker_list(before.isr), base::broker_list(after.isr));
    entry.examples.push_back(std::move(example));
}

void Timeline::set_controller(int32_t id, base::TimestampMs now) {
    const auto before = std::exchange(controller_, id);
    if (!before || *before == id) return;
    Entry entry{.at = now, .until = now};
    ++entry.changes[{Kind::controller, id, *before}];
    add(std::move(entry));
}

void Timeline::expire(base::TimestampMs now) {
    while (!entries_.empty() &&
           (entries_.size() > max_entries || entries_.front().until < now - retention_ms))
        entries_.pop_front();
}

/// Merges consecutive entries with the same changes, such as replicas that catch up one by one
/// after a restart.
bool Timeline::can_merge(const Entry& last, const Entry& next) {
    if (next.has_moves) return last.has_moves && next.at - last.at < moves_window_ms;
    const auto same = [](const auto& a, const auto& b) { return a.first == b.first; };
    return next.partitions > 0 && next.at - last.until < merge_window_ms &&
           std::ranges::equal(last.changes, next.changes, same);
}

void Timeline::add(Entry entry) {
    if (entry.changes.empty()) return;
    if (!entries_.empty() && can_merge(entries_.back(), entry)) {
        auto& last = entries_.back();
        for (const auto& [change, count] : entry.changes) last.changes[change] += count;
        for (auto& example : entry.examples)
            if (last.examples.size() < (last.has_moves ? max_move_examples : max_examples))
                last.examples.push_back(std::move(example));
        last.partitions += entry.partitions;
        last.until = entry.until;
        return;
    }
    const auto now = entry.at;
    entries_.push_back(std::move(entry));
    expire(now);
}

std::string Timeline::text_of(const Change& change, size_t partitions) {
    const auto name = "Broker " + std::to_string(change.broker);
    const auto count = partitions == 1 ? "1 partition" : std::to_string(partitions) + " partitions";
    const auto& reason = change.reason;
    switch (change.kind) {
        case Kind::started:
            return name + " has started";
        case Kind::serving:
            return name + " is in service";
        case Kind::stopping:
            return name + " is about to stop";
        case Kind::stopped:
            return name + " has stopped";
        case Kind::lost:
            return name + " is out of service: it does not answer, or stands still";
        case Kind::removed:
            return name + " was removed from the cluster";
        case Kind::drained:
            return name + " is drained: it leads only what no other can";
        case Kind::undrained:
            return name + " is no longer drained";
        case Kind::controller:
            if (change.broker < 0) return "No controller is active";
            return fmt::format("Node {} is the active controller", change.broker);
        case Kind::led: {
            auto text =
                fmt::format("{}: leader {} → {}", count, leader_name(change.before), change.broker);
            if (reason == "preferred") return text + ", the preferred one";
            if (reason == "stops") return text + fmt::format(", as broker {} stops", change.before);
            if (!reason.empty()) text += fmt::format(", as broker {} is {}", change.before, reason);
            return text;
        }
        case Kind::unclean:
            return fmt::format("{}: leader {} → {}, which may lack acknowledged records", count,
                               leader_name(change.before), change.broker);
        case Kind::offline:
            return fmt::format("{} without a leader, which was {}", count, change.before);
        case Kind::left:
            return fmt::format("{}: broker {} is no longer in sync, as it {}", count, change.broker,
                               reason == "fenced"     ? "is out of service"
                               : reason == "shutdown" ? "stops"
                               : reason == "moved"    ? "has no replica any more"
                                                      : "fell behind");
        case Kind::joined:
            return fmt::format("{}: broker {} is back in sync", count, change.broker);
        case Kind::leaving:
            return name + " is leaving: its replicas move to other brokers";
        case Kind::staying:
            return name + " is no longer leaving";
        case Kind::cordoned:
            return name + " is cordoned: it gets no new replicas";
        case Kind::uncordoned:
            return name + " is no longer cordoned";
        case Kind::move_begun:
            return fmt::format("{}: a replica began to move, because {}", count, reason);
        case Kind::move_finished:
            return fmt::format("{}: a replica has moved, because {}", count, reason);
        case Kind::move_cancelled:
            return fmt::format("{}: cancelled a move that began because {}", count, reason);
        case Kind::reordered:
            return count + ": another preferred leader, to even out the leaders";
        case Kind::topic_deleted:
            return "Deleted " + base::counted(static_cast<int64_t>(partitions), "topic");
        case Kind::topic_undeleted:
            return "Undeleted " + base::counted(static_cast<int64_t>(partitions), "topic");
        case Kind::backup:
        case Kind::incomplete_backup:
            return reason;
    }
    return "";
}

const char* Timeline::level_of(const Change& change) {
    switch (change.kind) {
        case Kind::lost:
        case Kind::unclean:
        case Kind::offline:
            return "bad";
        case Kind::left:
            return change.reason == "moved" ? "info" : "warn";
        case Kind::move_cancelled:
        case Kind::incomplete_backup:
            return "warn";
        case Kind::serving:
        case Kind::joined:
        case Kind::move_finished:
            return "good";
        case Kind::controller:
            return change.broker < 0 ? "bad" : "info";
        default:
            return "info";
    }
}

const char* Timeline::name_of(Kind kind) {
    constexpr const char* names[] = {
        "started",          "serving",   "stopping",      "stopped",         "lost",
        "removed",          "drained",   "undrained",     "controller",      "led",
        "unclean",          "offline",   "left",          "joined",          "leaving",
        "staying",          "cordoned",  "uncordoned",    "move_begun",      "move_finished",
        "move_cancelled",   "reordered", "topic_deleted", "topic_undeleted", "backup",
        "incomplete_backup"};
    return names[static_cast<size_t>(kind)];
}

Json Timeline::json(base::TimestampMs now, const std::vector<kafka::BackupSummary>& backups) {
    expire(now);
    std::deque<Entry> all = entries_;
    for (const kafka::BackupSummary& backup : backups)
        if (backup.time_ms >= std::max(since_, now - retention_ms))
            all.insert(std::ranges::upper_bound(all, backup.time_ms, {}, &Entry::at),
                       entry_of(backup));
    auto entries = Json::array();
    for (const auto& entry : std::views::reverse(all)) {
        auto changes = Json::array();
        for (const auto& [change, count] : entry.changes)
            changes.push_back({{"kind", name_of(change.kind)},
                               {"broker", change.broker},
                               {"level", level_of(change)},
                               {"text", text_of(change, count)}});
        entries.push_back({{"at", entry.at},
                           {"until", entry.until},
                           {"changes", std::move(changes)},
                           {"partitions", entry.partitions},
                           {"moves", entry.has_moves},
                           {"examples", entry.examples}});
    }
    return {{"now", now},
            {"since", std::max(since_, now - retention_ms)},
            {"entries", std::move(entries)}};
}

}  // namespace broker::console
