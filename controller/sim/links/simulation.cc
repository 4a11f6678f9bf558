#include "controller/sim/links/simulation.h"

#include <algorithm>
#include <iterator>

#include "common/config/link_options.h"
#include "common/metadata/features.h"

namespace controller::sim {

using base::BrokerId;
using base::CopyState;

rights::Acl LinkSimulation::acl(int number) {
    return {{rights::ResourceType::topic, "t"},
            "User:u" + std::to_string(number),
            "*",
            rights::Operation::read,
            rights::Permission::allow};
}

rights::QuotaEntity LinkSimulation::user(int number) {
    return {.user = "u" + std::to_string(number)};
}

LinkSimulation::LinkSimulation(uint64_t seed, bool trace) : world_(seed, trace) {
    cluster_.replay(
        {metadata::feature_record(metadata::kMetadataVersion, metadata::kLevelWithSafeguards),
         metadata::acl_record(acl(local)),
         metadata::quota_record(quota, user(local), local_limit)});
    for (const char* name : {"a", "b", "c"})
        source_[name] = {cluster_.next_id(), std::vector<Log>(1 + world_.draw() % 2)};
    decide(kafka::AlterLinkRequest{
        .name = "old",
        .source_cluster_id = "source",
        .options = {{"bootstrap.servers", "source:9092"}, {"topics.exclude", "c"}}});
    images_.fill(cluster_.image());
}

std::optional<std::string> LinkSimulation::run() {
    constexpr int steps = 600;
    for (int i = 0; i < steps && !violation_; ++i) step();
    if (!violation_) settle();
    return violation_;
}

void LinkSimulation::step() {
    const auto until = world_.now() + 10;
    while (world_.step(until)) {
    }
    const BrokerId broker{static_cast<int32_t>(world_.below(brokers))};
    if (calm_ || world_.chance(50)) images_[static_cast<size_t>(broker.value)] = cluster_.image();
    lead(broker);
    if (world_.chance(60)) supervise(broker);
    if (calm_) return;
    if (world_.chance(40)) change_source();
    elect();
    if (world_.chance(7)) operate();
}

/// Once faults end, a failover makes every topic writable.
void LinkSimulation::settle() {
    constexpr int steps = 100;
    calm_ = true;
    for (int i = 0; i < steps; ++i) step();
    decide(kafka::AlterLinkRequest{.name = "old", .action = Action::failover});
    for (int i = 0; i < steps; ++i) step();
    for (const auto& [name, topic] : cluster_.image()->topics())
        expect(!metadata::is_read_only_copy(*topic), name + " is read-only after a failover");
    expect(
        metadata::hash(*through_a_snapshot(*cluster_.image())) == metadata::hash(*cluster_.image()),
        "a snapshot changes the metadata");
}

void LinkSimulation::change_source() {
    auto& [name, topic] = *std::next(source_.begin(), world_.below(std::ssize(source_)));
    const auto copy = cluster_.image()->topic(name);
    const CopyState state = copy ? copy->copy->state : CopyState::copying;
    // The operator stops the producers for a promotion, and restarts them if it is abandoned.
    if (state == CopyState::copying || state == CopyState::paused) topic.written = true;
    else if (world_.chance(50)) topic.written = false;
    Log& log = topic.logs[world_.draw() % topic.logs.size()];
    if (world_.chance(2)) log.broken = true;
    if (world_.chance(10)) ++topic.retention_ms;
    if (const int number = static_cast<int>(world_.below(3));
        world_.chance(20) && source_rights_.erase(number) == 0)
        source_rights_.insert(number);
    if (!topic.written) return;
    log.source_end += world_.below(4);
    if (topic.logs.size() < 4 && world_.chance(state == CopyState::draining ? 30 : 1))
        topic.logs.push_back({.source_end = 1});
}

void LinkSimulation::elect() {
    for (const auto& [name, topic] : cluster_.image()->topics()) {
        if (!world_.chance(topic->copy->state == CopyState::stopping ? 30 : 3)) continue;
        const metadata::Partition& p = *topic->partitions[world_.draw() % topic->partitions.size()];
        metadata::Partition next = p;
        next.leader = p.replicas[world_.draw() % p.replicas.size()];
        ++next.leader_epoch;
        return commit({metadata::partition_change_record(topic->id, p, next)});
    }
}

void LinkSimulation::operate() {
    constexpr Action actions[] = {
        Action::pause,   Action::resume,  Action::resume,   Action::resume,  Action::promote,
        Action::promote, Action::promote, Action::promote,  Action::reverse, Action::reverse,
        Action::reverse, Action::alter,   Action::failover, Action::remove};
    kafka::AlterLinkRequest request{.name = "old",
                                    .action = actions[world_.draw() % std::size(actions)]};
    const std::string topic = std::next(source_.begin(), world_.below(std::ssize(source_)))->first;
    if (request.action == Action::reverse) return reverse(topic);
    if (request.action == Action::alter)
        request.options = {{"topics.exclude", world_.chance(50) ? "c" : ""}};
    else if (world_.chance(50)) request.topics = {{topic}};
    send(request);
}

/// The source has been a copy of this topic meanwhile, and was cut over in turn.
void LinkSimulation::reverse(const std::string& name) {
    const auto topic = cluster_.image()->topic(name);
    if (!topic || metadata::is_read_only_copy(*topic)) return;
    kafka::AlterLinkRequest::Reversal reversal{name, topic->id, source_.at(name).id, {}};
    // Sometimes the operator uses the ends of an older cut-over.
    const int64_t shift = world_.chance(15) ? -1 : world_.below(3);
    for (const auto& p : topic->partitions)
        reversal.copied_ends.push_back(
            std::max<int64_t>(0, metadata::copied_partition(*topic, p->index).copied_end + shift));
    send(kafka::AlterLinkRequest{.name = "old",
                                 .action = Action::reverse,
                                 .source_cluster_id = "source",
                                 .options = {{"bootstrap.servers", "source:9092"}},
                                 .reversals = {reversal}});
}

void LinkSimulation::lead(BrokerId broker) {
    const metadata::ImagePtr image = images_[static_cast<size_t>(broker.value)];
    kafka::ReportCopiesRequest report{.broker_id = broker.value, .broker_epoch = 1};
    for (const auto& [name, topic] : image->topics())
        for (const auto& p : topic->partitions)
            if (p->leader == broker) lead(*topic, *p, report);
    if (!report.events.empty()) send(report);
}

void LinkSimulation::lead(const metadata::Topic& topic, const metadata::Partition& p,
                          kafka::ReportCopiesRequest& report) {
    using Kind = kafka::ReportCopiesRequest::Kind;
    Log& log = source_.at(topic.name).logs[static_cast<size_t>(p.index)];
    const auto& copied = metadata::copied_partition(topic, p.index);
    if (p.leader_epoch < log.epoch) return;
    if (p.leader_epoch > log.epoch) {
        // A new leader has what is committed, and perhaps an uncommitted tail of an earlier one.
        log.epoch = p.leader_epoch;
        log.end = std::min(log.source_end, log.committed + world_.below(3));
        if (copied.copied_end >= 0) log.end = log.committed;
    }
    if (world_.chance(70)) log.committed = log.end;
    kafka::ReportCopiesRequest::Event event{.topic_id = topic.id,
                                            .partition_index = p.index,
                                            .leader_epoch = p.leader_epoch,
                                            .state_epoch = topic.copy->epoch,
                                            .offset = log.committed};
    if (base::is_fetching(topic.copy->state) && !copied.failed()) {
        event.failure = base::CopyFailure::diverged;
        if (log.broken) report.events.push_back(event);
        else log.end = std::min(log.source_end, log.end + 1 + world_.below(5));
    } else if (topic.copy->state == CopyState::stopping && copied.copied_end < 0 &&
               log.committed == log.end) {
        event.kind = Kind::stopped;
        report.events.push_back(event);
    }
}

/// Any broker may take itself for the supervisor.
void LinkSimulation::supervise(BrokerId broker) {
    using Promotion = kafka::SyncLinkRequest::Promotion;
    const metadata::ImagePtr image = images_[static_cast<size_t>(broker.value)];
    const auto link = image->link("old");
    if (!link) return;
    const auto filter = config::parse_link_options(link->options)->topics;
    kafka::SyncLinkRequest request{.broker_id = broker.value,
                                   .broker_epoch = 1,
                                   .name = link->name,
                                   .link_id = link->id,
                                   .link_epoch = link->epoch};
    for (const auto& [name, topic] : source_)
        if (filter.matches(name) && world_.chance(10))
            request.topics.push_back({name,
                                      topic.id,
                                      static_cast<int32_t>(topic.logs.size()),
                                      {{"retention.ms", std::to_string(topic.retention_ms)}}});
    for (const auto& topic : metadata::topics_of(*image, *link))
        if (topic->copy->state == CopyState::draining) add_transition(*topic, request);
    if (link->state == base::LinkState::promoting)
        request.promotion = world_.chance(4) ? Promotion::failed : Promotion::finished;
    request.promotion_error = "timed out";
    if (world_.chance(10)) add_rights(request);
    send(request);
}

void LinkSimulation::add_transition(const metadata::Topic& topic, kafka::SyncLinkRequest& request) {
    using Step = kafka::SyncLinkRequest::Step;
    const SourceTopic& source = source_.at(topic.name);
    const bool drained =
        !source.written && std::ranges::all_of(topic.partitions, [&](const auto& p) {
            const Log& log = source.logs[static_cast<size_t>(p->index)];
            return log.committed == log.source_end;
        });
    const bool timed_out = world_.chance(6);
    if (timed_out || drained)
        request.transitions.push_back({topic.id, topic.copy->epoch,
                                       timed_out ? Step::drain_failed : Step::drained,
                                       static_cast<int32_t>(source.logs.size()), "timed out"});
}

/// Leaves it to the controller to spare what the link has not created.
void LinkSimulation::add_rights(kafka::SyncLinkRequest& request) {
    for (int number = 0; number < 3; ++number) {
        const rights::Acl a = acl(number);
        const bool exists = source_rights_.contains(number);
        (exists ? request.added_acls : request.removed_acls)
            .push_back({static_cast<int8_t>(a.pattern.type), a.pattern.name,
                        static_cast<int8_t>(a.pattern.kind), a.principal, a.host,
                        static_cast<int8_t>(a.operation), static_cast<int8_t>(a.permission)});
        request.quotas.push_back(
            {{{"user", user(number).user}}, std::string(rights::name(quota)), 1000, !exists});
    }
}

template <class Request>
void LinkSimulation::send(const Request& request) {
    const int copies = calm_ ? 1 : world_.chance(10) ? 0 : world_.chance(25) ? 2 : 1;
    for (int i = 0; i < copies; ++i)
        world_.after(world_.below(!calm_ && world_.chance(30) ? 900 : 20),
                     [this, request] { decide(request); });
}

void LinkSimulation::decide(const kafka::AlterLinkRequest& request) {
    auto d = alter_link(cluster_.state(), request, cluster_.next_id(), world_.now());
    world_.trace("action %d: %s", static_cast<int>(request.action),
                 d.response.error_message.value_or("ok").c_str());
    commit(std::move(d.records));
}

void LinkSimulation::decide(const kafka::ReportCopiesRequest& request) {
    commit(report_copies(cluster_.state(), request, world_.now()).records);
}

void LinkSimulation::decide(const kafka::SyncLinkRequest& request) {
    const auto ids = cluster_.next_ids(request.topics.size());
    commit(sync_link(cluster_.state(), request, ids, world_.now()).records, &request);
}

}  // namespace controller::sim
