// The APIs of the share coordinator (83 to 87). Kafka's brokers send them to each other; ours use
// gRPC, so these serve tools.
#include <memory>
#include <utility>
#include <vector>

#include "broker/handlers/handlers.h"
#include "broker/handlers/when_all.h"
#include "broker/requests/rights.h"
#include "broker/requests/share_state_links.h"
#include "common/kafka/messages/delete_share_group_state.h"
#include "common/kafka/messages/initialize_share_group_state.h"
#include "common/kafka/messages/read_share_group_state.h"
#include "common/kafka/messages/read_share_group_state_summary.h"
#include "common/kafka/messages/write_share_group_state.h"

namespace broker::handlers {

namespace {

/// Copies the fields that this API's result has.
template <class Result>
void fill_share_state_result(Result& result, const share::state::Response& response) {
    result.error_code = response.error.code;
    if (!response.error.message.empty()) result.error_message = response.error.message;
    if (response.error.code != kafka::ErrorCode::none) return;
    const auto& state = response.state;
    if constexpr (requires { result.state_epoch; }) {
        result.state_epoch = state.state_epoch;
        result.start_offset = state.start_offset;
    }
    if constexpr (requires { result.leader_epoch; }) {
        result.leader_epoch = state.leader_epoch;
        result.delivery_complete_count = state.delivery_complete_count;
    }
    if constexpr (requires { result.state_batches; })
        for (const auto& batch : state.batches)
            result.state_batches.push_back({batch.first_offset, batch.last_offset,
                                            static_cast<int8_t>(batch.state),
                                            batch.delivery_count});
}

/// Behind one address the client can't choose the coordinator, so this broker finds it.
void submit_share_state(const Call& call, share::state::Request request,
                        share::state::Reply reply) {
    auto& links = call.services.share_state_links;
    if (share::state::key_of(request).group.empty())
        return reply({{kafka::ErrorCode::invalid_request, "The group id is empty."}});
    if (call.relay) return links.submit(call.local.shard, std::move(request), std::move(reply));
    links.coordinators().submit(call.local.shard, std::move(request), std::move(reply));
}

/// Submits `translate(key, partition)` for each partition, and replies with all results.
template <class Request, class Response, class Translate>
void serve_share_state(const CallPtr& call, const Request& request, Reply<Response> reply,
                       Translate translate) {
    constexpr kafka::ApiKey api = Request::api.key;
    constexpr auto right =
        kafka::right(api, rights::Operation::cluster_action, rights::ResourceType::cluster);
    const auto denial = authorization_error(*call, right);
    const auto response = std::make_shared<Response>();
    size_t partitions = 0;
    for (const auto& topic : request.topics) partitions += topic.partitions.size();
    response->results.resize(request.topics.size());
    // One more, so that the response is complete even if it has no partitions.
    const auto arrive = when_all(
        partitions + 1, [response, reply = std::move(reply)]() mutable { reply(*response); });
    for (size_t t = 0; t < request.topics.size(); ++t) {
        const auto& topic = request.topics[t];
        auto& results = response->results[t];
        results.topic_id = topic.topic_id;
        results.partitions.resize(topic.partitions.size());
        for (size_t p = 0; p < topic.partitions.size(); ++p) {
            const auto& partition = topic.partitions[p];
            results.partitions[p].partition = partition.partition;
            auto done = [arrive, &result = results.partitions[p]](const share::state::Response& r) {
                fill_share_state_result(result, r);
                arrive();
            };
            share::Key key{request.group_id, {topic.topic_id, partition.partition}};
            if (denial) done({*denial});
            else submit_share_state(*call, translate(std::move(key), partition), std::move(done));
        }
    }
    arrive();
}

}  // namespace

void initialize_share_group_state(CallPtr call, kafka::InitializeShareGroupStateRequest request,
                                  Reply<kafka::InitializeShareGroupStateResponse> reply) {
    serve_share_state(call, request, std::move(reply), [](share::Key key, const auto& p) {
        return share::InitializeRequest{std::move(key), p.state_epoch, p.start_offset};
    });
}

void read_share_group_state(CallPtr call, kafka::ReadShareGroupStateRequest request,
                            Reply<kafka::ReadShareGroupStateResponse> reply) {
    serve_share_state(call, request, std::move(reply), [](share::Key key, const auto& p) {
        return share::ReadRequest{std::move(key), p.leader_epoch};
    });
}

void write_share_group_state(CallPtr call, kafka::WriteShareGroupStateRequest request,
                             Reply<kafka::WriteShareGroupStateResponse> reply) {
    serve_share_state(call, request, std::move(reply), [](share::Key key, const auto& p) {
        share::WriteRequest write{std::move(key), p.state_epoch, p.leader_epoch, p.start_offset,
                                  p.delivery_complete_count};
        for (const auto& batch : p.state_batches)
            write.batches.push_back({batch.first_offset, batch.last_offset,
                                     static_cast<share::DeliveryState>(batch.delivery_state),
                                     batch.delivery_count});
        return write;
    });
}

void delete_share_group_state(CallPtr call, kafka::DeleteShareGroupStateRequest request,
                              Reply<kafka::DeleteShareGroupStateResponse> reply) {
    serve_share_state(call, request, std::move(reply), [](share::Key key, const auto&) {
        return share::DeleteRequest{std::move(key)};
    });
}

void read_share_group_state_summary(CallPtr call, kafka::ReadShareGroupStateSummaryRequest request,
                                    Reply<kafka::ReadShareGroupStateSummaryResponse> reply) {
    serve_share_state(call, request, std::move(reply), [](share::Key key, const auto&) {
        return share::SummaryRequest{std::move(key)};
    });
}

}  // namespace broker::handlers
