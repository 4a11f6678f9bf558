#include "common/kafka_client/offsets.h"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "common/kafka/messages/list_offsets.h"

namespace kafka_client {

namespace {

using kafka::ErrorCode;
using ListedOffsets = std::map<TopicPartition, base::Result<ListedOffset>>;

/// One ListOffsets request to each leader.
class OffsetRound : public std::enable_shared_from_this<OffsetRound> {
  public:
    /// `timeout_ms` bounds reads of tiered storage; 0 leaves that to the broker.
    explicit OffsetRound(bool read_committed, int32_t timeout_ms = 0)
        : read_committed_(read_committed), timeout_ms_(timeout_ms) {}

    /// The partitions of a topic must be added consecutively.
    void add(const TopicPartition& partition, Leader leader, base::TimestampMs timestamp) {
        kafka::ListOffsetsRequest& request = requests_[leader.id];
        request.replica_id = -1;  // a consumer
        request.isolation_level = read_committed_ ? 1 : 0;
        request.timeout_ms = timeout_ms_;
        if (request.topics.empty() || request.topics.back().name != partition.first)
            request.topics.push_back({.name = partition.first});
        request.topics.back().partitions.push_back({.partition_index = partition.second,
                                                    .current_leader_epoch = leader.epoch,
                                                    .timestamp = timestamp});
    }

    /// `done` receives a result for each partition that was added.
    void run(const SendCall& send, base::Function<void(ListedOffsets)> done) {
        if (requests_.empty()) return done({});
        done_ = std::move(done);
        unfinished_ = requests_.size();
        for (const auto& entry : requests_) {
            auto on_reply = [self = shared_from_this(), &entry](const OffsetsReply& reply) {
                self->store(entry.second, reply);
            };
            send(entry.first,
                 make_call<kafka::ListOffsetsResponse>(entry.second, std::move(on_reply)));
        }
    }

  private:
    using OffsetsReply = base::Result<Reply<kafka::ListOffsetsResponse>>;

    void store(const kafka::ListOffsetsRequest& request, const OffsetsReply& reply) {
        const base::Status missing =
            reply.ok() ? response_error(ErrorCode::leader_not_available) : reply.status();
        for (const auto& topic : request.topics)
            for (const auto& row : topic.partitions)
                results_[{topic.name, row.partition_index}] = missing;
        if (reply.ok()) store_rows(reply->response);
        if (--unfinished_ == 0) done_(std::move(results_));
    }

    void store_rows(const kafka::ListOffsetsResponse& response) {
        for (const auto& topic : response.topics)
            for (const auto& row : topic.partitions) {
                const auto result = results_.find({topic.name, row.partition_index});
                if (result == results_.end()) continue;
                if (row.error_code != ErrorCode::none)
                    result->second = response_error(row.error_code);
                else result->second = ListedOffset{row.offset, row.timestamp, row.leader_epoch};
            }
    }

    const bool read_committed_;
    const int32_t timeout_ms_;
    std::map<base::BrokerId, kafka::ListOffsetsRequest> requests_;
    ListedOffsets results_;
    base::Function<void(ListedOffsets)> done_;
    size_t unfinished_ = 0;
};

class BoundsLookup : public std::enable_shared_from_this<BoundsLookup> {
  public:
    BoundsLookup(SendCall send, PartitionLeaders leaders, const BoundsQuery& query,
                 base::Function<void(BoundsByPartition)> done)
        : send_(std::move(send)), leaders_(std::move(leaders)), done_(std::move(done)) {
        constexpr base::TimestampMs earliest_local = -4;  // KIP-405
        if (query.start) steps_.push_back({earliest_offset, &Bounds::start});
        if (query.local_start) steps_.push_back({earliest_local, &Bounds::local_start});
        steps_.push_back({latest_offset, &Bounds::end});
        // These follow the end. Records appended meanwhile must not look like an open transaction,
        // or be skipped by a time that matches no record.
        if (query.stable) steps_.push_back({latest_offset, &Bounds::stable});
        for (const base::TimestampMs time : query.times) steps_.push_back({time, nullptr});
    }

    void run(size_t step = 0) {
        if (step == steps_.size()) return done_(std::move(found_));
        const auto round = std::make_shared<OffsetRound>(steps_[step].field == &Bounds::stable);
        for (const auto& [partition, leader] : leaders_)
            if (found_[partition].error.ok()) round->add(partition, leader, steps_[step].timestamp);
        round->run(send_, [self = shared_from_this(), step](const ListedOffsets& results) {
            for (const auto& [partition, listed] : results)
                self->steps_[step].store(listed, self->found_[partition]);
            self->run(step + 1);
        });
    }

  private:
    struct Step {
        base::TimestampMs timestamp;
        base::Offset Bounds::*field;  // null: the next of `at_times`

