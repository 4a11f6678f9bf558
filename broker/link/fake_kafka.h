#pragma once
#include <algorithm>
#include <cstddef>
#include <deque>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/io/shard.h"
#include "common/kafka/messages/describe_acls.h"
#include "common/kafka/messages/describe_client_quotas.h"
#include "common/kafka/messages/describe_configs.h"
#include "common/kafka/messages/describe_groups.h"
#include "common/kafka/messages/fetch.h"
#include "common/kafka/messages/list_groups.h"
#include "common/kafka/messages/list_offsets.h"
#include "common/kafka/messages/offset_commit.h"
#include "common/kafka/messages/offset_fetch.h"
#include "common/kafka/records/builder.h"
#include "common/kafka_client/cluster.h"
#include "common/kafka_client/offsets.h"
#include "common/security/rights/acl.h"
#include "services/link/sync_positions.h"

namespace broker::linking {

/// The brokers 0 and 1 of a Kafka cluster, for tests on fake time. Tests change its members
/// directly. Calls progress only in step(), and never time out.
class FakeKafka {
  public:
    /// Has a batch of one record at each offset.
    struct Log {
        base::Offset end = 0;
        base::Offset start = 0;
        std::optional<base::Offset> open_transaction = {};  // its first offset
        base::BrokerId leader{0};
    };
    struct Topic {
        base::TopicId id;
        std::vector<Log> logs;
    };
    struct Group {
        bool has_members = false;
        links::Positions positions = {};
    };

    explicit FakeKafka(const io::Shard& clock) : clock_(clock) {}

    std::unique_ptr<kafka_client::Client> connect() { return std::make_unique<Connected>(*this); }
    /// Unlike the calls of a client, these always complete.
    void send(base::BrokerId to, kafka_client::Call call) { add(alive_, to, std::move(call)); }

    /// Responds to the calls that were sent before it.
    void step() {
        std::list<Pending> pending = std::exchange(pending_, {});
        for (auto call = pending.begin(); call != pending.end();)
            call = is_finished(*call) ? pending.erase(call) : std::next(call);
        pending_.splice(pending_.begin(), pending);
    }

    void add_topic(const std::string& name, base::Offset end = 0) {
        topics[name] = {{9, ++topic_count_}, {Log{end}}};
    }
    Log& log(const std::string& topic) { return topics.at(topic).logs.front(); }
    /// Returns the group's position in the topic's first partition, or -1 if there is none.
    base::Offset position(const std::string& group, const std::string& topic) const {
        const auto found = groups.find(group);
        if (found == groups.end() || !found->second.positions.contains({topic, 0})) return -1;
        return found->second.positions.at({topic, 0}).offset;
    }

    std::map<std::string, Topic> topics;
    std::map<std::string, Group> groups;
    std::set<rights::Acl> acls;
    kafka::ErrorCode acls_error = kafka::ErrorCode::none;
    std::map<kafka::ApiKey, kafka::Version> newest_versions{{kafka::ApiKey::fetch, 12}};

    bool is_down = false;  // all calls fail
    std::set<kafka::ApiKey> failing;
    /// Their responses are built, but arrive only once they are removed from here.
    std::set<kafka::ApiKey> delayed;
    std::set<base::BrokerId> delayed_brokers;

    std::map<kafka::ApiKey, int> calls;  // received so far

  private:
    struct Pending {
        std::weak_ptr<const bool> client;
        base::BrokerId to;
        kafka_client::Call call;
        base::InstantMs sent_at = 0;
        std::optional<base::Status> result = {};
    };

    class Connected final : public kafka_client::Client {
      public:
        explicit Connected(FakeKafka& kafka) : kafka_(kafka) {}

        void send(base::BrokerId to, kafka_client::Call call) override {
            kafka_.add(alive_, to, std::move(call));
        }
        void metadata(const std::optional<std::vector<std::string>>&,
                      base::Function<void(base::Result<kafka::MetadataResponse>)> done) override {
            call<kafka::MetadataResponse>(kafka_client::any_broker, kafka::MetadataRequest{},
                                          [done = std::move(done)](const auto& reply) mutable {
                                              if (reply.ok()) done(reply->response);
                                              else done(reply.status());
                                          });
        }

      private:
        FakeKafka& kafka_;
        const std::shared_ptr<const bool> alive_ = std::make_shared<const bool>();
    };

    void add(const std::shared_ptr<const bool>& client, base::BrokerId to,
             kafka_client::Call call) {
        ++calls[call.api->key];
        pending_.push_back({client, to, std::move(call), clock_.now()});
    }

