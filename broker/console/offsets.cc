#include "broker/console/offsets.h"

#include <algorithm>
#include <utility>

#include "broker/console/kafka_status.h"
#include "broker/console/parameters.h"

namespace broker::console {

namespace {

struct OffsetsRequest {
    std::vector<NamedPartition> partitions;
    BoundsQuery bounds;
};

base::Result<OffsetsRequest> parse_offsets_request(const Query& query,
                                                   const metadata::Topic& topic) {
    constexpr int64_t max_partitions = 1000;
    ASSIGN_OR_RETURN(const auto time, integer_parameter(query, "time"));
    OffsetsRequest out{.bounds = bounds_at(time)};
    ASSIGN_OR_RETURN(out.bounds.stable, switch_parameter(query, "isolation", "read_committed",
                                                         "read_uncommitted", false));
    ASSIGN_OR_RETURN(const auto first, integer_parameter(query, "first", 0, INT32_MAX));
    ASSIGN_OR_RETURN(const auto only, integer_parameter(query, "partition", 0, INT32_MAX));
    const auto count = static_cast<int64_t>(topic.partitions.size());
    if (only && *only >= count) return base::not_found("the topic has no such partition");
    const int64_t from = only.value_or(first.value_or(0));
    for (auto index = from; index < std::min(from + (only ? 1 : max_partitions), count); ++index)
        out.partitions.emplace_back(topic.name, static_cast<base::PartitionIndex>(index));
    return out;
}

Json offsets_json(const BoundsByPartition& found, const BoundsQuery& query,
                  size_t partition_count) {
    auto offsets = Json::array();
    auto unavailable = Json::array();
    for (const auto& [tp, bounds] : found) {
        if (!bounds.error.ok()) {
            unavailable.push_back(
                {{"partition", tp.second}, {"error", base::message(bounds.error)}});
            continue;
        }
        Json row{{"partition", tp.second}, {"start", bounds.start}, {"end", bounds.end}};
        if (query.stable) row["stable"] = bounds.stable;
        if (!query.times.empty()) row["at_time"] = bounds.at_times.front();
        offsets.push_back(std::move(row));
    }
    return {{"offsets", std::move(offsets)},
            {"unavailable", std::move(unavailable)},
            {"partition_count", partition_count}};
}

}  // namespace

base::BrokerId leader_of(const metadata::Image& image, const std::string& topic,
                         base::PartitionIndex index) {
    const auto found = image.topic(topic);
    const auto* partition = found ? found->partition(index) : nullptr;
    return partition == nullptr ? metadata::kNoBroker : partition->leader;
}

BoundsQuery bounds_at(std::optional<base::TimestampMs> time) {
    return time ? BoundsQuery{.times = {*time}} : BoundsQuery{};
}

void find_bounds(const Session& session, const std::vector<NamedPartition>& partitions,
                 const BoundsQuery& query, base::Function<void(BoundsByPartition)> done) {
    // Leaderless and unknown partitions are sent too: the handler authorizes the user before it
    // reveals which of the two applies.
    kafka_client::PartitionLeaders leaders;
    for (const auto& tp : partitions)
        leaders[tp] = {leader_of(session.image(), tp.first, tp.second)};
    auto on_found = [done = std::move(done)](BoundsByPartition found) mutable {
        for (auto& [tp, bounds] : found) bounds.error = user_status(bounds.error);
        done(std::move(found));
    };
    kafka_client::find_bounds(session.sender(), std::move(leaders), query, std::move(on_found));
}

void list_offsets(const Session& session, const Query& query, Reply reply) {
    const auto topic = session.image().topic(text_parameter(query, "topic"));
    if (!topic) return reply(error_response(404, "there is no such topic"));
    const auto request = parse_offsets_request(query, *topic);
    if (!request.ok()) return reply(error_response_for(request.status()));
    find_bounds(session, request->partitions, request->bounds,
                [bounds = request->bounds, count = topic->partitions.size(),
                 reply = std::move(reply)](const BoundsByPartition& found) mutable {
                    reply(json_response(offsets_json(found, bounds, count)));
                });
}

}  // namespace broker::console
