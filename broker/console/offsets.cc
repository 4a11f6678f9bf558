#include "broker/console/offsets.h"

#include <algorithm>
#include <memory>

#include "broker/console/kafka_status.h"
#include "broker/console/parameters.h"
#include "kafka/messages/list_offsets.h"

namespace broker::console {

namespace {

using kafka::ListOffsetsRequest;
using kafka::ListOffsetsResponse;

/// One round of ListOffsets for each kind of offset. A partition that fails is left out of the
/// later rounds, so a leader that hangs costs one timeout.
class BoundsLookup : public std::enable_shared_from_this<BoundsLookup> {
  public:
    BoundsLookup(Session session, const std::vector<NamedPartition>& partitions,
                 const BoundsQuery& query, base::Function<void(BoundsByPartition)> done)
        : session_(std::move(session)), done_(std::move(done)) {
        constexpr int64_t latest = -1, earliest = -2;
        for (const auto& tp : partitions) found_[tp] = {};
        // Offsets only grow, so in this order none of them can be past the end.
        if (query.start) rounds_.push_back({earliest, 0, &Bounds::start});
        if (query.stable) rounds_.push_back({latest, 1, &Bounds::stable});
        rounds_.push_back({latest, 0, &Bounds::end});
        if (query.time) rounds_.push_back({*query.time, 0, &Bounds::at_time});
    }

    void run(size_t round = 0) {
        if (round == rounds_.size()) return done_(std::move(found_));
        const auto requests = requests_by_leader(rounds_[round]);
        if (requests.empty()) return done_(std::move(found_));
        pending_ = requests.size();
        for (const auto& entry : requests)
            session_.send<ListOffsetsResponse>(
                entry.second, ListOffsetsRequest::api.versions.to,
                [self = shared_from_this(), round,
                 topics = entry.second.topics](const base::Result<ListOffsetsResponse>& response) {
                    if (response.ok()) self->apply(*response, self->rounds_[round]);
                    else self->fail(topics, response.status());
                    if (--self->pending_ == 0) self->run(round + 1);
                });
    }

  private:
    struct Round {
        int64_t timestamp;
        int8_t isolation_level;
        base::Offset Bounds::*field;
    };

    /// Leaderless and unknown partitions are sent too: the handler authorizes the user before it
    /// reveals which of the two applies.
    std::map<base::BrokerId, ListOffsetsRequest> requests_by_leader(const Round& round) const {
        std::map<base::BrokerId, ListOffsetsRequest> out;
        for (const auto& [tp, bounds] : found_) {
            if (!bounds.error.ok()) continue;
            auto& request = out[leader_of(session_.image(), tp.first, tp.second)];
            request.replica_id = -1;
            request.isolation_level = round.isolation_level;
            if (request.topics.empty() || request.topics.back().name != tp.first)
                request.topics.push_back({.name = tp.first, .partitions = {}});
            request.topics.back().partitions.push_back(
                {.partition_index = tp.second, .timestamp = round.timestamp});
        }
        return out;
    }

    void apply(const ListOffsetsResponse& response, const Round& round) {
        for (const auto& topic : response.topics)
            for (const auto& partition : topic.partitions) {
                auto& bounds = found_[{topic.name, partition.partition_index}];
                bounds.error = status_of_code(partition.error_code);
                const bool by_time = round.timestamp >= 0;
                const bool later = partition.offset < 0 || partition.offset > bounds.end;
                bounds.*round.field = by_time && later ? bounds.end : partition.offset;
            }
    }

    void fail(const std::vector<ListOffsetsRequest::ListOffsetsTopic>& topics,
              const base::Status& error) {
        for (const auto& topic : topics)
            for (const auto& partition : topic.partitions)
                found_[{topic.name, partition.partition_index}].error = error;
    }

    const Session session_;
    base::Function<void(BoundsByPartition)> done_;
    std::vector<Round> rounds_;
    BoundsByPartition found_;
    size_t pending_ = 0;
};

struct OffsetsRequest {
    std::vector<NamedPartition> partitions;
    BoundsQuery bounds;
};

base::Result<OffsetsRequest> parse_offsets_request(const Query& query,
                                                   const metadata::Topic& topic) {
    constexpr int64_t max_partitions = 1000;
    OffsetsRequest out;
    ASSIGN_OR_RETURN(out.bounds.time, integer_parameter(query, "time"));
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
        if (query.time) row["at_time"] = bounds.at_time;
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

void find_bounds(const Session& session, const std::vector<NamedPartition>& partitions,
                 const BoundsQuery& query, base::Function<void(BoundsByPartition)> done) {
    std::make_shared<BoundsLookup>(session, partitions, query, std::move(done))->run();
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
