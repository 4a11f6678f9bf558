#include "common/kafka/messages/offset_for_leader_epoch.h"

#include "broker/handlers/handlers.h"
#include "broker/handlers/scatter.h"
#include "broker/requests/resolve.h"

namespace broker::handlers {

namespace {

using kafka::ErrorCode;
using kafka::OffsetForLeaderEpochRequest;
using kafka::OffsetForLeaderEpochResponse;
using EpochEnd = OffsetForLeaderEpochResponse::EpochEndOffset;

EpochEnd no_epoch_end(const kafka::Error& error) { return {.error_code = error.code}; }

EpochEnd look_up(const replication::Partition& partition,
                 const OffsetForLeaderEpochRequest::OffsetForLeaderPartition& asked) {
    const auto stale = check_epoch(asked.current_leader_epoch, partition.leader_epoch());
    if (stale != ErrorCode::none) return {.error_code = stale};
    // One that was deposed without knowing it has an earlier end than others have by now.
    if (!partition.knows_end()) return {.error_code = ErrorCode::not_leader_or_follower};
    const auto end = partition.log().end_of_epoch(asked.leader_epoch);
    return {.leader_epoch = end.epoch, .end_offset = end.end};
}

}  // namespace

void offset_for_leader_epoch(CallPtr call, OffsetForLeaderEpochRequest request,
                             Reply<OffsetForLeaderEpochResponse> reply) {
    constexpr auto to_describe =
        kafka::right(kafka::ApiKey::offset_for_leader_epoch, rights::Operation::describe,
                     rights::ResourceType::topic);
    const auto place = [&](const auto& topic, const auto& p) {
        return resolve(*call->local.image, *call->local.newest, {topic.topic, {}, false},
                       p.partition, call->services.settings.id, p.current_leader_epoch);
    };
    scatter<EpochEnd>(
        call, to_describe, request.topics, place,
        [](replication::Partition& partition, const auto& asked, const auto& found) {
            found(look_up(partition, asked));
        },
        no_epoch_end,
        [topics = request.topics,
         reply = std::move(reply)](std::vector<std::vector<EpochEnd>> found) mutable {
            OffsetForLeaderEpochResponse response;
            for (size_t t = 0; t < topics.size(); ++t) {
                for (size_t p = 0; p < found[t].size(); ++p)
                    found[t][p].partition = topics[t].partitions[p].partition;
                response.topics.push_back({topics[t].topic, std::move(found[t])});
            }
            reply(response);
        });
}

}  // namespace broker::handlers
