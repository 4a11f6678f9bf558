#include "controller/decisions/judge.h"

#include <algorithm>

#include "common/base/contains.h"
#include "common/base/pace.h"
#include "common/kafka/messages/degradation.h"
#include "controller/decisions/brokers.h"
#include "controller/decisions/elections.h"

namespace controller {

namespace {

using base::BrokerId;
using base::InstantMs;

/// A broker is demoted once it has been sick for this many times replica.slow.threshold.ms. A
/// single stall or silence counts for less, however long it lasts, because fencing already deals
/// with it.
constexpr int64_t kDemoteAfter = 12;
constexpr int64_t kMaxEpisode = 9;
/// Followers are seen to trail only once they are far behind, and then only part of the time.
constexpr int64_t kNetworkWeight = 2;
constexpr base::Backoff kDemotionPeriods{10'000, 300'000};
/// Brokers that stall together report the end of it up to a heartbeat or two apart.
constexpr InstantMs kWaitMemoryMs = 1500;
/// A shorter time of health or of sickness is no reason to pardon a broker.
constexpr InstantMs kSpellMs = 2500;
/// A broker begins its heartbeat interval when it has the response to the last one.
constexpr InstantMs kMaxRoundTripMs = 500;
/// A record waits for up to two syncs of a follower, and the measured lag is up to twice the delay.
/// Twice that is not the follower's fault.
constexpr int64_t kUnexplainedLag = 8;
/// Followers that are all in one other rack may trail only because the link between the two sites
/// is saturated. A demotion would leave new records in their site alone, so producers slow down
/// instead, until the lag is this many times replica.slow.threshold.ms.
constexpr int64_t kFarLag = 60;
/// Below this a wait is ordinary, also where replica.slow.threshold.ms is 0.
constexpr InstantMs kDefaultSlowMs = 500;

size_t count_of(const std::vector<BrokerId>& ids, const auto& predicate) {
    return static_cast<size_t>(std::ranges::count_if(ids, predicate));
}

bool are_in_one_other_rack(const metadata::Image& image, BrokerId leader,
                           const std::vector<kafka::BrokerSymptoms::Follower>& followers) {
    const auto rack_of = [&](int32_t id) {
        const metadata::Broker* broker = image.broker(BrokerId{id});
        return broker == nullptr ? std::nullopt : broker->rack;
    };
    if (followers.empty()) return false;
    const auto own = rack_of(leader.value), theirs = rack_of(followers.front().id);
    return own && theirs && own != theirs && std::ranges::all_of(followers, [&](const auto& one) {
               return rack_of(one.id) == theirs;
           });
}

}  // namespace

void Judge::report(const kafka::BrokerHeartbeatRequest& request, InstantMs now) {
    Case& broker = cases_[BrokerId{request.broker_id}];
    if (broker.epoch != request.broker_epoch) broker = {};
    broker.epoch = request.broker_epoch;
    broker.symptoms = request.symptoms;
    broker.wants_fence = request.want_fence;
    broker.demotion.is_pardoned = false;
    broker.silence_ms = 0;
    const bool is_older_release = request.symptoms.interval_ms == 0;
    const InstantMs wait_ms = is_older_release ? request.sync_ms : request.symptoms.wait_ms;
    if (wait_ms < broker.wait_ms && now - broker.waited_at < kWaitMemoryMs) return;
    broker.wait_ms = wait_ms;
    broker.waited_at = now;
}

void Judge::tick(const metadata::Image& image, Sessions& sessions, InstantMs now) {
    const InstantMs clock_ms = sessions.running(now);
    const InstantMs elapsed_ms = clock_ms - std::exchange(clock_ms_, clock_ms);
    std::erase_if(cases_, [&](const auto& entry) { return !image.broker(entry.first); });
    if (slow_ms_ == 0) return;
    for (auto& [id, broker] : cases_) {
        const InstantMs interval_ms = broker.symptoms.interval_ms;
        const InstantMs silence_ms = sessions.silence(*image.broker(id), now);
        const InstantMs late_ms = interval_ms + std::max(slow_ms_, kMaxRoundTripMs);
        const bool is_late = interval_ms > 0 && silence_ms >= late_ms;
        broker.silence_ms = is_late ? silence_ms : 0;
        // A dead broker must be neither a witness nor a stand-in while it is being fenced.
        if (image.active(id) && sessions.is_lost(*image.broker(id))) broker.silence_ms = late_ms;
    }
    size_t in_service = 0, sick = 0;
    for (auto& [id, broker] : cases_) {
        broker.has_slow_network = has_slow_network(image, id, broker);
        note_trouble(broker);
        if (!image.active(id)) continue;
        ++in_service;
        if (broker.is_sick()) ++sick;
    }
    for (auto& [id, broker] : cases_) add_time(broker, 2 * sick <= in_service, elapsed_ms);
}

/// One trailing follower may be the sick one itself, so it takes two. A follower doesn't count if
/// its own state explains the lag, if it receives plenty, or if it has as many trailing followers.
bool Judge::has_slow_network(const metadata::Image& image, BrokerId id, const Case& leader) const {
    const auto& trailing = leader.symptoms.trailing_followers;
    const InstantMs min_lag_ms =
        are_in_one_other_rack(image, id, trailing) ? kFarLag * slow_ms_ : 0;
    const auto is_witness = [&](const kafka::BrokerSymptoms::Follower& report) {
        const auto found = cases_.find(BrokerId{report.id});
        if (found == cases_.end() || report.lag_ms < min_lag_ms) return false;
        const Case& follower = found->second;
        return follower.silence_ms == 0 && follower.wait_ms * kUnexplainedLag < report.lag_ms &&
               !base::contains(follower.symptoms.busy_leaders, id.value) &&
               follower.symptoms.trailing_followers.size() < trailing.size();
    };
    return leader.silence_ms == 0 && !is_waiting(leader) &&
           std::ranges::count_if(trailing, is_witness) >= 2;
}

void Judge::add_time(Case& broker, bool counts, InstantMs elapsed_ms) {
    const InstantMs stall_ms = broker.symptoms.stalled ? broker.wait_ms : 0;
    const auto episode_ms = std::min(std::max(stall_ms, broker.silence_ms), kMaxEpisode * slow_ms_);
    const InstantMs new_ms = episode_ms - std::exchange(broker.episode_ms, episode_ms);
    if (!broker.is_sick()) {
        broker.lateness.add_timely(elapsed_ms);
    } else if (counts) {
        broker.lateness.add_late(broker.has_slow_network ? kNetworkWeight * elapsed_ms
                                                         : std::max<InstantMs>(new_ms, 0));
        broker.lateness.limit_to(kDemoteAfter * slow_ms_);
        if (broker.lateness.sum() == kDemoteAfter * slow_ms_) {
            broker.probation.restart(kDemotionPeriods, clock_ms_);
            broker.demotion.cause = broker.has_slow_network ? kafka::Degradation::slow_network
                                                            : kafka::Degradation::unresponsive;
        }
    }
    broker.probation.expire(clock_ms_);
    if (!broker.probation.running()) broker.demotion.cause.clear();
}

void Judge::note_trouble(Case& broker) const {
    if (!broker.is_sick() && !is_waiting(broker)) return;
    if (clock_ms_ - broker.troubled_until > kWaitMemoryMs) broker.troubled_from = clock_ms_;
    broker.troubled_until = clock_ms_;
}

/// Whether the broker has been well for a while, and shares a partition with one that has not.
bool Judge::is_needed(const metadata::Image& image, BrokerId id) const {
    if (clock_ms_ - cases_.at(id).troubled_until < kSpellMs) return false;
    std::vector<BrokerId> troubled;
    for (const auto& [other, broker] : cases_)
        if (image.active(other) && broker.troubled_until == clock_ms_ &&
            clock_ms_ - broker.troubled_from >= kSpellMs)
            troubled.push_back(other);
    if (troubled.empty()) return false;
    for (const auto& [name, topic] : image.topics())
        for (const auto& p : topic->partitions)
            if (base::contains(p->replicas, id) &&
                std::ranges::find_first_of(p->replicas, troubled) != p->replicas.end())
                return true;
    return false;
}

bool Judge::is_waiting(const Case& broker) const {
    return broker.wait_ms >= (slow_ms_ > 0 ? slow_ms_ : kDefaultSlowMs);
}

/// Whether another broker is clearly better off than the sick one.
bool Judge::can_stand_in(const metadata::Image& image, BrokerId id, const Case& sick) const {
    const auto found = cases_.find(id);
    if (!image.active(id) || found == cases_.end()) return false;
    const Case& other = found->second;
    if (other.is_sick() || other.wants_fence) return false;
    // Where all links are slow, leadership would go round in a circle.
    if (sick.has_slow_network && other.probation.running()) return false;
    return !is_waiting(sick) || other.wait_ms * base::Pace::kSlowdown <= sick.wait_ms;
}

Judge::Dependence Judge::dependence(const State& state, BrokerId id) const {
    const TopicRules rules(state);
    const Case& sick = cases_.at(id);
    const auto stands_in = [&](BrokerId other) {
        return other != id && can_stand_in(state.image, other, sick);
    };
    Dependence out;
    for (const auto& [name, topic] : state.image.topics()) {
        for (const auto& p : topic->partitions) {
            if (!base::contains(p->replicas, id)) continue;
            const bool is_in_sync = base::contains(p->isr, id);
            const bool can_spare =
                count_of(p->isr, stands_in) >= rules.min_isr_in_force(*topic, *p);
            ++out.partitions;
            if (is_in_sync) ++out.in_sync;
            if (is_in_sync && can_spare) ++out.relieved;
            if (!can_spare) ++out.in_need;
        }
    }
    return out;
}

/// The replicas that remain need not be in sync yet: the sick leader may be why they are not.
Records Judge::move_leaderships(const State& state, BrokerId id) const {
    const TopicRules rules(state);
    const Case& sick = cases_.at(id);
    Records records;
    for (const auto& [name, topic] : state.image.topics()) {
        for (const auto& p : topic->partitions) {
            if (p->leader != id) continue;
            const auto stands_in = [&](BrokerId other) {
                return other != id && !p->is_offline(other) &&
                       can_stand_in(state.image, other, sick);
            };
            if (count_of(p->replicas, stands_in) < rules.min_isr_in_force(*topic, *p) ||
                count_of(p->isr, stands_in) + count_of(p->elr, stands_in) == 0)
                continue;
            Change change(*p);
            std::erase(change.isr, id);
            append_change(records, topic->id, *p,
                          decide(*p, std::move(change), *topic, rules, stands_in));
        }
    }
    return records;
}

bool Judge::keeps_fenced(const State& state, BrokerId id) const {
    const Case& broker = cases_.at(id);
    return broker.is_fenced_for_stall && is_waiting(broker) && dependence(state, id).in_need == 0;
}

Judge::Sentence Judge::sentence(const State& state, BrokerId id, int64_t index) {
    Case& broker = cases_.at(id);
    broker.is_fenced_for_stall = false;
    broker.has_slow_network = has_slow_network(state.image, id, broker);
    broker.demotion.is_pardoned = is_needed(state.image, id);
    if (broker.demotion.is_pardoned && broker.demotion.cause == kafka::Degradation::unresponsive) {
        broker.probation.pardon();
        broker.demotion.cause.clear();
    }
    if (broker.wants_fence) {
        const Dependence partitions = dependence(state, id);
        // A broker whose disks have all failed can't serve a partition that needs it either.
        const bool is_spared = broker.symptoms.stalled
                                   ? partitions.in_need == 0
                                   : partitions.relieved > 0 || partitions.in_sync == 0;
        if (is_spared && partitions.partitions > 0) {
            broker.is_fenced_for_stall = broker.symptoms.stalled;
            return {fence_broker(state, id, broker.epoch)->records,
                    "requested by the broker, its disk or event loop stalls", true};
        }
    }
    if (!broker.symptoms.stalled && !(broker.has_slow_network && broker.probation.running()))
        return {};
    Records records = move_leaderships(state, id);
    if (!records.empty()) broker.demotion.metadata_index = index;
    return {std::move(records), "broker " + std::to_string(id.value) +
                                    (broker.symptoms.stalled ? " stalls" : " has a slow network")};
}

int32_t Judge::sync_ms(const kafka::BrokerHeartbeatRequest& request) const {
    const Case& broker = cases_.at(BrokerId{request.broker_id});
    return is_waiting(broker) ? std::max(request.sync_ms, request.symptoms.wait_ms)
                              : request.sync_ms;
}

kafka::BrokerDemotion Judge::demotion(BrokerId id) const { return cases_.at(id).demotion; }

}  // namespace controller
