// The nodes' reports, and the overview that shows them.
#include "controller/service/overview.h"

#include <algorithm>
#include <set>

#include "common/base/phrases.h"
#include "common/config/shared_options.h"
#include "common/io/trusted_clock.h"
#include "common/kafka_client/quorum.h"
#include "common/metadata/broker_flags.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/partition_state.h"
#include "controller/decisions/deleted_topics.h"
#include "controller/decisions/shared_defaults.h"
#include "controller/service/decide.h"
#include "spdlog/fmt/fmt.h"

namespace controller {

namespace {

/// The nodes whose clocks are expected: voters, and brokers in service.
size_t expected_clocks(Service::Core& core) {
    std::set<int32_t> ids;
    for (const auto& [member, address] : core.quorum().raft().configuration().voters)
        ids.insert(member.id);
    for (const auto& [id, broker] : core.head()->brokers())
        if (!broker->fenced) ids.insert(id.value);
    return ids.size();
}

void report_own_clock(Service::Core& core) {
    core.clocks().report(base::BrokerId{core.self().id}, core.wall_clock(), core.now());
}

/// A node gets a vote by itself only as a founder, or in place of a voter.
void warn_of_missing_votes(Service::Core& core, std::vector<std::string>& warnings) {
    const auto& configuration = core.quorum().raft().configuration();
    for (const auto& [member, address] : configuration.learners)
        if (core.is_connected_controller(member) && !configuration.promised.contains(member))
            warnings.push_back(fmt::format(
                "node {0} is configured as a controller, but is only an observer, so the quorum "
                "has {1} voter{2}. To let it vote: moldau controller add {0}. Otherwise set "
                "process.roles=broker there, and take it out of controller.quorum.voters",
                member.id, configuration.voters.size(),
                configuration.voters.size() == 1 ? "" : "s"));
}

/// As in Kafka, a factor that is set holds even if the cluster is too small for it.
void warn_of_unmet_factors(const State& state, std::vector<std::string>& warnings) {
    const auto configs = state.configs();
    const auto brokers = std::ssize(state.image.brokers());
    const auto warn = [&](std::string_view option, std::string_view topic) {
        if (configs.broker(option).source != config::ConfigSource::fallback &&
            configs.broker_int(option) > brokers)
            warnings.push_back(fmt::format("{}={}, but the cluster has {}, so {} can't be created",
                                           option, configs.broker_int(option),
                                           base::counted(brokers, "broker"), topic));
    };
    warn("default.replication.factor", "a topic with that default");
    for (const auto& topic : metadata::internal_topics)
        if (topic.writer == metadata::TopicPolicy::Writer::coordinator &&
            !state.image.topic(std::string(topic.name)))
            warn(topic.replication_factor_option, topic.name);
}

kafka::Overview overview_of_nodes(Service::Core& core) {
    kafka::Overview out{.present = true,
                        .config_warnings = config_warnings(core.state().image),
                        .clock_problems = core.clocks().problems(expected_clocks(core)),
                        .degradations = core.node_health().degradations(core.now()),
                        .blocked_queues = core.node_health().blocked_queues(core.now())};
    warn_of_missing_votes(core, out.config_warnings);
    warn_of_unmet_factors(core.state(), out.config_warnings);
    return out;
}

}  // namespace

Decided<kafka::ReportNodeResponse> decide(Service::Core& core,
                                          const kafka::ReportNodeRequest& request) {
    Decided<kafka::ReportNodeResponse> out;
    out.unconfirmed = true;
    const base::BrokerId id{request.node_id};
    report_own_clock(core);
    core.clocks().report(id, request.wall_clock_ms, core.now());
    const auto cluster = core.clocks().cluster_time(expected_clocks(core), core.now());
    out.response = {.cluster_time_ms = cluster.time, .by_majority = cluster.by_majority};

    const auto& members = core.quorum().raft().configuration();
    // A node that was removed or replaced may still be running.
    if (members.find_id(request.node_id) != raft::Member{request.node_id, request.disk}) return out;
    core.node_health().report(id, request.degradations, core.now());
    core.node_health().report_blocked(id, request.blocked_queues, core.now());
    core.node_health().report_memory_limit(id, request.memory_limit_bytes);
    config::Configs options;
    for (const auto& option : request.options) options[option.name] = option.value;
    out.records = report_file(
        core.state(), id, {request.disk, request.is_broker, config::shared_entries(options)},
        [&](base::BrokerId other, const metadata::NodeFile& file) {
            return file.is_broker ? core.clocks().has_reported(other) : members.has_id(other.value);
        });
    out.cause = "configuration of node " + std::to_string(id.value);
    // A node reports only once its trusted clock has been resumed, and then every two seconds.
    if (out.records.empty() && id.value == core.self().id && cluster.by_majority) {
        out.records =
            erase_expired_topics(core.state(), std::min(io::trusted_clock(), cluster.time));
        out.cause = "past deleted.topic.retention.ms, or too many topics are deleted";
    }
    return out;
}

base::TimestampMs deletion_time(Service::Core& core) {
    report_own_clock(core);
    return core.clocks().latest_cluster_time(expected_clocks(core), core.now());
}

kafka::Overview overview_of(Service::Core& core) {
    using metadata::plain_ids;
    const State state = core.state();
    const metadata::PartitionStates states(state.image, state.static_configs);
    kafka::Overview out = overview_of_nodes(core);
    for (const auto& [name, topic] : state.image.topics()) {
        out.topics.push_back(
            {name, metadata::topic_policy(*topic).listed_as_internal, states.min_isr(*topic), {}});
        for (const auto& p : topic->partitions)
            out.topics.back().partitions.push_back(
                {p->leader.value, plain_ids(p->replicas), plain_ids(p->isr),
                 plain_ids(metadata::unavailable_replicas(state.image, *p))});
    }
    return out;
}

std::optional<kafka::Symptoms> Service::symptoms() const {
    if (!core_->active()) return std::nullopt;
    kafka::Symptoms out = kafka::symptoms_of(overview_of_nodes(*core_));
    out.controller = self().id;
    out.out_of_service = metadata::brokers_out_of_service(*image());
    const auto described = decide(*core_, kafka_client::quorum_request());
    if (const auto quorum = kafka_client::read_quorum(described.response); quorum.ok())
        out.unheard = unheard_voters(*quorum);
    return out;
}

}  // namespace controller
