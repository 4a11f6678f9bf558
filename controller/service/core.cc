#include "controller/service/core.h"

#include "absl/random/random.h"
#include "common/base/check.h"
#include "common/metadata/records.h"
#include "common/security/identity/scram.h"
#include "controller/decisions/brokers.h"
#include "controller/decisions/elections.h"
#include "controller/decisions/reassignments.h"
#include "controller/decisions/rebalance.h"
#include "controller/decisions/security.h"
#include "controller/decisions/tiers.h"
#include "controller/decisions/tokens.h"
#include "controller/raft/node_options.h"
#include "controller/service/access_events.h"
#include "spdlog/spdlog.h"

namespace controller {

namespace {

using kafka::Error;
using kafka::ErrorCode;

constexpr std::chrono::milliseconds kLook{100};

/// Raft tells the members of one cluster from those of another by 128 bits: the cluster's id where
/// that is a UUID, as those that are drawn are; or else two hashes of it.
base::Uuid number_of(const std::string& id) {
    if (const auto uuid = base::Uuid::parse(id)) return *uuid;
    const auto fnv = [&](uint64_t h) {
        for (const char c : id) h = (h ^ static_cast<uint8_t>(c)) * 0x100000001b3ull;
        return h;
    };
    return {fnv(0xcbf29ce484222325ull), fnv(0x9ae16a3b2f90404full)};
}

void tell(const Events& events) {
    for (const auto& event : events)
        spdlog::log(event.level == Event::warning ? spdlog::level::warn : spdlog::level::info, "{}",
                    event.text);
}

Error refused(raft::Refusal why) {
    switch (why) {
        case raft::Refusal::too_large:
            return {ErrorCode::policy_violation,
                    "request too large for one metadata entry; split it into smaller ones"};
        case raft::Refusal::too_much_waiting:
            return {ErrorCode::throttling_quota_exceeded,
                    "too many metadata changes in flight: a majority of the controllers is slow"};
        case raft::Refusal::change_pending:
            return {ErrorCode::request_timed_out,
                    "another change of the voters is not committed yet; try again"};
        case raft::Refusal::not_caught_up:
            return {ErrorCode::request_timed_out,
                    "the controller has not caught up with the metadata log yet; try again"};
        case raft::Refusal::would_lose_quorum:
            return {ErrorCode::request_timed_out,
                    "the change would lose the quorum: too few of the remaining voters respond; "
                    "start them first"};
        case raft::Refusal::impossible_change:
            return {ErrorCode::invalid_request,
                    "the change does not fit the quorum's present voters"};
        default:
            return {ErrorCode::not_controller, "no longer the active controller"};
    }
}

}  // namespace

Service::Core::Core(io::Shards& shards, io::Shard& home, quorum::LogStore::Opened opened,
                    Options options)
    : shards_(shards),
      home_(home),
      options_(std::move(options)),
      self_(opened.log->self()),
      cluster_id_(opened.log->cluster_id()),
      raft_cluster_(number_of(cluster_id_)),
      sessions_({.session_ms = options_.session_ms}),
      node_health_(options_.session_ms / 2),
      voters_(options_.founders),
      published_(opened.image) {
    if (!options_.draw)
        options_.draw = [random = absl::BitGen()]() mutable {
            return absl::Uniform<uint64_t>(random);
        };
    if (!options_.now) options_.now = [] { return io::monotonic_clock(); };
    if (!options_.wall_clock) options_.wall_clock = [] { return io::wall_clock(); };
    quorum::Quorum::Options q;
    q.raft = raft::node_options();
    q.raft.cluster = raft_cluster_;
    q.raft.heartbeat_ticks = options_.heartbeat_ticks;
    q.raft.election_ticks = options_.election_ticks;
    q.tick = options_.tick;
    q.snapshot_bytes = options_.snapshot_bytes;
    q.seed = options_.draw();
    quorum_ = std::make_shared<quorum::Quorum>(shards_, home_, std::move(opened), q, events());
    logged_members_ = quorum_->raft().configuration();
}

quorum::Quorum::Events Service::Core::events() {
    quorum::Quorum::Events e;
    e.send = [this](raft::Message m) { options_.send(std::move(m)); };
    e.on_applied = [this](const quorum::Quorum::Applied& a) { applied(a); };
    e.on_standing = [this](const quorum::Standing& s) { standing_changed(s); };
    e.on_configuration = [this](const raft::Configuration& c) {
        if (options_.on_configuration) options_.on_configuration(c);
    };
    e.on_failure = [this](const base::Status& why) { failed(why); };
    return e;
}

void Service::Core::start() { quorum_->start(); }

void Service::Core::stop() {
    stopped_ = true;
    timer_.reset();
    quorum_->stop();
    stop_deciding({ErrorCode::not_controller, "this controller is stopping"});
}

base::Uuid Service::Core::draw_uuid() {
    const uint64_t hi = options_.draw();
    return base::Uuid::from_random(hi, options_.draw());
}

kafka::Error Service::Core::not_active() const {
    if (failed_.code != ErrorCode::none) return failed_;
    return {ErrorCode::not_controller, "this node is not the active controller"};
}

// -------------------------------------------------------------------------- who decides, and when

void Service::Core::standing_changed(const quorum::Standing& now) {
    if (timer_ && (!now.active || now.term != term_)) {
        timer_.reset();
        voters_.clear();
        stop_deciding({ErrorCode::not_controller, "another controller has become active"});
    }
    term_ = now.term;
    if (now.active && !timer_) {
        sessions_.begin(options_.now(), last_leader_);
        rebalanced_at_ = tokens_checked_at_ = options_.now();
        look_after();
    }
    if (options_.on_standing) options_.on_standing(now);
}

/// Until the cluster is founded an active controller only gathers its voters.
void Service::Core::begin_deciding() {
    if (active() || stopped_ || !quorum_->standing().active) return;
    if (quorum_->image()->cluster_id().empty()) return found();
    head_ = quorum_->image();
    if (auto records = end_retention_pause(state(), options_.wall_clock()); !records.empty())
        take(std::move(records), [](const Error&, int64_t) {});
    if (active()) fence_gone();
}

/// Whoever ended before this controller was active, above all the broker beside the last one. That
/// a process is gone is told again only when it is dialled again, after pauses that grow.
void Service::Core::fence_gone() {
    if (!options_.is_gone) return;
    const auto image = head_;
    for (const auto& [id, broker] : image->brokers())
        if (options_.is_gone(id)) process_gone(id);
}

void Service::Core::found() {
    if (!voters_.all_founders_vote(quorum_->raft().configuration())) return;
    // A majority has the newest configuration, so that no controller of an older one can found it
    // too.
    if (quorum_->raft().log().configuration_index() > quorum_->raft().committed()) return;
    head_ = quorum_->image();
    std::vector<metadata::Features> others;
    for (const auto& [member, address] : quorum_->raft().configuration().members())
        if (auto features = features_of(member)) others.push_back(*std::move(features));
    const auto levels = metadata::founding_levels(others);
    Records records{metadata::cluster_record(cluster_id_)};
    const auto version = levels.find(metadata::kMetadataVersion);
    const int16_t level = version == levels.end() ? int16_t{0} : version->second;
    auto* cluster = records.front().mutable_cluster();
    cluster->set_balances_by_default(level >= metadata::kLevelWithBalancer);
    cluster->set_keeps_deleted_topics(level >= metadata::kLevelWithSafeguards);
    for (const auto& [feature, level] : levels)
        records.push_back(metadata::feature_record(feature, level));
    take(std::move(records), [](const Error&, int64_t) {});
}

void Service::Core::stop_deciding(const Error& why) {
    head_.reset();
    fencings_.clear();
    balancing_.reset();
    link_progress_ = {};
    clocks_ = {};
    judge_ = Judge(options_.slow_ms);
    const auto& reason = failed_.code != ErrorCode::none ? failed_ : why;
    for (auto& p : std::exchange(pending_, {}))
        for (auto& done : p.done) done(reason, 0);
}

void Service::Core::failed(const base::Status& why) {
    failed_ = {ErrorCode::kafka_storage_error,
               "the metadata log can't be written: " + base::message(why)};
    stop_deciding(failed_);
    if (options_.on_failure) options_.on_failure(why);
}

void Service::Core::look_after() {
    timer_ = home_.after(kLook, [this] { look_after(); });
    step_voters();
    begin_deciding();
    if (!active()) return;
    if (sessions_.take_lost_majority(*head_, options_.now())) hand_over_for_lost_brokers();
    if (!active()) return;
    judge_.tick(*head_, sessions_, options_.now());
    for (const auto& broker : sessions_.expired(*head_, options_.now())) {
        if (!active()) return;
        const auto silent = sessions_.silence(*head_->broker(broker.id), options_.now());
        fence(broker, Failover::Reason::session_timeout, silent);
    }
    if (active()) make_first_users();
    if (active()) rebalance_if_due();
    if (active()) remove_expired_tokens_if_due();
    if (active()) balancing().tick();
    if (!active()) return;
    if (auto records = add_internal_replicas(state()); !records.empty())
        take(std::move(records), [](const Error&, int64_t) {});
}

void Service::Core::hand_over_for_lost_brokers() {
    const auto voters = quorum_->raft().configuration().voters;
    for (const auto& [voter, address] : voters) {
        if (voter == self_ || quorum_->transfer(voter)) continue;
        return spdlog::warn(
            "[controller {}] the majority of the brokers has fallen silent, handing over to "
            "controller {}",
            self_.id, voter.id);
    }
}

Balancing& Service::Core::balancing() {
    CHECK(active());
    if (!balancing_) balancing_ = std::make_shared<Balancing>(*this, shards_);
    return *balancing_;
}

void Service::Core::step_voters() {
    voters_.step(*quorum_, [this](const raft::Member& member) { return is_mere_broker(member); });
}

void Service::Core::make_first_users() {
    auto& users = options_.initial_users;
    if (users.empty()) return;
    // Passwords are not kept any longer than they are of use.
    if (is_past_first_users(*published_)) {
        if (published_->scram_users().empty())
            spdlog::info("ignored initial.users.file: this cluster has ACLs, or has had users");
        return users.clear();
    }
    auto records = first_users(state(), users, [this] {
        std::string random;
        for (int i = 0; i < 3; ++i) random += fmt::format("{:016x}", options_.draw());
        return identity::to_salt(identity::digest(identity::Hash::sha256, random));
    });
    if (records.empty()) return;
    take(
        std::move(records),
        [names = users.size()](const Error& error, int64_t) {
            if (error.code == ErrorCode::none)
                spdlog::info("created the first users of this cluster: {}", names);
        },
        "from initial.users.file");
}

void Service::Core::rebalance_if_due() {
    const auto configs = state().configs();
    const auto passed = options_.now() - rebalanced_at_;
    if (passed < configs.broker_int("leader.imbalance.check.interval.seconds") * 1000) return;
    if (!configs.broker_bool("auto.leader.rebalance.enable")) return;
    auto decision =
        rebalance(state(), configs.broker_int("leader.imbalance.per.broker.percentage"));
    if (!decision.more) rebalanced_at_ = options_.now();
    if (decision.records.empty()) return;
    take(
        std::move(decision.records), [](const Error&, int64_t) {}, "preferred leader election");
}

void Service::Core::remove_expired_tokens_if_due() {
    constexpr size_t at_once = 1000;
    const auto passed = options_.now() - tokens_checked_at_;
    if (passed < state().configs().broker_int("delegation.token.expiry.check.interval.ms")) return;
    auto records = remove_expired_tokens(state(), options_.wall_clock(), at_once);
    if (records.size() < at_once) tokens_checked_at_ = options_.now();
    if (records.empty()) return;
    take(
        std::move(records), [](const Error&, int64_t) {}, "expired");
}

void Service::Core::heard(const raft::Member& from) {
    const auto& leader = quorum_->standing().leader;
    if (leader && from == *leader) last_leader_ = {base::BrokerId{from.id}, options_.now()};
}

void Service::Core::process_gone(base::BrokerId id) {
    if (!active()) return;
    const auto* broker = head_->broker(id);
    if (broker == nullptr || broker->fenced) return;
    const Sessions::Broker gone{id, broker->epoch};
    const auto silent = sessions_.silence(*broker, options_.now());
    sessions_.lost(gone, options_.now());
    fence(gone, Failover::Reason::process_gone, silent);
}

void Service::Core::fence(const Sessions::Broker& broker, Failover::Reason reason,
                          base::InstantMs silent_ms) {
    if (fencings_.contains(broker.id)) return;
    fencings_[broker.id] = {
        .broker = broker,
        .leaderships = moving(broker.id, reason, silent_ms),
        .cause = reason == Failover::Reason::process_gone
                     ? "connection refused"
                     : fmt::format("session expired, no heartbeat for {} ms", silent_ms),
        .steps_left = head_->replica_counts(broker.id).replicas / kPartitionsPerFencingStep};
    if (fencings_.size() == 1) continue_fencing(broker.id);
}

/// One broker at a time, or two that are gone would pass their leaderships back and forth.
void Service::Core::continue_fencing(base::BrokerId id) {
    auto entry = fencings_.extract(id);
    if (!entry) return;
    Fencing& fencing = entry.mapped();
    const bool is_stale = stale_epoch(state(), id, fencing.broker.epoch).has_value();
    Records step = !is_stale && fencing.steps_left-- > 0
                       ? prepare_fencing(state(), id, fencing.position)
                       : Records();
    if (!step.empty() || !fencings_.empty())
        home_.post([self = shared_from_this(), next = step.empty()
                                                          ? fencings_.begin()->first
                                                          : id] { self->continue_fencing(next); });
    if (is_stale) return;
    if (step.empty())
        return take(
            std::move(fence_broker(state(), id, fencing.broker.epoch)->records),
            [this, leaderships = fencing.leaderships](const Error& error, int64_t) {
                if (leaderships && error.code == ErrorCode::none) moved(*leaderships);
            },
            std::move(fencing.cause));
    auto cause = fmt::format("broker {} is being fenced: {}", id.value, fencing.cause);
    fencings_.insert(std::move(entry));
    take(
        std::move(step), [](const Error&, int64_t) {}, std::move(cause));
}

std::optional<Service::Core::Moving> Service::Core::moving(base::BrokerId id,
                                                           Failover::Reason reason,
                                                           base::InstantMs silent_ms) {
    if (!options_.on_failover || !leads(*head_, id)) return std::nullopt;
    return Moving{reason, options_.now() - silent_ms};
}

void Service::Core::moved(const Moving& leaderships) {
    options_.on_failover({leaderships.reason, options_.now() - leaderships.since});
}

// ---------------------------------------------------------------------------------- what is
// decided

void Service::Core::take(Records records, Done done, std::string cause) {
    CHECK(active());
    if (records.empty()) {
        if (!pending_.empty()) {
            pending_.back().done.push_back(std::move(done));
            return;
        }
        return quorum_->read(once_confirmed(std::move(done)));
    }
    metadata::v1::Entry entry;
    auto delta = std::make_unique<metadata::Delta>(head_);
    Events access = access_events(records, *head_, cause);
    for (auto& r : records) {
        CHECK(delta->replay(r).ok()) << "a decision that does not fit: " << r.ShortDebugString();
        *entry.add_records() = std::move(r);
    }
    const auto position = quorum_->propose(entry.SerializeAsString());
    if (!position.ok()) return done(refused(position.error()), 0);
    if (!active()) return done(not_active(), 0);  // the log failed under it
    head_ = delta->apply({position->index, position->term});
    pending_.push_back(
        {*position, {}, {std::move(delta), head_, std::move(cause), std::move(access)}});
    pending_.back().done.push_back(std::move(done));
}

void Service::Core::take_independent(Done done, bool unconfirmed) {
    if (unconfirmed) return done({}, quorum_->image()->position().index);
    // While thousands of changes are replayed, the broker of this node would otherwise get no
    // response to its heartbeats, and lose its session.
    quorum_->confirm_leadership(once_confirmed(std::move(done)));
}

base::Function<void(bool)> Service::Core::once_confirmed(Done done) {
    return [self = shared_from_this(), done = std::move(done)](bool leads) mutable {
        done(leads ? Error{} : self->not_active(), self->quorum_->image()->position().index);
    };
}

void Service::Core::take_unconfirmed(Done done) {
    if (pending_.empty()) return take_independent(std::move(done), true);
    pending_.back().done.push_back(std::move(done));
}

void Service::Core::take_change(const raft::Change& change, Records records, Done done,
                                std::string cause) {
    const auto position = quorum_->change(change);
    if (!position.ok()) return done(refused(position.error()), 0);
    if (!active()) return done(not_active(), 0);  // the log failed under it
    pending_.push_back({*position, {}});
    if (!records.empty()) return take(std::move(records), std::move(done), std::move(cause));
    pending_.back().done.push_back(std::move(done));
}

base::Status Service::Core::apply(const Application& application) {
    if (!quorum_->standing().active) return base::unavailable(not_active().message);
    RETURN_IF_ERROR(voters_.apply(*quorum_, application, quorum_->image()->cluster_id().empty()));
    step_voters();
    begin_deciding();
    return base::ok();
}

void Service::Core::applied(const quorum::Quorum::Applied& applied) {
    std::vector<Done> settled;
    std::vector<Effect> effects;
    const auto index = applied.image->position().index;
    const auto& positions = applied.positions;
    while (!pending_.empty() && pending_.front().position.index <= index) {
        Pending first = std::move(pending_.front());
        pending_.pop_front();
        const auto at = first.position.index - (positions.empty() ? 0 : positions.front().index);
        const bool ours = at >= 0 && static_cast<size_t>(at) < positions.size() &&
                          positions[static_cast<size_t>(at)] == first.position;
        CHECK(ours) << "entry " << first.position.index << " of term " << first.position.term
                    << " was replaced while its proposer was active";
        if (first.effect.delta) effects.push_back(std::move(first.effect));
        for (auto& done : first.done) settled.push_back(std::move(done));
    }
    auto delta =
        applied.delta ? applied.delta : metadata::Delta::between(published_, applied.image);
    published_ = applied.image;
    publish(delta, std::move(settled), index);
    // Nobody waits for the log of what may be thousands of elections.
    for (const auto& e : effects) {
        tell(events_of(*e.delta, *e.after, e.cause));
        tell(e.access);
    }
    log_members();
}

void Service::Core::log_members() {
    const auto& raft = quorum_->raft();
    if (raft.log().configuration_index() > raft.committed()) return;
    if (raft.configuration() == logged_members_) return;
    // Every member follows the same configurations: the active controller alone tells of them.
    if (timer_) tell(events_of(logged_members_, raft.configuration()));
    logged_members_ = raft.configuration();
}

void Service::Core::publish(const std::shared_ptr<const metadata::Delta>& delta,
                            std::vector<Done> settled, int64_t index) {
    // Ends, and gives the answers, when the last subscriber lets go of it.
    struct Round {
        Round(std::shared_ptr<Core> c, std::vector<Done> d, int64_t i)
            : core(std::move(c)), settled(std::move(d)), index(i) {}
        ~Round() {
            if (settled.empty()) return;
            io::Shard& home = core->home_;
            home.post([settled = std::move(settled), index = index]() mutable {
                for (auto& done : settled) done({}, index);
            });
        }
        std::shared_ptr<Core> core;
        std::vector<Done> settled;
        int64_t index;
    };
    auto round = std::make_shared<Round>(shared_from_this(), std::move(settled), index);
    for (const auto& s : subscriptions_)
        s.shard->post([call = s.call, image = published_, delta, round] { (*call)(image, delta); });
}

void Service::Core::subscribe(io::Shard& shard, Subscriber subscriber) {
    auto call = std::make_shared<Subscriber>(std::move(subscriber));
    subscriptions_.push_back({&shard, call});
    shard.post([call, image = published_,
                delta = std::shared_ptr<const metadata::Delta>(metadata::Delta::between(
                    metadata::Image::empty(), published_))] { (*call)(image, delta); });
}

}  // namespace controller
