#include "controller/decisions/mutation_quotas.h"

namespace controller {

namespace {

using CreationRow = kafka::CreateTopicsResponse::CreatableTopicResult;
using GrowthRow = kafka::CreatePartitionsResponse::CreatePartitionsTopicResult;
using DeletionRow = kafka::DeleteTopicsResponse::DeletableTopicResult;

constexpr base::InstantMs idle_ms = 11'000;  // in which a bucket fills

template <class Row>
Row refusal() {
    Row row;
    row.error_code = kafka::ErrorCode::throttling_quota_exceeded;
    row.error_message = "The throttling quota has been exceeded.";
    return row;
}

}  // namespace

rights::Mutations* MutationQuotas::of(const rights::Quotas& quotas, const Requester& client,
                                      base::InstantMs now) {
    if (client.principal.empty()) return nullptr;
    const auto user = rights::user_of(client.principal);
    const auto limit =
        quotas.of_client(rights::Quota::controller_mutation_rate, user, client.client_id);
    if (!limit) return nullptr;
    if (buckets_.size() >= many) forget_idle(now);
    std::pair<std::string, std::string> key(limit->by_user ? user : "",
                                            limit->by_client_id ? client.client_id : "");
    auto& bucket =
        buckets_.try_emplace(std::move(key), Bucket{rights::Mutations(limit->limit)}).first->second;
    bucket.left.set_rate(limit->limit, now);
    bucket.used = now;
    return &bucket.left;
}

void MutationQuotas::forget_idle(base::InstantMs now) {
    std::erase_if(buckets_, [now](const auto& one) {
        auto left = one.second.left;
        return now - one.second.used >= idle_ms && left.spend(0, now) == 0;
    });
}

int64_t mutations(const State&, const kafka::CreateTopicsRequest&, const CreationRow& row) {
    return row.num_partitions;
}

int64_t mutations(const State& state, const kafka::CreatePartitionsRequest& request,
                  const GrowthRow& row) {
    const auto asked = std::ranges::find(
        request.topics, row.name, &kafka::CreatePartitionsRequest::CreatePartitionsTopic::name);
    return asked->count - static_cast<int64_t>(state.image.topic(row.name)->partitions.size());
}

int64_t mutations(const State& state, const kafka::DeleteTopicsRequest&, const DeletionRow& row) {
    return static_cast<int64_t>(state.image.topic(row.topic_id)->partitions.size());
}

CreationRow take_out(kafka::CreateTopicsRequest& request, const CreationRow& of) {
    std::erase_if(request.topics, [&](const auto& topic) { return topic.name == of.name; });
    auto row = refusal<CreationRow>();
    row.name = of.name;
    return row;
}

GrowthRow take_out(kafka::CreatePartitionsRequest& request, const GrowthRow& of) {
    std::erase_if(request.topics, [&](const auto& topic) { return topic.name == of.name; });
    auto row = refusal<GrowthRow>();
    row.name = of.name;
    return row;
}

DeletionRow take_out(kafka::DeleteTopicsRequest& request, const DeletionRow& of) {
    std::erase_if(request.topics, [&](const auto& topic) {
        return topic.name ? topic.name == of.name : topic.topic_id == of.topic_id;
    });
    std::erase_if(request.topic_names, [&](const auto& name) { return name == of.name; });
    auto row = refusal<DeletionRow>();
    row.name = of.name;
    row.topic_id = of.topic_id;
    return row;
}

}  // namespace controller
