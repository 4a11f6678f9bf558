#include "broker/console/topic_stats.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>
#include <utility>

#include "broker/console/groups.h"
#include "broker/console/kafka_status.h"
#include "broker/requests/resolve.h"
#include "kafka/group_description.h"
#include "kafka/messages/describe_log_dirs.h"
#include "kafka/messages/list_groups.h"
#include "kafka/messages/offset_fetch.h"
#include "metadata/features.h"
#include "metadata/internal_topics.h"

namespace broker::console {

namespace {

using ByPartition = std::map<NamedPartition, int64_t>;

http::Response sums_response(const TopicList& list, const ByPartition& values) {
    auto sums = Json::object();
    for (const auto& topic : list) {
        int64_t sum = 0;
        size_t known = 0;
        for (auto at = values.lower_bound({topic->name, 0});
             at != values.end() && at->first.first == topic->name; ++at, ++known)
            sum += at->second;
        sums[topic->name] = known == topic->partitions.size() ? Json(sum) : Json();
    }
    return json_response({{"topics", std::move(sums)}});
}

http::Response sizes_response(const kafka::DescribeLogDirsResponse& response,
                              const TopicList& list) {
    if (response.error_code != kafka::ErrorCode::none)
        return error_response_for(response.error_code);
    std::map<std::string, const metadata::Topic*> listed;
    for (const auto& topic : list) listed[topic->name] = topic.get();
    ByPartition sizes;
    for (const auto& dir : response.results) {
        // Directories from all brokers are named "BROKER:PATH".
        const auto broker = std::strtol(dir.log_dir.c_str(), nullptr, 10);
        for (const auto& logs : dir.topics) {
            const auto topic = listed.find(logs.name);
            if (topic == listed.end()) continue;
            for (const auto& log : logs.partitions) {
                const auto* partition = topic->second->partition(log.partition_index);
                if (partition != nullptr && partition->leader.value == broker && !log.is_future_key)
                    sizes[{logs.name, log.partition_index}] = log.partition_size;
            }
        }
    }
    return sums_response(list, sizes);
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
    /// Pairs of topic and group; kUnavailable if a group is missing.
    using Found = base::Result<std::set<std::pair<std::string, std::string>>>;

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

    /// For OffsetFetch and DescribeShareGroupOffsets.
    template <class Response>
    static Found topics_with_offsets(const Response& response) {
        std::set<std::pair<std::string, std::string>> found;
        for (const auto& group : response.groups) {
            if (group.error_code == kafka::ErrorCode::group_authorization_failed) continue;
            if (group.error_code != kafka::ErrorCode::none)
                return base::unavailable(error_text(group.error_code));
            for (const auto& topic : group.topics) {
                if constexpr (requires { topic.name; }) found.emplace(topic.name, group.group_id);
                else found.emplace(topic.topic_name, group.group_id);
            }
        }
        return found;
    }

    template <class Response>
    static Found assigned_topics(const Response& response) {
        std::set<std::pair<std::string, std::string>> found;
        for (const auto& described : response.groups) {
            const kafka::GroupDescription group = kafka::group_description(described);
            for (const auto& member : group.members)
                for (const auto& tp : member.partitions) found.emplace(tp.first, group.group_id);
        }
        return found;
    }

    template <class Response, class Request>
    void search(const Request& request, Found (*read)(const Response&),
                kafka::Version version = Request::api.versions.to) {
        ++pending_;
        session_.send<Response>(
            request, version, read,
            [self = shared_from_this()](const Found& found) { self->add_readers(found); });
    }

    void next() {
        if (batches_.empty()) return finish();
        kafka::OffsetFetchRequest fetch;
        kafka::DescribeGroupsRequest classic;
        kafka::ConsumerGroupDescribeRequest consumer;
        std::vector<std::string> shared;  // these have offsets in all partitions that they assign
        for (const auto& group : batches_.back()) {
            if (group.group_type == kafka::name(kafka::GroupType::share)) {
                if (metadata::share_groups_served(session_.image()))
                    shared.push_back(group.group_id);
                continue;
            }
            auto& requested = fetch.groups.emplace_back();
            requested.group_id = group.group_id;
            requested.topics.reset();
            if (group.group_state == "Empty") continue;
            if (group.group_type != kafka::name(kafka::GroupType::consumer))
                classic.groups.push_back(group.group_id);
            else if (metadata::consumer_groups_served(session_.image()))
                consumer.group_ids.push_back(group.group_id);
        }
        batches_.pop_back();
        constexpr kafka::Version multi_group_version = 8;
        pending_ = 1;  // until all are sent, because a request may fail at once
        if (!fetch.groups.empty())
            search(fetch, topics_with_offsets<kafka::OffsetFetchResponse>, multi_group_version);
        if (!classic.groups.empty())
            search(classic, assigned_topics<kafka::DescribeGroupsResponse>);
        if (!consumer.group_ids.empty())
            search(consumer, assigned_topics<kafka::ConsumerGroupDescribeResponse>);
        if (!shared.empty())
            search(kafka::share_offsets_request(shared),
                   topics_with_offsets<kafka::DescribeShareGroupOffsetsResponse>);
        if (--pending_ == 0) next();
    }

    void add_readers(const Found& found) {
        if (found.ok()) {
            for (const auto& [topic, group] : *found)
                if (const auto at = readers_.find(topic); at != readers_.end())
                    at->second.insert(group);
        } else {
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
                    reply(sums_response(list, ends));
                });
}

void topic_readers(const Session& session, const TopicList& list, Reply reply) {
    std::make_shared<ReaderSearch>(session, list, std::move(reply))->start();
}

}  // namespace broker::console
