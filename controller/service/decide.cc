#include "controller/service/decide.h"

#include "common/config/balancer_options.h"
#include "common/metadata/broker_flags.h"
#include "common/metadata/records.h"
#include "controller/balancer/guards.h"
#include "controller/decisions/brokers.h"
#include "controller/decisions/configs.h"
#include "controller/decisions/deleted_topics.h"
#include "controller/decisions/elections.h"
#include "controller/decisions/features.h"
#include "controller/decisions/links.h"
#include "controller/decisions/log_reports.h"
#include "controller/decisions/partitions.h"
#include "controller/decisions/reassignments.h"
#include "controller/decisions/security.h"
#include "controller/decisions/tenant_limits.h"
#include "controller/decisions/tiers.h"
#include "controller/decisions/tokens.h"
#include "controller/decisions/topics.h"
#include "controller/service/authorization.h"
#include "controller/service/overview.h"
#include "controller/service/refusals.h"
#include "spdlog/spdlog.h"

namespace controller {

namespace {

using kafka::ErrorCode;

template <class Response>
Decided<Response> decided(Decision<Response> decision, std::string cause = {}) {
    return {{.records = std::move(decision.records), .cause = std::move(cause)},
            std::move(decision.response)};
}

/// Something that rises with each topic: where its placement begins.
uint64_t start_of(Service::Core& core) {
    return static_cast<uint64_t>(core.state().image.partition_count());
}

/// Returns nothing for a client that ACLs don't confine. The result refers to the image.
std::optional<Tenant> tenant_of(const metadata::Image& image, const Requester& client) {
    if (client.principal.empty() || client.acl_check == AclCheck::none ||
        client.acl_check == AclCheck::unspecified)
        return std::nullopt;
    using enum rights::Operation;
    static constexpr auto topic = rights::ResourceType::topic;
    static constexpr auto to_create = kafka::right(kafka::ApiKey::create_topics, create, topic);
    static constexpr auto to_grow = kafka::right(kafka::ApiKey::create_partitions, alter, topic);
    return Tenant{client.principal,
                  [check = ControllerCheck(image, client, std::nullopt)](std::string_view name) {
                      return check.may(to_create, name) || check.may(to_grow, name);
                  }};
}

metadata::Broker broker_of(const kafka::BrokerRegistrationRequest& request) {
    metadata::Broker out;
    out.id = base::BrokerId{request.broker_id};
    out.incarnation = request.incarnation_id;
    out.rack = request.rack;
    out.log_dirs = request.log_dirs;
    for (const auto& l : request.listeners)
        out.endpoints.push_back({.listener = l.name, .host = l.host, .port = l.port});
    for (const auto& f : request.features)
        out.features[f.name] = {f.min_supported_version, f.max_supported_version};
    return out;
}

/// An approval that is requested again changes nothing, but the cluster may have changed since.
template <class Request>
Records repeated_approvals(const metadata::Image& image, const Request& request) {
    Records out;
    for (const auto& resource : request.resources) {
        const auto id = metadata::parse_broker(resource.resource_name);
        if (resource.resource_type != v1::RESOURCE_BROKER || !id ||
            !metadata::stop_approved(image, *id))
            continue;
        for (const auto& c : resource.configs)
            if (c.name == config::broker_stop_approved && c.value == "true")
                out.push_back(metadata::broker_config_record(*id, c.name, c.value));
    }
    return out;
}

/// Rejects the whole request if it takes brokers out of service that the cluster needs.
template <class Request, class Decide>
auto decide_guarded(Service::Core& core, Request request, Decide decide_configs) {
    const bool validate_only = std::exchange(request.validate_only, false);
    auto decision = decide_configs(core.state(), request);
    balancer::Voters voters;
    for (const auto& [member, address] : core.quorum().raft().configuration().voters)
        voters[base::BrokerId{member.id}] = member == core.self() || core.features_of(member);
    Records to_check = repeated_approvals(core.state().image, request);
    to_check.insert(to_check.end(), decision.records.begin(), decision.records.end());
    if (const auto error =
            balancer::check_broker_flags(core.state(), to_check, voters, core.balancing().loads()))
        decision = {{}, controller::refused(request, *error)};
    if (validate_only) decision.records.clear();
    return decided(std::move(decision));
}

void add_sentence(Service::Core& core, base::BrokerId broker,
                  Decided<kafka::BrokerHeartbeatResponse>& out) {
    auto sentence = core.judge().sentence(core.state(), broker, core.next_index());
    if (sentence.records.empty()) return;
    out.records = std::move(sentence.records);
    out.cause = std::move(sentence.cause);
    out.moving = core.moving(broker, Failover::Reason::unfit, 0);
    out.response.is_fenced = sentence.fences;
}

CreationLimits creation_limits(Service::Core& core, const Requester& client) {
    return {core.state(), tenant_of(core.state().image, client),
            core.node_health().memory_limits()};
}

}  // namespace

Decided<kafka::CreateTopicsResponse> decide(Service::Core& core,
                                            const kafka::CreateTopicsRequest& request,
                                            const Requester& client, const AdmitMutations& admit) {
    std::vector<base::TopicId> ids(request.topics.size());
    for (auto& id : ids) id = core.draw_uuid();
    CreationLimits limits = creation_limits(core, client);
    return decided(create_topics(core.state(), request, ids, start_of(core), admit, &limits));
}

Decided<kafka::DeleteTopicsResponse> decide(Service::Core& core,
                                            const kafka::DeleteTopicsRequest& request,
                                            const Requester&, const AdmitMutations& admit) {
    return decided(delete_topics(core.state(), request, deletion_time(core), admit));
}

Decided<kafka::AlterDeletedTopicResponse> decide(Service::Core& core,
                                                 const kafka::AlterDeletedTopicRequest& request) {
    return decided(alter_deleted_topic(core.state(), request));
}

Decided<kafka::DescribeDeletedTopicsResponse> decide(
    Service::Core& core, const kafka::DescribeDeletedTopicsRequest& request) {
    return {{}, describe_deleted_topics(core.state(), request)};
}

Decided<kafka::CreatePartitionsResponse> decide(Service::Core& core,
                                                const kafka::CreatePartitionsRequest& request,
                                                const Requester& client,
                                                const AdmitMutations& admit) {
    CreationLimits limits = creation_limits(core, client);
    return decided(create_partitions(core.state(), request, start_of(core), /*by_link=*/false,
                                     admit, &limits));
}

Decided<kafka::AlterConfigsResponse> decide(Service::Core& core,
                                            const kafka::AlterConfigsRequest& request) {
    return decide_guarded(core, request, alter_configs);
}

Decided<kafka::IncrementalAlterConfigsResponse> decide(
    Service::Core& core, const kafka::IncrementalAlterConfigsRequest& request) {
    return decide_guarded(core, request, incremental_alter_configs);
}

Decided<kafka::AlterPartitionResponse> decide(Service::Core& core,
                                              const kafka::AlterPartitionRequest& request) {
    return decided(alter_partitions(core.state(), request),
                   fmt::format("requested by leader {}", request.broker_id));
}

Decided<kafka::ReportLogsResponse> decide(Service::Core& core,
                                          const kafka::ReportLogsRequest& request) {
    return decided(report_logs(core.state(), request),
                   fmt::format("log report of broker {}", request.broker_id));
}

Decided<kafka::CommitTierResponse> decide(Service::Core& core,
                                          const kafka::CommitTierRequest& request) {
    return decided(commit_tier(core.state(), request));
}

Decided<kafka::ReportBucketResponse> decide(Service::Core& core,
                                            const kafka::ReportBucketRequest& request) {
    return decided(report_bucket(core.state(), request));
}

Decided<kafka::ElectLeadersResponse> decide(Service::Core& core,
                                            const kafka::ElectLeadersRequest& request) {
    return decided(elect_leaders(core.state(), request), "requested by ElectLeaders");
}

Decided<kafka::AlterPartitionReassignmentsResponse> decide(
    Service::Core& core, const kafka::AlterPartitionReassignmentsRequest& request) {
    return decided(alter_reassignments(core.state(), request), "reassignment");
}

Decided<kafka::ListPartitionReassignmentsResponse> decide(
    Service::Core& core, const kafka::ListPartitionReassignmentsRequest& request) {
    auto response = list_reassignments(core.state(), request);
    if (request.balance != kafka::BalanceQuery::none)
        response.balance = core.balancing().status(request.balance == kafka::BalanceQuery::plan);
    if (request.overview) response.overview = overview_of(core);
    return {{}, std::move(response)};
}

Decided<kafka::ReportLoadResponse> decide(Service::Core& core,
                                          const kafka::ReportLoadRequest& request) {
    const base::BrokerId id{request.broker_id};
    if (const auto error = stale_epoch(core.state(), id, request.broker_epoch))
        return {{.unconfirmed = true}, controller::refused(request, *error)};
    core.balancing().report(request);
    Verdict out{.records = erase_topics(core.state().image, request.topics_to_erase),
                .unconfirmed = true};
    if (out.records.empty()) out.records = set_cordoned(core.state(), id, request.cordoned);
    else out.cause = fmt::format("broker {} is short of disk space", id.value);
    return {std::move(out), {}};
}

Decided<kafka::AlterLinkResponse> decide(Service::Core& core,
                                         const kafka::AlterLinkRequest& request) {
    return decided(alter_link(core.state(), request, core.draw_uuid(), core.wall_clock()));
}

Decided<kafka::DescribeLinksResponse> decide(Service::Core& core,
                                             const kafka::DescribeLinksRequest& request) {
    return {{}, core.link_progress().describe(core.state().image, request, core.now())};
}

Decided<kafka::ReportCopiesResponse> decide(Service::Core& core,
                                            const kafka::ReportCopiesRequest& request) {
    auto out = decided(report_copies(core.state(), request, core.wall_clock()));
    if (out.response.error_code == ErrorCode::none)
        core.link_progress().report(core.state().image, request, core.now());
    out.unconfirmed = request.events.empty();
    return out;
}

Decided<kafka::SyncLinkResponse> decide(Service::Core& core,
                                        const kafka::SyncLinkRequest& request) {
    std::vector<base::TopicId> ids(request.topics.size());
    for (auto& id : ids) id = core.draw_uuid();
    core.link_progress().report(core.state().image, request, core.now());
    return decided(sync_link(core.state(), request, ids, core.wall_clock()),
                   "requested by link " + request.name);
}

Decided<kafka::AlterUserScramCredentialsResponse> decide(
    Service::Core& core, const kafka::AlterUserScramCredentialsRequest& request) {
    return decided(alter_scram_credentials(core.state(), request));
}

Decided<kafka::CreateAclsResponse> decide(Service::Core& core,
                                          const kafka::CreateAclsRequest& request) {
    return decided(create_acls(core.state(), request));
}

Decided<kafka::DeleteAclsResponse> decide(Service::Core& core,
                                          const kafka::DeleteAclsRequest& request) {
    return decided(delete_acls(core.state(), request));
}

Decided<kafka::AlterClientQuotasResponse> decide(Service::Core& core,
                                                 const kafka::AlterClientQuotasRequest& request) {
    return decided(alter_client_quotas(core.state(), request));
}

Decided<kafka::CreateDelegationTokenResponse> decide(
    Service::Core& core, const kafka::CreateDelegationTokenRequest& request,
    const Requester& client) {
    return decided(create_token(core.state(), request, {client.principal, core.wall_clock()},
                                core.draw_uuid()));
}

Decided<kafka::RenewDelegationTokenResponse> decide(
    Service::Core& core, const kafka::RenewDelegationTokenRequest& request,
    const Requester& client) {
    return decided(renew_token(core.state(), request, {client.principal, core.wall_clock()}));
}

Decided<kafka::ExpireDelegationTokenResponse> decide(
    Service::Core& core, const kafka::ExpireDelegationTokenRequest& request,
    const Requester& client) {
    return decided(expire_token(core.state(), request, {client.principal, core.wall_clock()}));
}

Decided<kafka::UpdateFeaturesResponse> decide(Service::Core& core,
                                              const kafka::UpdateFeaturesRequest& request) {
    std::vector<QuorumMember> members;
    for (const auto& [member, address] : core.quorum().raft().configuration().members())
        if (member != core.self()) members.push_back({member.id, core.features_of(member)});
    return decided(update_features(core.state(), members, request));
}

Decided<kafka::BrokerRegistrationResponse> decide(Service::Core& core,
                                                  const kafka::BrokerRegistrationRequest& request) {
    Decided<kafka::BrokerRegistrationResponse> out;
    const auto& image = core.state().image;
    if (request.cluster_id != image.cluster_id()) {
        out.response.error_code = ErrorCode::inconsistent_cluster_id;
        return out;
    }
    const base::BrokerId id{request.broker_id};
    // A member holds its disk's lock, and no other disk gets its id while it is alive: whatever
    // process had the id before is gone.
    const bool another_alive = !core.quorum().raft().configuration().has_id(id.value) &&
                               core.sessions().alive(image, id, core.now());
    auto outcome = register_broker(core.state(),
                                   Registration{broker_of(request), request.previous_broker_epoch},
                                   core.next_index(), another_alive);
    if (!outcome) {
        // The response has no room for it, and the broker stops.
        if (outcome.error().code == ErrorCode::unsupported_version ||
            outcome.error().code == ErrorCode::log_dir_not_found)
            spdlog::warn("rejected registration of broker {}: {}", id.value,
                         outcome.error().message);
        out.response.error_code = outcome.error().code;
        return out;
    }
    out.records = std::move(outcome->records);
    out.response.broker_epoch = outcome->response;
    core.sessions().heard({id, outcome->response}, 0, core.now());
    return out;
}

Decided<kafka::BrokerHeartbeatResponse> decide(Service::Core& core,
                                               const kafka::BrokerHeartbeatRequest& request) {
    Decided<kafka::BrokerHeartbeatResponse> out;
    // A node that is deposed, or was stopped, still takes itself for the controller for a while.
    out.unconfirmed = request.broker_id != core.self().id;
    const Sessions::Broker broker{base::BrokerId{request.broker_id}, request.broker_epoch};
    const auto state = core.state();
    if (const auto error = stale_epoch(state, broker.id, broker.epoch)) {
        out.response.error_code = error->code;
        return out;
    }
    Judge& judge = core.judge();
    judge.report(request, core.now());
    const bool stays_fenced = request.want_fence || judge.keeps_fenced(state, broker.id);
    auto outcome = heartbeat(state,
                             {.broker = broker.id,
                              .epoch = broker.epoch,
                              .metadata_index = request.current_metadata_offset,
                              .wants_fence = stays_fenced,
                              .wants_shutdown = request.want_shut_down},
                             core.sessions().withdrawal(state.image, broker));
    const HeartbeatAnswer& answer = outcome->response;
    out.records = std::move(outcome->records);
    out.response.is_caught_up = answer.caught_up;
    out.response.is_fenced = answer.fenced;
    out.response.should_shut_down = answer.may_stop;
    core.sessions().heard(broker, request.current_metadata_offset, core.now());
    core.node_health().report_sync_time(broker.id, judge.sync_ms(request), core.now());
    out.response.peer_sync_ms = core.node_health().peer_sync_ms(broker.id, core.now()).value_or(-1);
    if (!out.records.empty()) {
        out.cause =
            request.want_shut_down ? "controlled shutdown" : "caught up with the metadata log";
        if (request.want_shut_down)
            out.moving = core.moving(broker.id, Failover::Reason::shutdown, 0);
    } else if (state.image.active(broker.id)) {
        add_sentence(core, broker.id, out);
    }
    out.response.demotion = judge.demotion(broker.id);
    // Where commits are slow, brokers would otherwise lose their sessions with every decision.
    const auto& committed = *core.quorum().image();
    out.is_independent = !request.want_shut_down && committed.broker(broker.id) != nullptr &&
                         *committed.broker(broker.id) == *state.image.broker(broker.id) &&
                         out.response.demotion.metadata_index <= committed.position().index;
    std::optional<int64_t> withdrawn;
    if (answer.leads_nothing)
        withdrawn = out.records.empty() ? state.image.position().index : core.next_index();
    core.sessions().withdrawn(broker, withdrawn);
    return out;
}

Decided<kafka::UnregisterBrokerResponse> decide(Service::Core& core,
                                                const kafka::UnregisterBrokerRequest& request) {
    Decided<kafka::UnregisterBrokerResponse> out;
    auto outcome = unregister_broker(core.state(), base::BrokerId{request.broker_id});
    out.response.error_message = std::nullopt;
    if (!outcome) return {{}, refused(request, outcome.error())};
    out.records = std::move(outcome->records);
    // A mere broker gives up its place in the quorum with it, of which there are not many. If it
    // runs on, it applies again. Who votes, or is to, goes by RemoveRaftVoter only.
    const auto& configuration = core.quorum().raft().configuration();
    for (const auto& [member, address] : configuration.learners)
        if (member.id == request.broker_id && !configuration.promised.contains(member))
            out.change = raft::Remove{member};
    return out;
}

Decided<kafka::AllocateProducerIdsResponse> decide(
    Service::Core& core, const kafka::AllocateProducerIdsRequest& request) {
    Decided<kafka::AllocateProducerIdsResponse> out;
    auto outcome = allocate_producer_ids(core.state(), base::BrokerId{request.broker_id},
                                         request.broker_epoch);
    if (!outcome) return {{}, refused(request, outcome.error())};
    out.records = std::move(outcome->records);
    out.response.producer_id_start = outcome->response.first;
    out.response.producer_id_len = outcome->response.size;
    return out;
}

}  // namespace controller
