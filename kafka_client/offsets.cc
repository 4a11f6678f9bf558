#include "kafka_client/offsets.h"

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "kafka/messages/list_offsets.h"

namespace kafka_client {
namespace {

/// The state of one list_offsets(), owned by its calls.
class OffsetListing : public std::enable_shared_from_this<OffsetListing> {
  public:
    using Done = base::Function<void(std::vector<base::Result<ListedOffset>>)>;

    OffsetListing(Client& cluster, std::vector<OffsetQuery> queries, bool read_committed, Done done)
        : cluster_(cluster),
          queries_(std::move(queries)),
          read_committed_(read_committed),
          done_(std::move(done)) {}

    void start() {
        std::set<std::string> topics;
        for (size_t i = 0; i < queries_.size(); ++i) {
            topics.insert(queries_[i].topic);
            positions_[{queries_[i].topic, queries_[i].partition}] = i;
            results_.emplace_back(error_of(i, kafka::ErrorCode::unknown_topic_or_partition));
        }
        topic_ids_.resize(queries_.size());
        cluster_.metadata(
            std::vector(topics.begin(), topics.end()),
            [self = shared_from_this()](const base::Result<kafka::MetadataResponse>& metadata) {
                self->on_metadata(metadata);
            });
    }

  private:
    using Response = kafka::ListOffsetsResponse;

    base::Status error_of(size_t query, kafka::ErrorCode code) const {
        const std::string text = "can't list the offsets of " + queries_[query].topic + "-" +
                                 std::to_string(queries_[query].partition) + ": " +
                                 std::string(kafka::name(code));
        if (code == kafka::ErrorCode::unknown_topic_or_partition) return base::not_found(text);
        if (code == kafka::ErrorCode::topic_authorization_failed)
            return absl::PermissionDeniedError(text);
        return base::unavailable(text);
    }

    std::optional<size_t> find(const std::string& topic, base::PartitionIndex partition) const {
        const auto found = positions_.find({topic, partition});
        return found == positions_.end() ? std::nullopt : std::optional(found->second);
    }

    void on_metadata(const base::Result<kafka::MetadataResponse>& metadata) {
        if (!metadata.ok()) {
            for (auto& result : results_) result = metadata.status();
            return done_(std::move(results_));
        }
        for (const auto& topic : metadata->topics) route(topic);
        unfinished_ = requests_.size();
        if (requests_.empty()) return done_(std::move(results_));
        for (const auto& entry : requests_)
            cluster_.call<Response>(entry.first, entry.second,
                                    [self = shared_from_this(), leader = entry.first](
                                        const base::Result<Reply<Response>>& reply) {
                                        self->on_response(leader, reply);
                                    });
    }

    /// Adds the queries of this topic to their leaders' requests.
    void route(const kafka::MetadataResponse::MetadataResponseTopic& topic) {
        const std::string name = topic.name.value_or("");
        if (topic.error_code != kafka::ErrorCode::none) {
            for (auto it = positions_.lower_bound({name, 0});
                 it != positions_.end() && it->first.first == name; ++it)
                results_[it->second] = error_of(it->second, topic.error_code);
            return;
        }
        for (const auto& partition : topic.partitions) {
            const auto query = find(name, partition.partition_index);
            if (!query) continue;
            // Stands if there is no leader, or its response omits the partition.
            results_[*query] = error_of(*query, kafka::ErrorCode::leader_not_available);
            if (partition.leader_id < 0) continue;
            topic_ids_[*query] = topic.topic_id;
            kafka::ListOffsetsRequest& request = requests_[{partition.leader_id}];
            request.replica_id = -1;
            request.isolation_level = read_committed_ ? 1 : 0;
            request.timeout_ms = tiered_read_timeout_ms;
            if (request.topics.empty() || request.topics.back().name != name)
                request.topics.push_back({.name = name});
            // With the epoch, a leader that the metadata has replaced can't report a stale end.
            request.topics.back().partitions.push_back(
                {.partition_index = partition.partition_index,
                 .current_leader_epoch = partition.leader_epoch,
                 .timestamp = queries_[*query].timestamp});
        }
    }

    void on_response(base::BrokerId leader, const base::Result<Reply<Response>>& reply) {
        if (reply.ok()) {
            for (const auto& topic : reply->response.topics)
                for (const auto& partition : topic.partitions) store(topic.name, partition);
        } else {
            for (const auto& topic : requests_.at(leader).topics)
                for (const auto& partition : topic.partitions)
                    results_[*find(topic.name, partition.partition_index)] = reply.status();
        }
        if (--unfinished_ == 0) done_(std::move(results_));
    }

    void store(const std::string& topic, const Response::ListOffsetsPartitionResponse& partition) {
        const auto query = find(topic, partition.partition_index);
        if (!query) return;
        if (partition.error_code != kafka::ErrorCode::none) {
            // The metadata has the partition, so only this broker doesn't know it yet.
            results_[*query] = error_of(
                *query, partition.error_code == kafka::ErrorCode::unknown_topic_or_partition
                            ? kafka::ErrorCode::not_leader_or_follower
                            : partition.error_code);
            return;
        }
        results_[*query] = ListedOffset{.offset = partition.offset,
                                        .timestamp = partition.timestamp,
                                        .leader_epoch = partition.leader_epoch,
                                        .topic_id = topic_ids_[*query]};
    }

    static constexpr int32_t tiered_read_timeout_ms = 25'000;

    Client& cluster_;
    const std::vector<OffsetQuery> queries_;
    const bool read_committed_;
    Done done_;
    std::map<std::pair<std::string, base::PartitionIndex>, size_t> positions_;  // in `queries_`
    std::vector<base::TopicId> topic_ids_;
    std::vector<base::Result<ListedOffset>> results_;
    std::map<base::BrokerId, kafka::ListOffsetsRequest> requests_;
    size_t unfinished_ = 0;
};

}  // namespace

void list_offsets(Client& cluster, std::vector<OffsetQuery> queries,
                  base::Function<void(std::vector<base::Result<ListedOffset>>)> done,
                  bool read_committed) {
    std::make_shared<OffsetListing>(cluster, std::move(queries), read_committed, std::move(done))
        ->start();
}

}  // namespace kafka_client
