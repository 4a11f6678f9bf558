#include "groups/coordinators.h"

#include <random>
#include <utility>

#include "base/uuid.h"
#include "coordination/replies.h"
#include "io/trusted_clock.h"

namespace groups {

using coordination::Gather;
using coordination::reply_on;
using kafka::ErrorCode;

namespace {

class RealEnvironment final : public Environment {
  public:
    Now now() override { return {io::monotonic_clock(), io::wall_clock()}; }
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
    : shards_(shards),
      config_(config),
      topics_(topics),
      environment_(environment ? std::move(environment) : std::make_unique<RealEnvironment>()),
      directory_(shards, [this](int32_t index, std::unique_ptr<CoordinatorLog> log) {
          return std::make_shared<Coordinator>(index, std::move(log), shards_, config_, topics_,
                                               *environment_);
      }) {}

void Coordinators::follow(int32_t index, std::unique_ptr<CoordinatorLog> log) {
    directory_.with(index, std::move(log), [](Coordinator& c) { c.follow(); });
}

void Coordinators::follow(int32_t index, replication::Partition& partition) {
    follow(index, coordinator_log_of(partition));
}

void Coordinators::lead(int32_t index, std::unique_ptr<CoordinatorLog> log,
                        base::LeaderEpoch epoch) {
    directory_.with(index, std::move(log), [epoch](Coordinator& c) { c.lead(epoch); });
}

void Coordinators::lead(int32_t index, replication::Partition& partition, base::LeaderEpoch epoch) {
    lead(index, coordinator_log_of(partition), epoch);
}

void Coordinators::remove(int32_t index, base::Function<void()> done) {
    directory_.remove(index, std::move(done));
}

void Coordinators::join(io::Shard& from, kafka::JoinGroupRequest request, ClientContext client,
                        Reply<kafka::JoinGroupResponse> reply) {
    if (request.rebalance_timeout_ms < 0) request.rebalance_timeout_ms = request.session_timeout_ms;
    const auto partition = directory_.partition_of(request.group_id);
    directory_.at(partition, [this, request = std::move(request), client = std::move(client),
                              reply = reply_on(from, std::move(reply))](Coordinator* c) mutable {
        if (c == nullptr) {
            kafka::JoinGroupResponse refusal;
            refusal.member_id = request.member_id;
            refusal.error_code = ErrorCode::not_coordinator;
            return reply(std::move(refusal));
        }
        const auto unique = base::Uuid::from_random(environment_->random(), environment_->random());
        c->join(request,
                Caller{.request = 0,
                       .version = client.api_version,
                       .client_id = client.client_id,
                       .client_host = client.host,
                       .member_suffix = unique.to_string()},
                std::move(reply));
    });
}

template <class Request, class Response, class Call>
void Coordinators::ask(io::Shard& from, Request request, Reply<Response> reply, Call call) {
    const auto partition = directory_.partition_of(request.group_id);
    directory_.at(partition, [request = std::move(request), call,
                              reply = reply_on(from, std::move(reply))](Coordinator* c) mutable {
        if (c != nullptr) return call(*c, request, std::move(reply));
        if constexpr (requires { refuse(request, ErrorCode::not_coordinator); }) {
            reply(refuse(request, ErrorCode::not_coordinator));
        } else {
            Response refusal;
            refusal.error_code = ErrorCode::not_coordinator;
            reply(std::move(refusal));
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
    directory_.at(index, [marker = Marker{marker, transaction_version},
                          answer = std::move(answer)](Coordinator* c) mutable {
        if (c != nullptr) c->end_transaction(marker, std::move(answer));
        else answer(ErrorCode::not_coordinator);
    });
}

void Coordinators::fetch(io::Shard& from, kafka::OffsetFetchRequest request,
                         Reply<kafka::OffsetFetchResponse> reply) {
    using Group = kafka::OffsetFetchResponse::OffsetFetchResponseGroup;
    auto gather = Gather<Group>::of(request.groups.size(),
                                    [reply = std::move(reply)](std::vector<Group> groups) mutable {
                                        kafka::OffsetFetchResponse response;
                                        response.groups = std::move(groups);
                                        reply(std::move(response));
                                    });
    for (size_t i = 0; i < request.groups.size(); ++i) {
        const auto partition = directory_.partition_of(request.groups[i].group_id);
        auto put =
            reply_on<Group>(from, [gather, i](Group group) { gather->put(i, std::move(group)); });
        directory_.at(partition, [group = std::move(request.groups[i]),
                                  stable = request.require_stable,
                                  put = std::move(put)](Coordinator* c) mutable {
            put(c != nullptr ? c->fetch(group, stable) : refuse(group, ErrorCode::not_coordinator));
        });
    }
}

void Coordinators::delete_offsets(io::Shard& from, kafka::OffsetDeleteRequest request,
                                  const ClientContext&, Reply<kafka::OffsetDeleteResponse> reply) {
    const auto partition = directory_.partition_of(request.group_id);
    directory_.at(partition, [request = std::move(request),
                              reply = reply_on(from, std::move(reply))](Coordinator* c) mutable {
        if (c != nullptr) return c->delete_offsets(request, std::move(reply));
        kafka::OffsetDeleteResponse refusal;
        refusal.error_code = ErrorCode::not_coordinator;
        reply(std::move(refusal));
    });
}

void Coordinators::describe(io::Shard& from, kafka::DescribeGroupsRequest request,
                            const ClientContext& client,
                            Reply<kafka::DescribeGroupsResponse> reply) {
    using Group = kafka::DescribeGroupsResponse::DescribedGroup;
    auto gather = Gather<Group>::of(request.groups.size(),
                                    [reply = std::move(reply)](std::vector<Group> groups) mutable {
                                        kafka::DescribeGroupsResponse response;
                                        response.groups = std::move(groups);
                                        reply(std::move(response));
                                    });
    for (size_t i = 0; i < request.groups.size(); ++i) {
        auto put =
            reply_on<Group>(from, [gather, i](Group group) { gather->put(i, std::move(group)); });
        directory_.at(directory_.partition_of(request.groups[i]),
                      [id = request.groups[i], version = client.api_version,
                       put = std::move(put)](Coordinator* c) mutable {
                          if (c != nullptr) return put(c->describe(id, version));
                          Group refusal;
                          refusal.group_id = id;
                          refusal.error_code = ErrorCode::not_coordinator;
                          put(std::move(refusal));
                      });
    }
}

void Coordinators::list(io::Shard& from, kafka::ListGroupsRequest request,
                        base::Function<bool(const ListedGroup&)> keep,
                        Reply<coordination::Listing<ListedGroup>> reply) {
    coordination::Lister<Coordinator, kafka::ListGroupsRequest, ListedGroup>::run(
        {directory_, from, std::move(request), std::move(keep), std::move(reply)});
}

void Coordinators::delete_groups(io::Shard& from, kafka::DeleteGroupsRequest request,
                                 const ClientContext&, Reply<kafka::DeleteGroupsResponse> reply) {
    using Response = kafka::DeleteGroupsResponse;
    auto gather =
        Gather<Response>::of(request.groups_names.size(),
                             [reply = std::move(reply)](std::vector<Response> parts) mutable {
                                 Response all;
                                 for (auto& part : parts)
                                     std::move(part.results.begin(), part.results.end(),
                                               std::back_inserter(all.results));
                                 reply(std::move(all));
                             });
    for (size_t i = 0; i < request.groups_names.size(); ++i) {
        const auto& id = request.groups_names[i];
        auto put = reply_on<Response>(
            from, [gather, i](Response part) { gather->put(i, std::move(part)); });
        directory_.at(directory_.partition_of(id),
                      [id, put = std::move(put)](Coordinator* c) mutable {
                          if (c != nullptr) return c->delete_group(id, std::move(put));
                          Response refusal;
                          auto& result = refusal.results.emplace_back();
                          result.group_id = id;
                          result.error_code = ErrorCode::not_coordinator;
                          put(std::move(refusal));
                      });
    }
}

void Coordinators::each_serving(const io::Shard& here,
                                const std::function<void(const Groups&)>& visit) const {
    for (const auto& [index, coordinator] : directory_.on(here))
        if (coordinator->serving() == ErrorCode::none) visit(coordinator->groups());
}

void Coordinators::each_replayed(const io::Shard& here,
                                 const std::function<void(int32_t, const Groups&)>& visit) const {
    for (const auto& [index, coordinator] : directory_.on(here))
        if (coordinator->replayed()) visit(index, coordinator->groups());
}

void Coordinators::topic_deleted(const std::string& topic, const base::Uuid& id) {
    for (size_t s = 0; s < shards_.count(); ++s) {
        shards_.at(s).post([this, s, topic, id] {
            for (const auto& [index, coordinator] : directory_.on(shards_.at(s)))
                coordinator->topic_deleted(topic, id);
        });
    }
}

}  // namespace groups
