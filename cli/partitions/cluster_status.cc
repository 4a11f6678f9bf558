#include "cli/partitions/cluster_status.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_join.h"
#include "cli/cluster/describe.h"
#include "cli/cluster/overview.h"
#include "cli/partitions/disks.h"
#include "common/kafka/link_summary.h"

namespace cli {
namespace {

/// Nothing while a broker is silent, which it would wait for.
std::vector<CatchUp> read_catch_ups(const Survey& survey, const Access& access, Deadline deadline,
                                    const kafka::MetadataResponse& metadata) {
    const auto is_silent = [&](const auto& broker) {
        const Witness* witness = survey.at({broker.host, static_cast<uint16_t>(broker.port)});
        return witness != nullptr && !witness->answers();
    };
    if (topics_out_of_sync(metadata).empty() || std::ranges::any_of(metadata.brokers, is_silent))
        return {};
    auto client = KafkaClient::connect(survey.best()->address.text(), access, deadline);
    return client.ok() ? measure_catch_ups(*client, metadata) : std::vector<CatchUp>();
}

std::vector<std::string> read_link_problems(const Survey& survey, const Access& access,
                                            Deadline deadline) {
    using Response = kafka::DescribeLinksResponse;
    const auto response = [&]() -> base::Result<Response> {
        ASSIGN_OR_RETURN(KafkaClient client,
                         KafkaClient::connect(survey.best()->address.text(), access, deadline));
        ASSIGN_OR_RETURN(const Connection* broker, client.any());
        if (!broker->serves(kafka::ApiKey::describe_links)) return Response();
        return client.call<Response>(kafka::DescribeLinksRequest());
    }();
    Response timed_out;
    timed_out.error_code = kafka::ErrorCode::request_timed_out;
    return kafka::link_problems(response.value_or(timed_out));
}

void add_backups(const Survey& survey, Health& health) {
    const Witness* best = survey.best();
    if (best == nullptr) return;
    auto backups = best->backups;
    if (!backups.ok()) {
        health.backups.problem = "the state of the backups is unknown";
        health.backups.advice = "For the cause: moldau backup list";
        return;
    }
    std::map<std::string, std::string> brokers_by_error;
    for (const Witness& broker : survey.witnesses)
        if (broker.backups.ok() && !broker.backups->bucket_error.empty())
            brokers_by_error[broker.backups->bucket_error] += broker.address.text() + ", ";
    for (const Witness& broker : survey.witnesses)
        if (broker.backups.ok() && backups->tier_error.empty())
            backups->tier_error = broker.backups->tier_error;
    backups->bucket_error = absl::StrJoin(
        brokers_by_error, "; ",
        [](std::string* out, const auto& entry) { *out += "at " + entry.second + entry.first; });
    health.backups = kafka::backup_status(*backups, io::wall_clock());
    if (const auto* last = kafka::last_good_backup(*backups)) health.last_backup_ms = last->time_ms;
}

Health assess(const Survey& survey, base::Result<ClusterOverview> overview,
              const BalanceStatus& balance) {
    if (!overview.ok()) return health_of(survey, overview.status(), {}, balance);
    Health health = health_of(survey, std::move(overview->metadata), overview->min_isr, balance);
    health.has_node_reports = overview->from_controller;
    health.config_warnings = std::move(overview->config_warnings);
    health.clock_problems = std::move(overview->clock_problems);
    health.degradations = std::move(overview->degradations);
    health.blocked_queues = std::move(overview->blocked_queues);
    return health;
}

/// From the broker that knows most.
base::Result<ClusterOverview> read_overview(const Survey& survey, const Access& access,
                                            Deadline deadline, BalanceStatus& balance) {
    const Witness* best = survey.best();
    if (best == nullptr) return base::unavailable("no broker answers");
    ASSIGN_OR_RETURN(KafkaClient client,
                     KafkaClient::connect(best->address.text(), access, deadline));
    if (best->quorum) balance = balance_status_or_empty(client, kafka::BalanceQuery::plan);
    ClusterOverview overview;
    if (best->quorum || !best->quorum_known) {
        ASSIGN_OR_RETURN(overview, client.retry([&] { return cluster_overview(client, false); }));
    } else {
        ASSIGN_OR_RETURN(overview.metadata,
                         client.retry([&] { return client.metadata(std::nullopt); }));
    }
    auto& metadata = overview.metadata;
    remove_pending_copies(balance, metadata);
    // A move may have begun since the status was read.
    if (!balance.state.empty() && !topics_out_of_sync(metadata).empty())
        remove_pending_copies(balance_status_or_empty(client, kafka::BalanceQuery::plan), metadata);
    RETURN_IF_ERROR(
        client.retry([&] { return overview.load_min_isr(client, topics_out_of_sync(metadata)); }));
    return overview;
}

}  // namespace

base::Result<Health> read_health(const Common& common) {
    const Deadline deadline = common.deadline();
    ASSIGN_OR_RETURN(const auto named, parse_endpoints(common.bootstrap));
    ASSIGN_OR_RETURN(const Access access, read_access(common.command_config, common.properties));
    const Survey survey = cli::survey(named, access, common.timeout() * 2 / 5);  // twice, at most
    BalanceStatus balance;
    auto overview = read_overview(survey, access, deadline, balance);
    if (overview.ok()) drop_unfinished_replicas(*overview);
    // The controller's overview needs the same right as the links.
    auto link_problems = overview.ok() && overview->from_controller
                             ? read_link_problems(survey, access, deadline)
                             : std::vector<std::string>();
    auto catch_ups = overview.ok() ? read_catch_ups(survey, access, deadline, overview->metadata)
                                   : std::vector<CatchUp>();
    Health health = assess(survey, std::move(overview), balance);
    health.catch_ups = std::move(catch_ups);
    health.link_problems = std::move(link_problems);
    add_backups(survey, health);
    return health;
}

}  // namespace cli
