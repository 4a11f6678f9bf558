#include "controller/decisions/elections.h"

#include <algorithm>

#include "common/base/check.h"
#include "common/config/min_isr.h"
#include "common/metadata/deleted_topic.h"
#include "common/metadata/delta.h"
#include "common/metadata/drained.h"
#include "common/metadata/features.h"
#include "common/metadata/partition_state.h"
#include "common/metadata/records.h"
#include "controller/decisions/broker_ids.h"
#include "controller/decisions/log_election.h"

namespace controller {

namespace {

using base::BrokerId;
using metadata::kNoBroker;
using metadata::Partition;
using Ids = BrokerIds;

size_t effective(int min_isr, size_t max_min_isr) {
    return static_cast<size_t>(config::min_isr_in_force(min_isr, max_min_isr));
}

/// Ends the reassignment if it can end now.
void complete(Change& change, int min_isr) {
    if (change.adding.empty() && change.removing.empty()) return;
    const Ids replicas = without(change.replicas, change.removing);
    const Ids isr = without(change.isr, change.removing);
    for (auto id : change.adding)
        if (!contains(change.removing, id) && !contains(isr, id)) return;
    if (isr.size() < effective(min_isr, replicas.size())) return;
    change.replicas = replicas;
    change.isr = isr;
    change.adding.clear();
    change.removing.clear();
}

/// Those that hold all that is committed though they aren't in sync: nothing is committed while
/// |ISR| is below the minimum.
Ids eligible_leaders(const Partition& old, const Partition& next, BrokerId unclean, int min_isr) {
    Ids elr;
    if (next.isr.size() >= effective(min_isr, next.max_min_isr())) return elr;
    for (auto id : next.replicas)
        if ((contains(old.isr, id) || contains(old.elr, id)) && !contains(next.isr, id) &&
            id != unclean)
            elr.push_back(id);
    return elr;
}

/// Those that would be in the ELR, had they not crashed or lost their log since.
Ids last_known_eligible(const Partition& old, const Partition& next, const Change& change,
                        int min_isr) {
    if (next.isr.size() >= effective(min_isr, next.max_min_isr())) return {};
    Ids out = without(without(metadata::last_complete_replicas(old), next.isr), next.elr);
    std::erase_if(out, [&](BrokerId id) {
        return !contains(next.replicas, id) || (change.blank && id == change.unclean);
    });
    return out;
}

/// What the last known ELR is below metadata.version 7.
Ids last_known_leader(const Partition& old, const Partition& next, const Change& change) {
    if (next.leader != kNoBroker) return {};
    Ids out = old.leader != kNoBroker ? Ids{old.leader} : old.last_known_elr;
    std::erase_if(out, [&](BrokerId id) { return !contains(next.replicas, id); });
    // Where a move has taken the last leader away: the last of those that could have led instead.
    if (next.isr.empty() && next.elr.empty() && out.empty() &&
        contains(next.replicas, change.unclean))
        out = {change.unclean};
    if (change.blank) std::erase(out, change.unclean);
    return out;
}

/// Who is likely to have the most of what is there, as nobody alive has all.
BrokerId first_alive(const Partition& p, const TopicRules& rules, const Alive& alive) {
    for (auto last : p.last_known_elr)
        if (contains(p.replicas, last) && alive(last)) return last;
    for (const bool new_disk : {false, true})
        for (auto replica : p.replicas)
            if (alive(replica) && rules.has_new_disk(replica) == new_disk) return replica;
    return kNoBroker;
}

/// From the ISR or the ELR.
BrokerId elect_cleanly(const Partition& p, BrokerId now, Election election, const TopicRules& rules,
                       const Alive& alive) {
    const bool relieved =
        std::ranges::any_of(p.isr, [&](BrokerId id) { return alive(id) && !rules.drained(id); });
    auto may_lead = [&](BrokerId id) {
        return (contains(p.isr, id) || contains(p.elr, id)) && alive(id) && !p.is_offline(id) &&
               !(relieved && rules.drained(id));
    };
    if (election == Election::preferred && may_lead(p.replicas.front())) return p.replicas.front();
    if (now != kNoBroker && may_lead(now)) return now;
    for (const auto* eligible : {&p.isr, &p.elr})
        for (auto replica : p.replicas)
            if (contains(*eligible, replica) && may_lead(replica)) return replica;
    return kNoBroker;
}

/// From outside the ISR and the ELR.
std::optional<LogElection> elect_by_recovery(const Partition& p, Election election,
                                             const TopicRules& rules, const Alive& alive) {
    const bool forced = election == Election::unclean;
    if (rules.elects_by_logs())
        return elect_by_logs(p, {.forced = forced, .pending = rules.pending_reports(p, alive)});
    if (p.isr.empty() && p.elr.empty() && p.last_known_elr.size() == 1 &&
        contains(p.replicas, p.last_known_elr[0]) && alive(p.last_known_elr[0]))
        return LogElection{p.last_known_elr[0]};
    const BrokerId first = forced ? first_alive(p, rules, alive) : kNoBroker;
    if (first == kNoBroker) return std::nullopt;
    return LogElection{first};
}

/// The row as the change has it, without a leader.
Partition before_election(const Partition& old, const Change& change, const Alive& alive) {
    Partition next = old;
    next.replicas = change.replicas;
    next.isr = change.isr;
    next.adding_replicas = change.adding;
    next.removing_replicas = change.removing;
    next.leader = kNoBroker;
    next.recovering = change.recovering;
    next.pinned = change.pinned;
    next.move = next.is_reassigning() ? change.move : metadata::MoveReason::none;
    const Ids removed = without(old.replicas, next.replicas);
    next.offline_replicas = without(change.offline, removed);
    next.corrupt_replicas = without(change.corrupt, removed);
    next.log_reports = change.log_reports;
    std::erase_if(next.log_reports, [&](const metadata::LogReport& r) {
        return !contains(next.replicas, r.broker) || !alive(r.broker) ||
               next.is_offline(r.broker) || r.broker == change.unclean;
    });
    return next;
}

}  // namespace

TopicRules::TopicRules(const State& state)
    : image_(state.image),
      configs_(state.configs()),
      min_isr_(static_cast<int>(configs_.topic_int("", "min.insync.replicas"))),
      unclean_(configs_.topic_bool("", "unclean.leader.election.enable")) {
    records_recovery_ =
        metadata::level_of(state.image, metadata::kMetadataVersion) >= metadata::kLevelWithRecovery;
    elects_by_logs_ = metadata::log_reports_served(state.image);
}

int TopicRules::min_isr(const metadata::Topic& topic) const {
    if (!topic.configs->contains("min.insync.replicas")) return min_isr_;
    return static_cast<int>(configs_.topic_int(topic.name, "min.insync.replicas"));
}

size_t TopicRules::min_isr_in_force(const metadata::Topic& topic,
                                    const metadata::Partition& p) const {
    return effective(min_isr(topic), p.max_min_isr());
}

bool TopicRules::unclean_elections(const metadata::Topic& topic) const {
    if (!topic.configs->contains("unclean.leader.election.enable")) return unclean_;
    return configs_.topic_bool(topic.name, "unclean.leader.election.enable");
}

bool TopicRules::has_new_disk(BrokerId id) const {
    const metadata::Broker* broker = image_.broker(id);
    return broker && broker->new_disk;
}

bool TopicRules::drained(BrokerId id) const { return metadata::drained(image_, id); }

BrokerIds TopicRules::pending_reports(const Partition& p, const Alive& alive) const {
    BrokerIds out;
    for (const auto id : p.replicas) {
        const metadata::Broker* broker = image_.broker(id);
        const bool starting = broker != nullptr && broker->starting;
        if (p.log_report(id) == nullptr && (alive(id) ? !p.is_offline(id) : starting))
            out.push_back(id);
    }
    return out;
}

Partition decide(const Partition& old, Change change, const metadata::Topic& topic,
                 const TopicRules& rules, const Alive& alive) {
    const int min_isr = rules.min_isr(topic);
    complete(change, min_isr);
    Partition next = before_election(old, change, alive);
    const auto update_eligible = [&] {
        next.elr = eligible_leaders(old, next, change.unclean, min_isr);
        if (rules.elects_by_logs())
            next.last_known_elr = last_known_eligible(old, next, change, min_isr);
    };
    update_eligible();

    next.leader = elect_cleanly(next, old.leader, change.election, rules, alive);
    const auto recovery = next.leader == kNoBroker
                              ? elect_by_recovery(next, change.election, rules, alive)
                              : std::nullopt;
    if (recovery) next.leader = recovery->leader;
    if (recovery && rules.elects_by_logs())
        next.last_recovery = {old.leader_epoch + 1, recovery->safe};
    if (recovery && !recovery->safe) {
        // What is committed is now what this leader has. The others truncate to its log.
        next.isr = {next.leader};
        next.elr.clear();
        next.last_known_elr.clear();
        if (rules.records_recovery()) next.recovering = true;
    } else if (next.leader != kNoBroker && !contains(next.isr, next.leader)) {
        next.isr.push_back(next.leader);
        update_eligible();
    }
    if (next.leader != kNoBroker) next.log_reports.clear();
    if (!rules.elects_by_logs()) next.last_known_elr = last_known_leader(old, next, change);

    const bool ends_a_replica = !without(old.replicas, next.replicas).empty();
    if (next.leader != old.leader || ends_a_replica) ++next.leader_epoch;
    if (next != old) ++next.partition_epoch;
    return next;
}

void append_change(Records& records, const base::TopicId& topic, const Partition& from,
                   const Partition& to) {
    if (from != to) records.push_back(metadata::partition_change_record(topic, from, to));
}

Records shift(const State& state, const Shift& how, size_t most) {
    ShiftPosition start;
    return shift(state, how, most, start);
}

Records shift(const State& state, const Shift& shift, size_t max_records, ShiftPosition& position) {
    const BrokerId broker = shift.broker;
    const bool leaves = shift.kind != Shift::joins;
    const bool blank = shift.kind == Shift::leaves_blank;
    const bool unclean = shift.kind == Shift::leaves_unclean || blank;
    const TopicRules rules(state);
    const Alive alive = [&](BrokerId id) {
        return id == broker ? !leaves : state.image.active(id);
    };
    auto led = [&](const Partition& p) {
        if (leaves) return p.leader == broker;
        return p.leader == kNoBroker || (contains(p.isr, broker) && rules.drained(p.leader));
    };
    auto followed = [&](const Partition& p) {
        // An election by logs may have waited for it.
        const bool awaited =
            rules.elects_by_logs() && p.leader == kNoBroker && contains(p.replicas, broker);
        return leaves &&
               (awaited || contains(p.isr, broker) || (unclean && contains(p.elr, broker)) ||
                (blank && contains(p.last_known_elr, broker)));
    };
    Records out;
    for (bool leaders : {true, false}) {
        if (leaders && !position.at_leaders) continue;
        const auto& topics = state.image.topics();
        auto it =
            leaders == position.at_leaders ? topics.lower_bound(position.topic) : topics.begin();
        for (; it != topics.end(); ++it) {
            const auto& [name, topic] = *it;
            for (const auto& p : topic->partitions) {
                if (out.size() >= max_records) {
                    position = {.at_leaders = leaders, .topic = name};
                    return out;
                }
                if (leaders ? !led(*p) : led(*p) || !followed(*p)) continue;
                Change change(*p);
                if (leaves) std::erase(change.isr, broker);
                // Of an only replica nobody holds more than it does itself.
                if (unclean && p->replicas.size() > 1) {
                    change.unclean = broker;
                    change.blank = blank;
                }
                if (rules.unclean_elections(*topic)) change.election = Election::unclean;
                auto next = decide(*p, std::move(change), *topic, rules, alive);
                if (shift.keeps_leaders && next.leader == kNoBroker) continue;
                append_change(out, topic->id, *p, next);
            }
        }
        if (!leaves) break;
    }
    return out;
}

bool has_replicas(const metadata::Image& image, BrokerId broker) {
    const auto is_on_broker = [&](const metadata::Topic& topic) {
        return std::ranges::any_of(topic.partitions,
                                   [&](const auto& p) { return contains(p->replicas, broker); });
    };
    if (image.replica_counts(broker).replicas > 0) return true;
    for (const auto& [id, deleted] : image.deleted_topics())
        if (is_on_broker(*deleted->topic)) return true;
    return false;
}

bool leads(const metadata::Image& image, BrokerId broker) {
    return image.replica_counts(broker).leaders > 0;
}

metadata::ImagePtr replayed(const State& state, const Records& records) {
    metadata::Delta delta{std::make_shared<const metadata::Image>(state.image)};
    for (const auto& r : records)
        CHECK(delta.replay(r).ok()) << "a decision that does not fit: " << r.ShortDebugString();
    return delta.apply();
}

void review_partitions(const State& state, Records& records) {
    const auto image = replayed(state, records);
    const State next{*image, state.static_configs, state.self};
    const TopicRules rules(next);
    const Alive alive = [&](BrokerId id) { return image->active(id); };
    for (const auto& [name, topic] : image->topics()) {
        for (const auto& p : topic->partitions) {
            if (p->log_reports.empty() && p->elr.empty() && p->last_known_elr.empty()) continue;
            Partition row = *p;
            if (!p->log_reports.empty()) {
                Change change(*p);
                if (rules.unclean_elections(*topic)) change.election = Election::unclean;
                row = decide(*p, std::move(change), *topic, rules, alive);
            } else if (p->isr.size() >= rules.min_isr_in_force(*topic, *p)) {
                row.elr.clear();
                row.last_known_elr.clear();
            }
            append_change(records, topic->id, *p, row);
        }
    }
}

}  // namespace controller
