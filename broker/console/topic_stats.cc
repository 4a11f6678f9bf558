#include "broker/console/topic_stats.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>
#include <utility>

#include "broker/console/groups.h"
#include "broker/console/kafka_status.h"
#include "broker/requests/resolve.h"
#include "common/kafka/group_description.h"
#include "common/kafka/messages/describe_log_dirs.h"
#include "common/kafka/messages/list_groups.h"
#include "common/kafka_client/groups.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/tier.h"

namespace broker::console {

namespace {

using ByPartition = std::map<NamedPartition, int64_t>;

/// Null for a topic that lacks the value of a partition.
Json sums_by_topic(const TopicList& list, const ByPartition& values) {
    auto sums = Json::object();
    for (const auto& topic : list) {
        int64_t sum = 0;
        size_t known = 0;
        for (auto at = values.lower_bound({topic->name, 0});
             at != values.end() && at->first.first == topic->name; ++at, ++known)
            sum += at->second;
        sums[topic->name] = known == topic->partitions.size() ? Json(sum) : Json();
    }
    return sums;
}

http::Response sizes_response(const kafka::DescribeLogDirsResponse& response,
                              const TopicList& list) {
    if (response.error_code != kafka::ErrorCode::none)
        return error_response_for(response.error_code);
    std::map<std::string, const metadata::Topic*> listed;
    for (const auto& topic : list) listed[topic->name] = topic.get();
    ByPartition sizes, in_bucket;
    for (const auto& dir : response.results) {
        // Directories from all brokers are named "BROKER:PATH".
        const auto broker = std::strtol(dir.log_dir.c_str(), nullptr, 10);
        for (const auto& logs : dir.topics) {
            const auto topic = listed.find(logs.name);
            if (topic == listed.end()) continue;
            for (const auto& log : logs.partitions) {
                const auto* partition = topic->second->partition(log.partition_index);
                if (partition == nullptr || partition->leader.value != broker || log.is_future_key)
                    continue;
                sizes[{logs.name, log.partition_index}] = log.partition_size;
                if (log.tier_bytes >= 0)
                    in_bucket[{logs.name, log.partition_index}] = log.tier_bytes;
            }
        }
    }
    TopicList tiered = list;
    std::erase_if(tiered, [](const auto& topic) { return !metadata::is_tiered(*topic->configs); });
    Json out{{"topics", sums_by_topic(list, sizes)}};
    if (!tiered.empty()) out["bucket"] = sums_by_topic(tiered, in_bucket);
    return json_response(out);
}

/// Finds the topics of all groups, a batch of groups at a time so that responses stay small.
class ReaderSearch : public std::enable_shared_from_this<ReaderSearch> {
  public:
    ReaderSearch(Session session, const TopicList& list, Reply reply)
        : session_(std::move(session)), reply_(std::move(reply)) {
        for (const auto& topic : list) readers_[topic->name];
    }

    void start() {
        session_.send<kafka::ListGroupsResponse>(
            kafka::ListGroupsRequest{}, kafka::ListGroupsRequest::api.versions.to,
            [self = shared_from_this()](const base::Result<kafka::ListGroupsResponse>& listed) {
                if (!listed.ok())
                    return self->reply_(error_response(503, base::message(listed.status())));
                self->plan(*listed);
                self->next();
            });
    }

  private:
    static constexpr size_t max_groups = 5000, batch_size = 100, max_named = 20;
    using Batch = std::vector<kafka::ListGroupsResponse::ListedGroup>;

    /// Batches the groups by coordinator, because an OffsetFetch goes to only one.
    void plan(const kafka::ListGroupsResponse& listed) {
        complete_ = listed.error_code == kafka::ErrorCode::none;
        const auto offsets = session_.image().topic(metadata::offsets_topic);
        if (!offsets) return;
        if (has_offline_coordinator(session_.image()) || listed.groups.size() > max_groups)
            complete_ = false;
        std::map<base::BrokerId, Batch> open;
        for (size_t i = 0; i < std::min(listed.groups.size(), max_groups); ++i) {
            const auto& group = listed.groups[i];
            const auto index =
                coordinating_partition(session_.image(), metadata::offsets_topic, group.group_id);
            auto& batch = open[offsets->partition(index)->leader];
            batch.push_back(group);
            if (batch.size() == batch_size) batches_.push_back(std::exchange(batch, {}));
        }
        for (auto& [coordinator, batch] : open)
            if (!batch.empty()) batches_.push_back(std::move(batch));
    }