        void store(const base::Result<ListedOffset>& listed, Bounds& to) const {
            if (!listed.ok()) to.error = listed.status();
            else if (field != nullptr) to.*field = listed->offset;
            else
                to.at_times.push_back(listed->offset < 0 ? to.end
                                                         : std::min(listed->offset, to.end));
            to.end = std::max(to.end, to.stable);
        }
    };

    const SendCall send_;
    const PartitionLeaders leaders_;
    base::Function<void(BoundsByPartition)> done_;
    std::vector<Step> steps_;
    BoundsByPartition found_;
};

/// A topic in the metadata.
struct TopicRoute {
    ErrorCode error = ErrorCode::unknown_topic_or_partition;  // of partitions not in `leaders`
    base::TopicId id;
    std::map<base::PartitionIndex, Leader> leaders;
};
using TopicRoutes = std::map<std::string, TopicRoute>;

TopicRoutes routes_of(const kafka::MetadataResponse& metadata) {
    TopicRoutes out;
    for (const auto& topic : metadata.topics) {
        TopicRoute& route = out[topic.name.value_or("")];
        route.id = topic.topic_id;
        if (topic.error_code != ErrorCode::none) route.error = topic.error_code;
        else
            for (const auto& row : topic.partitions)
                route.leaders[row.partition_index] = {{row.leader_id}, row.leader_epoch};
    }
    return out;
}

base::Status query_error(const OffsetQuery& query, ErrorCode code) {
    const std::string text = "can't list the offsets of " + query.topic + "-" +
                             std::to_string(query.partition) + ": " +
                             std::string(kafka::name(code));
    if (code == ErrorCode::unknown_topic_or_partition) return base::not_found(text);
    if (code == ErrorCode::topic_authorization_failed) return absl::PermissionDeniedError(text);
    return base::unavailable(text);
}

base::Result<ListedOffset> query_result(const OffsetQuery& query, const TopicRoute& route,
                                        const ListedOffsets& listed) {
    if (!route.leaders.contains(query.partition)) return query_error(query, route.error);
    const auto found = listed.find({query.topic, query.partition});
    if (found == listed.end()) return query_error(query, ErrorCode::leader_not_available);
    base::Result<ListedOffset> out = found->second;
    if (out.ok()) out->topic_id = route.id;
    const ErrorCode code = kafka_error(out.status()).code;
    if (code == ErrorCode::none) return out;
    // The metadata has the partition, so only this broker doesn't know it yet.
    return query_error(query, code == ErrorCode::unknown_topic_or_partition
                                  ? ErrorCode::not_leader_or_follower
                                  : code);
}

using QueryResults = std::vector<base::Result<ListedOffset>>;

void query_leaders(Client& cluster, std::vector<OffsetQuery> queries, TopicRoutes routes,
                   bool read_committed, base::Function<void(QueryResults)> done) {
    constexpr int32_t tiered_read_timeout_ms = 25'000;
    const auto round = std::make_shared<OffsetRound>(read_committed, tiered_read_timeout_ms);
    std::map<TopicPartition, base::TimestampMs> sorted;
    for (const OffsetQuery& query : queries)
        sorted[{query.topic, query.partition}] = query.timestamp;
    for (const auto& [partition, timestamp] : sorted) {
        const auto& leaders = routes[partition.first].leaders;
        const auto leader = leaders.find(partition.second);
        if (leader != leaders.end() && leader->second.id.value >= 0)
            round->add(partition, leader->second, timestamp);
    }
    round->run(cluster.sender(), [queries = std::move(queries), routes = std::move(routes),
                                  done = std::move(done)](const ListedOffsets& listed) mutable {
        QueryResults results;
        for (const OffsetQuery& query : queries)
            results.push_back(query_result(query, routes[query.topic], listed));
        done(std::move(results));
    });
}

}  // namespace

void list_offsets(Client& cluster, std::vector<OffsetQuery> queries,
                  base::Function<void(QueryResults)> done, bool read_committed) {
    std::set<std::string> topics;
    for (const OffsetQuery& query : queries) topics.insert(query.topic);
    auto on_metadata =
        [&cluster, queries = std::move(queries), done = std::move(done),
         read_committed](const base::Result<kafka::MetadataResponse>& found) mutable {
            if (!found.ok()) return done(QueryResults(queries.size(), found.status()));
            query_leaders(cluster, std::move(queries), routes_of(*found), read_committed,
                          std::move(done));
        };
    cluster.metadata(std::vector(topics.begin(), topics.end()), std::move(on_metadata));
}

void find_bounds(SendCall send, PartitionLeaders leaders, const BoundsQuery& query,
                 base::Function<void(BoundsByPartition)> done) {
    std::make_shared<BoundsLookup>(std::move(send), std::move(leaders), query, std::move(done))
        ->run();
}

}  // namespace kafka_client
