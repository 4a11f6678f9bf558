#pragma once
#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/time.h"
#include "controller/decisions/decision.h"
#include "controller/decisions/requester.h"
#include "kafka/api.h"
#include "kafka/messages/create_partitions.h"
#include "kafka/messages/create_topics.h"
#include "kafka/messages/delete_topics.h"
#include "security/rights/quotas.h"
#include "security/rights/usage.h"

namespace controller {

/// Holds clients to controller_mutation_rate, the partitions that they create and delete a second.
/// It is the active controller's, so that it counts whatever brokers a client asks, and begins anew
/// with the next one. Told the time.
class MutationQuotas {
  public:
    /// Clients choose their ids: beyond so many, those that have nothing to wait for are forgotten.
    static constexpr size_t many = 10'000;

    /// Null: it has no such quota.
    rights::Mutations* of(const rights::Quotas&, const Requester&, base::InstantMs now);
    size_t size() const { return buckets_.size(); }

  private:
    struct Bucket {
        rights::Mutations left;
        base::InstantMs used = 0;
    };
    void forget_idle(base::InstantMs now);

    std::map<std::pair<std::string, std::string>, Bucket> buckets_;  // by user and client id
};

// What the requests on topics that count differ in.

/// Partitions that are created or deleted by what `row` tells.
int64_t mutations(const State&, const kafka::CreateTopicsRequest&,
                  const kafka::CreateTopicsResponse::CreatableTopicResult& row);
int64_t mutations(const State&, const kafka::CreatePartitionsRequest&,
                  const kafka::CreatePartitionsResponse::CreatePartitionsTopicResult& row);
int64_t mutations(const State&, const kafka::DeleteTopicsRequest&,
                  const kafka::DeleteTopicsResponse::DeletableTopicResult& row);

/// Takes the topic of a row out of the request; gives the row that refuses it (89).
kafka::CreateTopicsResponse::CreatableTopicResult take_out(
    kafka::CreateTopicsRequest&, const kafka::CreateTopicsResponse::CreatableTopicResult&);
kafka::CreatePartitionsResponse::CreatePartitionsTopicResult take_out(
    kafka::CreatePartitionsRequest&,
    const kafka::CreatePartitionsResponse::CreatePartitionsTopicResult&);
kafka::DeleteTopicsResponse::DeletableTopicResult take_out(
    kafka::DeleteTopicsRequest&, const kafka::DeleteTopicsResponse::DeletableTopicResult&);

inline auto& rows(kafka::CreateTopicsResponse& response) { return response.topics; }
inline auto& rows(kafka::CreatePartitionsResponse& response) { return response.results; }
inline auto& rows(kafka::DeleteTopicsResponse& response) { return response.responses; }

/// The versions from which on clients know that they can be refused for their quota (KIP-599).
constexpr kafka::Version refused_from(const kafka::CreateTopicsRequest&) { return 6; }
constexpr kafka::Version refused_from(const kafka::CreatePartitionsRequest&) { return 3; }
constexpr kafka::Version refused_from(const kafka::DeleteTopicsRequest&) { return 5; }

template <class Request>
concept CountedMutation = requires(const Request& request) {
    refused_from(request);
};

/// What `decide(request)` decides, within the quota of a client. Who knows of refusals is told for
/// each topic that there is nothing left, and when there will be; what others ask is done, and they
/// are told to pause. What only would be done costs nothing.
template <CountedMutation Request, class Decide>
auto decide_within(rights::Mutations& quota, const State& state, const Request& request,
                   kafka::Version version, base::InstantMs now, Decide decide) {
    auto decision = decide(request);
    if constexpr (requires { request.validate_only; })
        if (request.validate_only) return decision;
    const bool may_refuse = version >= refused_from(request);
    Request granted = request;
    std::remove_cvref_t<decltype(rows(decision.response))> refused;
    int64_t wait_ms = 0;
    for (const auto& row : rows(decision.response)) {
        if (row.error_code != kafka::ErrorCode::none) continue;
        const auto partitions = mutations(state, request, row);
        const auto wait =
            may_refuse ? quota.try_spend(partitions, now) : quota.spend(partitions, now);
        if (may_refuse && wait > 0) refused.push_back(take_out(granted, row));
        wait_ms = std::max(wait_ms, wait);
    }
    if (!refused.empty()) {
        decision = decide(granted);
        std::ranges::move(refused, std::back_inserter(rows(decision.response)));
    }
    decision.response.throttle_time_ms =
        static_cast<int32_t>(std::min<int64_t>(wait_ms, INT32_MAX));
    return decision;
}

}  // namespace controller