    bool is_finished(Pending& pending) {
        if (pending.client.expired()) return true;
        if (!pending.result) pending.result = handle(pending);
        if (!pending.result || delayed.contains(pending.call.api->key) ||
            delayed_brokers.contains(pending.to))
            return false;
        pending.call.done(*pending.result);
        return true;
    }

    /// Nothing while a fetch waits for records.
    std::optional<base::Status> handle(Pending& pending) {
        using Key = kafka::ApiKey;
        const Key key = pending.call.api->key;
        if (is_down || failing.contains(key)) return base::unavailable("connection refused");
        if (key == Key::fetch) return fetch(pending);
        if (key == Key::metadata) return respond(pending, describe_topics());
        if (key == Key::list_groups) return respond(pending, list_groups());
        if (key == Key::describe_acls) return respond(pending, describe_acls());
        if (key == Key::describe_client_quotas)
            return respond(pending, kafka::DescribeClientQuotasResponse{});
        if (key == Key::describe_configs) return serve<kafka::DescribeConfigsRequest>(pending);
        if (key == Key::describe_groups) return serve<kafka::DescribeGroupsRequest>(pending);
        if (key == Key::list_offsets) return serve<kafka::ListOffsetsRequest>(pending);
        if (key == Key::offset_commit) return serve<kafka::OffsetCommitRequest>(pending);
        if (key == Key::offset_fetch) return serve<kafka::OffsetFetchRequest>(pending);
        return absl::UnimplementedError("the broker lacks this API");
    }

    kafka::Version version_of(const kafka_client::Call& call) const {
        const auto newest = newest_versions.find(call.api->key);
        return std::min(newest == newest_versions.end() ? call.api->versions.to : newest->second,
                        call.options.versions.to);
    }
    template <class Request>
    Request request_of(const Pending& pending) const {
        const kafka::Version version = version_of(pending.call);
        return kafka::decode<Request>(pending.call.encode(version, 0).bytes, version).value();
    }
    template <class Response>
    base::Status respond(Pending& pending, const Response& response) const {
        const kafka::Version version = version_of(pending.call);
        const auto bytes = std::make_shared<base::Bytes>(kafka::encode(response, version).bytes);
        return pending.call.decode({{bytes, bytes->data()}, *bytes, version}).status();
    }
    template <class Request>
    base::Status serve(Pending& pending) {
        return respond(pending, response_to(request_of<Request>(pending)));
    }

    kafka::MetadataResponse describe_topics() const {
        kafka::MetadataResponse out{.brokers = {{.node_id = 0}, {.node_id = 1}}};
        for (const auto& [name, topic] : topics) {
            out.topics.push_back({.name = name, .topic_id = topic.id});
            auto& partitions = out.topics.back().partitions;
            for (const Log& log : topic.logs)
                partitions.push_back({.partition_index = static_cast<int32_t>(partitions.size()),
                                      .leader_id = log.leader.value,
                                      .leader_epoch = 0});
        }
        return out;
    }

    static kafka::DescribeConfigsResponse response_to(
        const kafka::DescribeConfigsRequest& request) {
        kafka::DescribeConfigsResponse out;
        for (const auto& resource : request.resources)
            out.results.push_back({.resource_name = resource.resource_name,
                                   .configs = {{.name = "retention.ms", .value = "-1"}}});
        return out;
    }

    const Log& log_of(const std::string& topic, base::PartitionIndex index) const {
        return topics.at(topic).logs.at(static_cast<size_t>(index));
    }

    /// A search by time finds the first record.
    kafka::ListOffsetsResponse response_to(const kafka::ListOffsetsRequest& request) const {
        kafka::ListOffsetsResponse out;
        for (const auto& topic : request.topics) {
            out.topics.push_back({.name = topic.name});
            for (const auto& row : topic.partitions) {
                const Log& log = log_of(topic.name, row.partition_index);
                const base::Offset end =
                    request.isolation_level == 1 ? log.open_transaction.value_or(log.end) : log.end;
                out.topics.back().partitions.push_back(
                    {.partition_index = row.partition_index,
                     .offset = row.timestamp == kafka_client::latest_offset ? end : log.start});
            }
        }
        return out;
    }

    static base::Bytes batches(base::Offset from, base::Offset to, int32_t max_bytes) {
        base::Bytes out;
        for (; from < to && std::ssize(out) < max_bytes; ++from) {
            kafka::BatchBuilder builder({.base_offset = from, .leader_epoch = 0});
            builder.add(1000, "key", "value");
            const base::Bytes batch = std::move(builder).build();
            out.insert(out.end(), batch.begin(), batch.end());
        }
        return out;
    }

