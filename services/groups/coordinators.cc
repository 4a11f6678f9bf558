#include "services/groups/coordinators.h"

#include <random>
#include <utility>

#include "common/base/uuid.h"
#include "common/io/process.h"
#include "common/io/trusted_clock.h"
#include "services/coordination/replies.h"

namespace groups {

using coordination::reply_on;
using kafka::ErrorCode;

namespace {

class RealEnvironment final : public Environment {
  public:
    Now now() override {
        return {io::monotonic_clock(), io::wall_clock(), io::is_short_of_memory()};
    }
    Now trusted_now() override { return {io::monotonic_clock(), io::trusted_clock()}; }
    uint64_t random() override {
        // Shards call at once; a member id must not be guessable from another.
        thread_local std::random_device device;
        return uint64_t{device()} << 32 | device();
    }
};

}  // namespace

Coordinators::Coordinators(io::Shards& shards, const Config& config, const Topics& topics,
                           std::unique_ptr<Environment> environment)
    : Directory(shards,
                [this](int32_t index, std::unique_ptr<CoordinatorLog> log) {
                    auto& rebalances = rebalances_[log->shard().index()];
                    return std::make_shared<Coordinator>(index, std::move(log), shards_, config_,
                                                         topics_, *environment_, rebalances);
                }),
      config_(config),
      topics_(topics),
      environment_(environment ? std::move(environment) : std::make_unique<RealEnvironment>()),
      rebalances_(shards.count()) {}

Caller Coordinators::caller_of(ClientContext client, bool needs_member_id) {
    Caller caller{.version = client.api_version,
                  .client_id = std::move(client.client_id),
                  .client_host = std::move(client.host),
                  .may_describe = std::move(client.may_describe)};
    if (needs_member_id)
        caller.member_suffix =
            base::Uuid::from_random(environment_->random(), environment_->random()).to_string();
    return caller;
}

void Coordinators::join(io::Shard& from, kafka::JoinGroupRequest request, ClientContext client,
                        Reply<kafka::JoinGroupResponse> reply) {
    if (request.rebalance_timeout_ms < 0) request.rebalance_timeout_ms = request.session_timeout_ms;
    const auto partition = partition_of(request.group_id);
    at(partition, [this, request = std::move(request), client = std::move(client),
                   reply = reply_on(from, std::move(reply))](Coordinator* c) mutable {
        if (c == nullptr)
            return reply(
                {.error_code = ErrorCode::not_coordinator, .member_id = request.member_id});
        c->join(request, caller_of(std::move(client), request.member_id.empty()), std::move(reply));
    });
}

template <class Request, class Response, class Call>
void Coordinators::ask(io::Shard& from, Request request, Reply<Response> reply, Call call) {
    const auto partition = partition_of(request.group_id);
    at(partition, [request = std::move(request), call = std::move(call),
                   reply = reply_on(from, std::move(reply))](Coordinator* c) mutable {
        if (c != nullptr) return call(*c, request, std::move(reply));
        if constexpr (requires { refuse(request, ErrorCode::not_coordinator); }) {
            reply(refuse(request, ErrorCode::not_coordinator));
        } else {
            reply({.error_code = ErrorCode::not_coordinator});
        }
    });
}

void Coordinators::sync(io::Shard& from, kafka::SyncGroupRequest request,
                        const ClientContext& client, Reply<kafka::SyncGroupResponse> reply) {
    ask(from, std::move(request), std::move(reply),
        [version = client.api_version](Coordinator& c, const auto& request, auto reply) {
            c.sync(request, version, std::move(reply));
        });
}

void Coordinators::heartbeat(io::Shard& from, kafka::HeartbeatRequest request, const ClientContext&,
                             Reply<kafka::HeartbeatResponse> reply) {
    ask(from, std::move(request), std::move(reply),
        [](Coordinator& c, const auto& request, auto reply) {
            c.heartbeat(request, std::move(reply));
        });
}

void Coordinators::leave(io::Shard& from, kafka::LeaveGroupRequest request,
                         const ClientContext& client, Reply<kafka::LeaveGroupResponse> reply) {
    ask(from, std::move(request), std::move(reply),
        [version = client.api_version](Coordinator& c, const auto& request, auto reply) {
            c.leave(request, version, std::move(reply));
        });
}

void Coordinators::consumer_heartbeat(io::Shard& from, kafka::ConsumerGroupHeartbeatRequest request,
                                      ClientContext client,
                                      Reply<kafka::ConsumerGroupHeartbeatResponse> reply) {
    auto caller = caller_of(std::move(client), request.member_id.empty());
    ask(from, std::move(request), std::move(reply),
        [caller = std::move(caller)](Coordinator& c, const auto& request, auto reply) mutable {
            c.consumer_heartbeat(request, std::move(caller), std::move(reply));
        });
}

void Coordinators::share_heartbeat(io::Shard& from, kafka::ShareGroupHeartbeatRequest request,
                                   ClientContext client, Reply<share::HeartbeatResult> reply) {
    ask(from, std::move(request), std::move(reply),
        [caller = caller_of(std::move(client), false)](Coordinator& c, const auto& request,
                                                       auto reply) mutable {
            c.share_heartbeat(request, std::move(caller), std::move(reply));
        });
}

void Coordinators::streams_heartbeat(io::Shard& from, kafka::StreamsGroupHeartbeatRequest request,
                                     ClientContext client, Reply<streams::HeartbeatResult> reply) {
    ask(from, std::move(request), std::move(reply),
        [caller = caller_of(std::move(client), false)](Coordinator& c, const auto& request,
                                                       auto reply) mutable {
            c.streams_heartbeat(request, std::move(caller), std::move(reply));
        });
}

void Coordinators::alter_share_offsets(io::Shard& from, share::OffsetsChange request,
                                       Reply<share::StateCall> reply) {
    ask(from, std::move(request), std::move(reply), std::mem_fn(&Coordinator::alter_share_offsets));
}

void Coordinators::delete_share_offsets(io::Shard& from, share::OffsetsDeletion request,
                                        Reply<share::StateCall> reply) {
    ask(from, std::move(request), std::move(reply),
        std::mem_fn(&Coordinator::delete_share_offsets));
}

void Coordinators::finish_state_call(io::Shard& from, share::StateCall request,
                                     Reply<share::StateCall> reply) {
    ask(from, std::move(request), std::move(reply), std::mem_fn(&Coordinator::finish_state_call));
}

void Coordinators::commit(io::Shard& from, kafka::OffsetCommitRequest request,
                          const ClientContext& client, Reply<kafka::OffsetCommitResponse> reply) {
    ask(from, std::move(request), std::move(reply),
        [version = client.api_version](Coordinator& c, const auto& request, auto reply) {
            c.commit(request, version, std::move(reply));
        });
}

void Coordinators::commit(io::Shard& from, kafka::TxnOffsetCommitRequest request,
                          const ClientContext& client,
                          Reply<kafka::TxnOffsetCommitResponse> reply) {
    ask(from, std::move(request), std::move(reply),
        [version = client.api_version](Coordinator& c, const auto& request, auto reply) {
            c.commit(request, version, std::move(reply));
        });
}

void Coordinators::end_transaction(io::Shard& from, int32_t index,
                                   const kafka::TransactionMarker& marker,
                                   int16_t transaction_version, Reply<ErrorCode> reply) {
    auto answer = [reply = reply_on(from, std::move(reply))](ErrorCode error) mutable {
        const bool elsewhere = error == ErrorCode::not_coordinator ||
                               error == ErrorCode::coordinator_not_available ||
                               error == ErrorCode::coordinator_load_in_progress;
        reply(elsewhere ? ErrorCode::not_leader_or_follower : error);
    };
    at(index, [marker = Marker{marker, transaction_version},
               answer = std::move(answer)](Coordinator* c) mutable {
        if (c != nullptr) c->end_transaction(marker, std::move(answer));
        else answer(ErrorCode::not_coordinator);
    });
}

void Coordinators::fetch(io::Shard& from, kafka::OffsetFetchRequest request,
                         Reply<kafka::OffsetFetchResponse> reply) {
    using Requested = kafka::OffsetFetchRequest::OffsetFetchRequestGroup;
    using Group = kafka::OffsetFetchResponse::OffsetFetchResponseGroup;
    const auto one = [stable = request.require_stable](Coordinator* c, const Requested& group,
                                                       Reply<Group> put) {
        put(c != nullptr ? c->fetch(group, stable) : refuse(group, ErrorCode::not_coordinator));
    };
    auto done = [reply = std::move(reply)](std::vector<Group> groups) mutable {
        reply({.groups = std::move(groups)});
    };
    gather<Group>(from, std::move(request.groups), one, std::move(done), &Requested::group_id);
}

void Coordinators::delete_offsets(io::Shard& from, kafka::OffsetDeleteRequest request,
                                  const ClientContext&, Reply<kafka::OffsetDeleteResponse> reply) {
    ask(from, std::move(request), std::move(reply),
        [](Coordinator& c, const auto& request, auto reply) {
            c.delete_offsets(request, std::move(reply));
        });
}

template <class Response, class Describe>
void Coordinators::describe_each(io::Shard& from, std::vector<std::string> ids,
                                 Reply<Response> reply, Describe describe) {
    using Group = typename Response::DescribedGroup;
    const auto one = [describe](Coordinator* c, const std::string& id, Reply<Group> put) {
        if (c != nullptr) return put(describe(*c, id));
        put({.error_code = ErrorCode::not_coordinator, .group_id = id});
    };
    auto done = [reply = std::move(reply)](std::vector<Group> groups) mutable {
        reply({.groups = std::move(groups)});
    };
    gather<Group>(from, std::move(ids), one, std::move(done));
}

void Coordinators::describe(io::Shard& from, kafka::DescribeGroupsRequest request,
                            const ClientContext& client,
                            Reply<kafka::DescribeGroupsResponse> reply) {
    describe_each(
        from, std::move(request.groups), std::move(reply),
        [version = client.api_version, as_classic = client.classic_description](
            Coordinator& c, const std::string& id) { return c.describe(id, version, as_classic); });
}

void Coordinators::consumer_describe(io::Shard& from, kafka::ConsumerGroupDescribeRequest request,
                                     Reply<kafka::ConsumerGroupDescribeResponse> reply) {
    describe_each(from, std::move(request.group_ids), std::move(reply),
                  std::mem_fn(&Coordinator::consumer_describe));
}

void Coordinators::share_describe(io::Shard& from, kafka::ShareGroupDescribeRequest request,
                                  Reply<kafka::ShareGroupDescribeResponse> reply) {
    describe_each(from, std::move(request.group_ids), std::move(reply),
                  std::mem_fn(&Coordinator::share_describe));
}

void Coordinators::streams_describe(io::Shard& from, kafka::StreamsGroupDescribeRequest request,
                                    Reply<kafka::StreamsGroupDescribeResponse> reply) {
    const auto one = [wants_description = request.include_topology_description](
                         Coordinator& c, const std::string& id) {
        constexpr int8_t not_stored = 1;
        auto group = c.streams_describe(id);
        if (wants_description && group.error_code == ErrorCode::none)
            group.topology_description_status = not_stored;
        return group;
    };
    describe_each(from, std::move(request.group_ids), std::move(reply), one);
}

void Coordinators::share_partitions(io::Shard& from, const std::string& id,
                                    Reply<share::InitializedPartitions> reply) {
    at(partition_of(id), [id, reply = reply_on(from, std::move(reply))](Coordinator* c) mutable {
        if (c != nullptr) reply(c->share_partitions(id));
        else reply({.error_code = ErrorCode::not_coordinator});
    });
}

void Coordinators::list(io::Shard& from, kafka::ListGroupsRequest request,
                        base::Function<bool(const ListedGroup&)> keep,
                        Reply<coordination::Listing<ListedGroup>> reply) {
    coordination::Lister<Coordinator, kafka::ListGroupsRequest, ListedGroup>::run(
        {*this, from, std::move(request), std::move(keep), std::move(reply)});
}

void Coordinators::delete_groups(io::Shard& from, kafka::DeleteGroupsRequest request,
                                 const ClientContext&, Reply<kafka::DeleteGroupsResponse> reply) {
    using Response = kafka::DeleteGroupsResponse;
    const auto one = [](Coordinator* c, const std::string& id, Reply<Response> put) {
        if (c != nullptr) return c->delete_group(id, std::move(put));
        put({.results = {{.group_id = id, .error_code = ErrorCode::not_coordinator}}});
    };
    auto done = [reply = std::move(reply)](std::vector<Response> parts) mutable {
        Response all;
        for (auto& part : parts) all.results.push_back(std::move(part.results.front()));
        reply(std::move(all));
    };
    gather<Response>(from, std::move(request.groups_names), one, std::move(done));
}

void Coordinators::each_serving(const io::Shard& here,
                                const std::function<void(const Groups&)>& visit) const {
    for (const auto& [index, coordinator] : on(here))
        if (coordinator->serving() == ErrorCode::none) visit(coordinator->groups());
}

void Coordinators::each_replayed(const io::Shard& here,
                                 const std::function<void(int32_t, const Groups&)>& visit) const {
    for (const auto& [index, coordinator] : on(here))
        if (coordinator->replayed()) visit(index, coordinator->groups());
}

Rebalances Coordinators::rebalances(const io::Shard& here) const {
    return rebalances_[here.index()];
}

void Coordinators::topic_deleted(const std::string& topic, const base::Uuid& id) {
    for (size_t s = 0; s < shards_.count(); ++s) {
        shards_.at(s).post([this, s, topic, id] {
            for (const auto& [index, coordinator] : on(shards_.at(s)))
                coordinator->topic_deleted(topic, id);
        });
    }
}

void Coordinators::check_topics() {
    for (size_t s = 0; s < shards_.count(); ++s) {
        shards_.at(s).post([this, s] {
            for (const auto& [index, coordinator] : on(shards_.at(s))) coordinator->check_topics();
        });
    }
}

}  // namespace groups