    void search_offsets(const kafka_client::GroupOffsetsQuery& query) {
        ++pending_;
        auto on_fetched = [self = shared_from_this()](const kafka_client::OffsetsByGroup& all) {
            bool succeeded = true;
            for (const auto& [group, offsets] : all) {
                if (offsets.ok()) self->add_reader(group, kafka_client::topics_of(*offsets));
                else if (!absl::IsPermissionDenied(user_status(offsets.status())))
                    succeeded = false;
            }
            self->on_searched(succeeded);
        };
        kafka_client::fetch_group_offsets({session_.sender()}, query, std::move(on_fetched));
    }

    void search_assignments(kafka::GroupType type, const std::vector<std::string>& groups) {
        if (groups.empty()) return;
        ++pending_;
        auto on_described = [self = shared_from_this()](
                                const base::Result<kafka_client::GroupDescriptions>& described) {
            if (described.ok())
                for (const auto& group : *described)
                    self->add_reader(group.group_id, GroupProgress{group}.topics());
            self->on_searched(described.ok());
        };
        kafka_client::describe_groups({session_.sender()}, type, groups, std::move(on_described));
    }

    void next() {
        if (batches_.empty()) return finish();
        std::vector<std::string> committing, classic, consumer, streams;
        std::vector<std::string> shared;  // these have offsets in all partitions that they assign
        for (const auto& group : batches_.back()) {
            const bool is_shared = group.group_type == kafka::name(kafka::GroupType::share);
            (is_shared ? shared : committing).push_back(group.group_id);
            if (is_shared || group.group_state == "Empty") continue;
            const bool is_consumer = group.group_type == kafka::name(kafka::GroupType::consumer);
            const bool is_streams = group.group_type == kafka::name(kafka::GroupType::streams);
            (is_consumer ? consumer : is_streams ? streams : classic).push_back(group.group_id);
        }
        batches_.pop_back();
        pending_ = 1;  // until all are sent, because a request may fail at once
        search_offsets({.groups = committing});
        search_assignments(kafka::GroupType::classic, classic);
        search_assignments(kafka::GroupType::streams, streams);
        if (metadata::consumer_groups_served(session_.image()))
            search_assignments(kafka::GroupType::consumer, consumer);
        if (metadata::share_groups_served(session_.image()))
            search_offsets({.groups = shared, .share = true});
        on_searched(true);
    }

    void add_reader(const std::string& group, const std::set<std::string>& topics) {
        for (const std::string& topic : topics)
            if (const auto at = readers_.find(topic); at != readers_.end())
                at->second.insert(group);
    }

    void on_searched(bool succeeded) {
        if (!succeeded) {
            // Each further batch might wait for the same coordinator.
            complete_ = false;
            batches_.clear();
        }
        if (--pending_ == 0) next();
    }

    void finish() {
        auto rows = Json::object();
        for (const auto& [topic, groups] : readers_) {
            auto named = Json::array();
            for (const auto& group : groups)
                if (named.size() < max_named) named.push_back(group);
            rows[topic] = {{"count", groups.size()}, {"groups", std::move(named)}};
        }
        reply_(json_response({{"topics", std::move(rows)}, {"complete", complete_}}));
    }

    const Session session_;
    Reply reply_;
    std::map<std::string, std::set<std::string>> readers_;  // by topic
    std::vector<Batch> batches_;
    size_t pending_ = 0;  // responses for the current batch
    bool complete_ = true;
};

}  // namespace

void topic_sizes(const Session& session, const TopicList& list, Reply reply) {
    kafka::DescribeLogDirsRequest request;
    request.topics.reset();  // brokers would search a list of partitions once for each log
    session.respond<kafka::DescribeLogDirsResponse>(
        request, [list](const auto& response) { return sizes_response(response, list); },
        std::move(reply));
}

void topic_ends(const Session& session, const TopicList& list, Reply reply) {
    std::vector<NamedPartition> partitions;
    for (const auto& topic : list)
        for (const auto& partition : topic->partitions)
            partitions.emplace_back(topic->name, partition->index);
    find_bounds(session, partitions, {.start = false},
                [list, reply = std::move(reply)](const BoundsByPartition& found) mutable {
                    ByPartition ends;
                    for (const auto& [tp, bounds] : found)
                        if (bounds.error.ok()) ends.emplace_hint(ends.end(), tp, bounds.end);
                    reply(json_response({{"topics", sums_by_topic(list, ends)}}));
                });
}

void topic_readers(const Session& session, const TopicList& list, Reply reply) {
    std::make_shared<ReaderSearch>(session, list, std::move(reply))->start();
}

}  // namespace broker::console