    kafka::ErrorCode fetch_error(base::BrokerId broker, const std::string& topic,
                                 const kafka::FetchRequest::FetchPartition& row) const {
        if (!topics.contains(topic)) return kafka::ErrorCode::unknown_topic_or_partition;
        const Log& log = log_of(topic, row.partition);
        if (log.leader != broker) return kafka::ErrorCode::not_leader_or_follower;
        if (row.fetch_offset < log.start || row.fetch_offset > log.end)
            return kafka::ErrorCode::offset_out_of_range;
        return kafka::ErrorCode::none;
    }

    std::optional<base::Status> fetch(Pending& pending) const {
        const auto request = request_of<kafka::FetchRequest>(pending);
        bool is_due = clock_.now() - pending.sent_at >= request.max_wait_ms;
        kafka::FetchResponse out;
        std::deque<base::Bytes> records;
        for (const auto& topic : request.topics) {
            out.responses.push_back({.topic = topic.topic});
            for (const auto& row : topic.partitions) {
                auto& data = out.responses.back().partitions.emplace_back();
                data.partition_index = row.partition;
                data.error_code = fetch_error(pending.to, topic.topic, row);
                is_due = is_due || data.error_code != kafka::ErrorCode::none;
                if (data.error_code != kafka::ErrorCode::none) continue;
                const Log& log = log_of(topic.topic, row.partition);
                data.high_watermark = log.end;
                data.log_start_offset = log.start;
                records.push_back(batches(row.fetch_offset, log.end, request.max_bytes));
                data.records = kafka::Records(records.back());
                is_due = is_due || !records.back().empty();
            }
        }
        if (!is_due) return std::nullopt;
        return respond(pending, out);
    }

    std::string state_of(const std::string& group) const {
        const auto found = groups.find(group);
        if (found == groups.end()) return "Dead";
        return found->second.has_members ? "Stable" : "Empty";
    }

    kafka::ListGroupsResponse list_groups() const {
        kafka::ListGroupsResponse out;
        for (const auto& [name, group] : groups)
            out.groups.push_back({name, "consumer", state_of(name), "classic"});
        return out;
    }

    kafka::DescribeGroupsResponse response_to(const kafka::DescribeGroupsRequest& request) const {
        kafka::DescribeGroupsResponse out;
        for (const std::string& name : request.groups)
            out.groups.push_back({.group_id = name, .group_state = state_of(name)});
        return out;
    }

    kafka::OffsetFetchResponse response_to(const kafka::OffsetFetchRequest& request) const {
        kafka::OffsetFetchResponse out;
        for (const auto& wanted : request.groups) {
            out.groups.push_back({.group_id = wanted.group_id});
            if (!groups.contains(wanted.group_id)) continue;
            for (const auto& [partition, position] : groups.at(wanted.group_id).positions) {
                const auto error = position.unstable && request.require_stable
                                       ? kafka::ErrorCode::unstable_offset_commit
                                       : kafka::ErrorCode::none;
                out.groups.back().topics.push_back(
                    {.name = partition.topic,
                     .partitions = {{partition.index, position.offset, position.leader_epoch,
                                     position.metadata, error}}});
            }
        }
        return out;
    }

    kafka::OffsetCommitResponse response_to(const kafka::OffsetCommitRequest& request) {
        for (const auto& topic : request.topics)
            for (const auto& row : topic.partitions)
                groups[request.group_id].positions[{topic.name, row.partition_index}] = {
                    row.committed_offset, row.committed_leader_epoch};
        return {};
    }

    kafka::DescribeAclsResponse describe_acls() const {
        kafka::DescribeAclsResponse out{.error_code = acls_error};
        if (acls_error != kafka::ErrorCode::none) return out;
        for (const rights::Acl& acl : acls)
            out.resources.push_back({static_cast<int8_t>(acl.pattern.type),
                                     acl.pattern.name,
                                     static_cast<int8_t>(acl.pattern.kind),
                                     {{acl.principal, acl.host, static_cast<int8_t>(acl.operation),
                                       static_cast<int8_t>(acl.permission)}}});
        return out;
    }

    const io::Shard& clock_;
    const std::shared_ptr<const bool> alive_ = std::make_shared<const bool>();
    std::list<Pending> pending_;
    uint64_t topic_count_ = 0;
};

}  // namespace broker::linking
