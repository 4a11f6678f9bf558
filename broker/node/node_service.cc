// Into service, and out of it.
#include <utility>

#include "absl/random/random.h"
#include "broker/console/console.h"
#include "broker/membership/clean_stop.h"
#include "broker/memory_limit.h"
#include "broker/node/node_parts.h"
#include "broker/replicas/assignments.h"
#include "broker/replicas/cleaning.h"
#include "broker/replicas/move_options.h"
#include "broker/replicas/set_aside.h"
#include "common/base/contains.h"
#include "common/config/view.h"
#include "common/io/descriptors.h"
#include "common/io/host.h"
#include "common/io/loopback.h"
#include "common/io/process.h"
#include "common/io/run_on.h"
#include "spdlog/spdlog.h"
#include "storage/producer_budget.h"

namespace broker {

namespace {

metadata::Broker description(const Settings& settings, const std::vector<uint16_t>& ports,
                             std::vector<base::Uuid> log_dirs) {
    metadata::Broker out;
    out.id = settings.id;
    absl::BitGen random;
    out.incarnation = base::Uuid::from_random(random(), random());
    out.rack = settings.rack;
    out.log_dirs = std::move(log_dirs);
    out.features = metadata::supported_features();
    for (size_t i = 0; i < settings.listeners.size(); ++i) {
        const auto& l = settings.listeners[i];
        const uint16_t port = l.advertised_port != 0 ? l.advertised_port : ports[i];
        out.endpoints.push_back({.listener = l.name, .host = l.advertised_host, .port = port});
    }
    return out;
}

/// Says why clients can't tell the two brokers apart at `own`; empty if they can. A listener on
/// loopback may be meant for local tools, so it counts only if all others are shared too, or if the
/// other broker has a real name and the same port. On that one's machine it then leads to that one.
std::string address_conflict(const metadata::Endpoint& own, const metadata::Broker& self,
                             const metadata::Broker& other) {
    const std::string address = io::host_port(own.host, own.port);
    const bool is_local = io::is_loopback(own.host);
    if (base::contains(other.endpoints, own) && (!is_local || other.endpoints == self.endpoints))
        return fmt::format("broker {} advertises its address {} too", other.id.value, address);
    for (const auto& theirs : other.endpoints)
        if (is_local && theirs.listener == own.listener && theirs.port == own.port &&
            !io::is_loopback(theirs.host))
            return fmt::format(
                "it advertises {}, which other machines can't reach, but broker {} advertises {}",
                address, other.id.value, io::host_port(theirs.host, theirs.port));
    return "";
}

std::optional<kafka::Degradation> shared_address(const metadata::Image& image,
                                                 const Settings& settings) {
    const auto* self = image.broker(settings.id);
    if (settings.single_endpoint || self == nullptr || self->fenced) return std::nullopt;
    for (const auto& [id, other] : image.brokers()) {
        if (id == settings.id || other->fenced) continue;
        for (const auto& own : self->endpoints)
            if (auto conflict = address_conflict(own, *self, *other); !conflict.empty())
                return kafka::Degradation{.cause = kafka::Degradation::shared_address,
                                          .directory = {},
                                          .message = std::move(conflict)};
    }
    return std::nullopt;
}

/// What a controlled shutdown moves, and what it can't.
void log_leaderships(const metadata::Image& image, base::BrokerId self, const std::string& label) {
    size_t to_move = 0, alone = 0;
    std::string first;
    for (const auto& [name, topic] : image.topics())
        for (const auto& p : topic->partitions) {
            if (p->leader != self) continue;
            if (p->isr.size() > 1) ++to_move;
            else if (alone++ == 0) first = name + "-" + std::to_string(p->index);
        }
    spdlog::info("{} controlled shutdown: moving {} leaderships to other brokers", label, to_move);
    if (alone > 0)
        spdlog::warn("{} controlled shutdown: {} partitions have no other in-sync replica, as {}",
                     label, alone, first);
}

}  // namespace

void Node::Parts::disconnect_replicas() {
    io::run_on(home(), [this] { replicates_ = false; });
    streams.stop();
}

std::vector<uint16_t> Node::Parts::ports() const {
    std::vector<uint16_t> out;
    out.reserve(listeners.size());
    for (const auto& listener : listeners) out.push_back(listener->port());
    return out;
}

base::Result<int64_t> Node::Parts::register_broker() {
    const char* const awaited = "for the active controller to register this broker";
    // No log is opened before this node's options count, and its clock is compared.
    RETURN_IF_ERROR(wait_until(awaited, [this] { return node_reporter->has_reported(); }));
    auto answer = std::make_shared<std::optional<kafka::Outcome<int64_t>>>();
    home().post([this, broker = description(settings, ports(), directories->log_dir_ids()),
                 answer] {
        registration->start(broker, member->cluster_id(), previous_epoch_,
                            [answer](const kafka::Outcome<int64_t>& epoch) { *answer = epoch; });
    });
    RETURN_IF_ERROR(wait_until(awaited, [&] { return answer->has_value(); }));
    if (!answer->value().ok())
        return base::precondition("broker registration failed: " + answer->value().error().message);
    return *answer->value();
}

base::Status Node::Parts::catch_up_to(int64_t index, const char* what) {
    auto there = std::make_shared<bool>(false);
    follower->when_at(index, home(), [there] { *there = true; });
    return wait_until(what, [&] { return *there; });
}

/// The index of the entry that says that it serves.
base::Result<int64_t> Node::Parts::enter_service() {
    auto index = std::make_shared<std::optional<int64_t>>();
    home().post([this, index] { registration->serve([index](int64_t at) { *index = at; }); });
    RETURN_IF_ERROR(wait_until("for the active controller to unfence this broker",
                               [&] { return index->has_value(); }));
    return **index;
}

/// After a forced recovery, a replica that the metadata does not assign here may be the only copy.
base::Status Node::Parts::keep_orphans(int64_t broker_epoch) {
    RecoveryGuard& recovery = member->recovery();
    if (!io::run_on(home(), [&] { return recovery.rejoining(); })) return base::ok();
    metadata::ImagePtr image;
    RETURN_IF_ERROR(wait_until("for the recovered metadata", [&] {
        image = member->service().image();
        return image->position().index >= broker_epoch;
    }));
    const auto assigned = [&](const base::TopicPartition& id) {
        const auto* p = image->stored_partition(id);
        return p != nullptr && has_replica(*p, settings.id);
    };
    RETURN_IF_ERROR(
        partitions->rename_orphans(assigned, fmt::format(".orphaned-{}", broker_epoch)));
    if (!directories->offline().empty()) return base::ok();  // repeated when those are back
    return io::run_on(home(), [&] { return recovery.finish_rejoin(); });
}

std::optional<kafka::Degradation> Node::Parts::check_memory() {
    auto shortage = memory_shortage(io::anonymous_bytes(), settings.memory_limit_bytes);
    io::set_short_of_memory(shortage.has_value());
    if (!shortage)
        shortage = producer_memory_shortage(
            storage::ProducerBudget::of_process().newest_forgotten(), io::wall_clock());
    const std::string message = shortage ? shortage->message : "";
    if (std::exchange(memory_message, message) != message && shortage)
        spdlog::warn("[node {}] low on memory: {}", settings.id.value, message);
    return shortage;
}

std::vector<kafka::Degradation> Node::Parts::collect_degradations() {
    const auto& service = member->service();
    auto out = health ? health->degradations() : controller_degradations(settings, service);
    if (auto foreign = member->foreign_calls().degradation(home().now()))
        out.push_back(*std::move(foreign));
    if (const auto status = io::check_descriptor_for_file("it can open no more files");
        !status.ok())
        out.push_back({.cause = kafka::Degradation::no_descriptors,
                       .directory = {},
                       .message = base::message(status)});
    if (auto shortage = check_memory()) out.push_back(*std::move(shortage));
    // A dedicated controller has no clients.
    if (auto full = connections ? connections->degradation(io::monotonic_clock()) : std::nullopt)
        out.push_back(*std::move(full));
    if (auto shared = shared_address(*service.image(), settings)) out.push_back(*std::move(shared));
    for (auto& symptom : client_symptoms.collect(home(), locals, *service.image(), settings.id))
        out.push_back(std::move(symptom));
    return out;
}

/// Takes this broker's place in the cluster: registered, logs recovered, then in service.
base::Status Node::Parts::join() {
    io::run_on(home(), [this] {
        node_reporter = std::make_unique<NodeReporter>(
            home(), *link, settings, member->service().self().incarnation,
            [this](kafka::ReportNodeRequest& report) {
                report.degradations = collect_degradations();
                monitor->set_degradations(report.degradations);
                if (share_environment) report.blocked_queues = share_environment->blocked_queues();
            });
    });
    if (!settings.cluster.broker) return base::ok();
    ASSIGN_OR_RETURN(const int64_t epoch, register_broker());
    monitor->enter(probes::Stage::recovering);
    RETURN_IF_ERROR(forget_clean_stop(*store));
    RETURN_IF_ERROR(keep_orphans(epoch));
    tiers->start(member->cluster_id(), epoch, *follower,
                 BucketCheck::place_of(settings.metadata_dir));
    load_reporter = std::make_shared<LoadReporter>(
        LoadReporter::Dependencies{settings, home(), *shards, *disk, *partitions, *link},
        [this](const metadata::Image& image, Throttled::Inflows inflows) {
            if (throttled.set_inflows(image, std::move(inflows)) && replicates_)
                streams.set_throttles(throttled.now());
        });
    member->service().subscribe(home(), [this](const auto& image, const auto& delta) {
        load_reporter->update(image);
        registry->set_image(image);
        partitions->limit_set_aside(set_aside_options(image, settings.id, settings.static_configs));
        producer_ids->follow_range(image->next_producer_id());
        partitions->set_move_options(move_options(*image, settings));
        partitions->background().set_min_bytes_per_s(
            config::ConfigView(*image, settings.id, settings.static_configs)
                .broker_int("background.io.min.bytes.per.second"));
        share_drain_gate->submit(image, delta);
        if (throttled.take(*image, *delta) && replicates_) streams.set_throttles(throttled.now());
        partitions->clean(cleaning_options(*image, settings.id, settings.static_configs));
    });
    RETURN_IF_ERROR(catch_up_to(epoch, "for the metadata up to this broker's registration"));
    io::wait_for([this](auto done) {
        follower->remove_strays({member->topics_at_open(), member->index_at_open()},
                                std::move(done));
    });
    const auto image = io::run_on(home(), [this] { return member->service().image(); });
    for (const auto& path : partitions->unclaimed([&image](const base::TopicPartition& id) {
             return image->stored_partition(id) != nullptr;
         }))
        spdlog::warn(
            "{} belongs to no topic of this cluster and is ignored. If the topic was deleted, "
            "remove the directory by hand; if not, metadata is missing",
            path);
    monitor->enter(probes::Stage::joining);
    ASSIGN_OR_RETURN(const int64_t served, enter_service());
    RETURN_IF_ERROR(catch_up_to(served, "for the metadata record that unfences this broker"));
    close_ports_while_blocked();
    partitions->maintain_every(std::chrono::seconds(5), settings.retention_check);
    partitions->scrub(settings.scrub, *donors);
    if (Local& first = *locals.front(); first.audit)
        audit_writer = std::make_unique<rpc::AuditWriter>(*services, first);
    registry->start();
    backups->start();
    rpc_service->open(*services, locals, *forwarder, *connections);
    member->set_serving(true);
    console_client = std::make_unique<KafkaClient>(*services, *locals.front());
    monitor->open_console([this](io::Shards& own) -> std::unique_ptr<ConsoleHandler> {
        return std::make_unique<console::Console>(*services, locals, own, *console_client);
    });
    return base::ok();
}

base::Status Node::Parts::listen() {
    for (const auto& l : settings.listeners) {
        ASSIGN_OR_RETURN(
            auto listener,
            io::Listener::start(*shards, l.host, l.port,
                                [this, name = l.name](std::unique_ptr<io::Stream> stream) {
                                    connections->accept(std::move(stream), name);
                                }));
        listeners.push_back(std::move(listener));
    }
    if (registry && settings.registry_listener) {
        ASSIGN_OR_RETURN(registry_listener,
                         schemas::Listener::start(settings, *access, *registry,
                                                  locals.front()->audit, aimed_faults.get()));
    }
    return base::ok();
}

void Node::Parts::stop_registry() {
    io::run_on(locals.front()->shard, [this] { registry_log->stop(); });
    registry->stop();
    if (registry_listener) registry_listener->stop();
}

base::Status Node::Parts::stop_broker() {
    constexpr std::chrono::seconds patience{5};
    constexpr std::chrono::seconds audit_timeout{1};
    if (aimed_faults) aimed_faults->stop();
    // Once now: when all brokers stop together, the topic soon has no leader.
    if (audit_writer) audit_writer->flush(audit_timeout);
    // Others lead first, while this one still serves.
    bool others = false;
    const int64_t epoch = io::wait_for<int64_t>([&](auto done) {
        home().post([this, patience, &others, done = std::move(done)]() mutable {
            const auto& image = *member->service().image();
            for (const auto& [id, broker] : image.brokers())
                others = others || (id != settings.id && image.active(id));
            const int64_t epoch = registration->epoch();
            if (!others || !image.active(settings.id)) {
                if (!others && epoch >= 0)
                    spdlog::info("{} controlled shutdown: no other broker is in service",
                                 registration->label());
                registration->stop();
                return done(epoch);
            }
            log_leaderships(image, settings.id, registration->label());
            registration->withdraw(patience,
                                   [epoch, done = std::move(done)]() mutable { done(epoch); });
        });
    });
    member->set_serving(false);
    io::run_on(home(), [this] { share_drain_gate->stop(); });
    // Who waits is answered while there are connections.
    io::run_on(home(), [this] { follower->elections().stop(); });
    if (others && settings.differences.applies(config::Difference::close_before_shutdown))
        connections->send_away();
    listeners.clear();
    cluster_links->stop();
    backups->stop();
    schema_validator->stop(*shards);
    request_worker->stop();
    request_thread->stop();
    transaction_links->stop();
    share_state->stop();
    rpc_service->stop();
    monitor->close_console();
    if (console_client) console_client->stop();
    io::run_on(home(), [this] { lost_leaders->stop(); });
    connections->stop();
    stop_registry();
    for (const auto& local : locals)
        io::run_on(local->shard, [&] { share_leaders->stop(local->shard); });
    if (audit_writer) {
        audit_writer->flush(audit_timeout);
        audit_writer->stop();
    }
    forwarder->stop();
    // Nothing is opened or handed to coordinators any more.
    io::wait_for([this](auto done) { follower->stop(std::move(done)); });
    const auto remove_all = [](auto& coordinators) {
        for (int32_t i = 0; i < coordinators.partitions(); ++i)
            io::wait_for([&](auto done) { coordinators.remove(i, std::move(done)); });
    };
    remove_all(*groups);
    remove_all(*transactions);
    remove_all(share_state->coordinators());
    disconnect_replicas();
    RETURN_IF_ERROR(partitions->close());
    for (const auto& log_dir : settings.log_dirs)
        RETURN_IF_ERROR(directories->set_journaled(log_dir, false));
    // Without an epoch it has opened no log, and how it stopped the time before still holds.
    return epoch < 0 ? base::ok() : put_clean_stop(*store, epoch);
}

base::Status Node::Parts::stop() {
    if (std::exchange(stopped, true) || !monitor) return base::ok();
    monitor->enter(probes::Stage::stopping);
    if (load_reporter) io::run_on(home(), [this] { load_reporter->stop(); });
    if (node_reporter) io::run_on(home(), [this] { node_reporter->stop(); });
    base::Status status;
    if (connections) status = stop_broker();
    else if (partitions) disconnect_replicas();
    if (tiers) tiers->stop();
    monitor->let_go();
    if (shards) shards->stop();
    if (link) io::run_on(home(), [this] { link->stop(); });
    if (freeze_recovery) io::run_on(home(), [this] { freeze_recovery->stop(); });
    if (member) member->stop();
    freeze_recovery.reset();
    follower.reset();
    share_state.reset();
    transactions.reset();
    transactions_outside.reset();
    transaction_links.reset();
    forwarder.reset();
    producer_ids.reset();
    registration.reset();
    groups.reset();
    partitions.reset();
    isr_changes.clear();
    shards.reset();
    connections.reset();
    link.reset();
    member.reset();
    return status;
}

}  // namespace broker
