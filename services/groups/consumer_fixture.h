#pragma once
#include "common/kafka/consumer_assignment.h"
#include "common/kafka/consumer_protocol.h"
#include "services/groups/group_fixture.h"

namespace groups {

/// Group "g", topic "t" with four partitions, and no assignment interval.
class ConsumerGroupTest : public GroupTest {
  protected:
    using Request = kafka::ConsumerGroupHeartbeatRequest;
    using Response = kafka::ConsumerGroupHeartbeatResponse;

    /// A member of the consumer protocol, with the state that it has from responses.
    struct Client {
        std::string id;
        std::optional<std::string> instance = {};
        std::vector<std::string> topics = std::vector<std::string>(1, "t");
        std::optional<std::string> pattern = {};
        TopicFilter may_describe = nullptr;
        std::optional<std::string> assignor = {};
        int32_t epoch = 0;
        PartitionSet owned = {};
    };

    ConsumerGroupTest() { settings().membership.assignment_interval_ms = 0; }

    config::ConsumerGroupSettings& settings() { return cluster.change_consumer_settings(); }
    const consumer::Group& consumers() const { return *groups.find_consumer("g"); }
    void persist_all() {
        while (!writes.empty()) persist();
    }

    Request full_request(const Client& client) const {
        return {.group_id = "g",
                .member_id = client.id,
                .member_epoch = client.epoch,
                .instance_id = client.instance,
                .rebalance_timeout_ms = 30'000,
                .subscribed_topic_names = client.topics,
                .subscribed_topic_regex = client.pattern,
                .server_assignor = client.assignor,
                .topic_partitions = by_topic<kafka::TopicIdPartitions>(client.owned)};
    }
    /// A heartbeat in which nothing has changed.
    static Request bare_request(const Client& client) {
        return {.group_id = "g",
                .member_id = client.id,
                .member_epoch = client.epoch,
                .instance_id = client.instance};
    }
    RequestId send(const Request& request, TopicFilter may_describe = nullptr) {
        const auto id = ++last;
        take(groups.consumer_heartbeat(
            now(), request, {id, 1, "client", "/h", std::to_string(id), std::move(may_describe)}));
        return id;
    }
    Response call(const Request& request, TopicFilter may_describe = nullptr) {
        const auto id = send(request, std::move(may_describe));
        persist_all();
        return response_to<Response>(id);
    }
    /// Sends a full heartbeat, and follows the response at once.
    Response beat(Client& client) {
        auto response = call(full_request(client), client.may_describe);
        if (response.error_code == ErrorCode::none) client.epoch = response.member_epoch;
        if (response.assignment)
            client.owned = partition_set(response.assignment->topic_partitions);
        return response;
    }
    void converge(std::initializer_list<Client*> clients) {
        for (int round = 0; round < 4; ++round)
            for (auto* client : clients) ASSERT_EQ(beat(*client).error_code, ErrorCode::none);
        ASSERT_EQ(consumers().state_name(), "Stable");
    }
    ErrorCode depart(Client client, int32_t epoch = consumer::leave_epoch) {
        client.epoch = epoch;
        return call(bare_request(client)).error_code;
    }
    /// Lets time pass, while those clients heartbeat every second.
    void run(int seconds, std::initializer_list<Client*> clients) {
        for (int i = 0; i < seconds; ++i) {
            pass(1'000);
            persist_all();
            for (auto* client : clients) beat(*client);
        }
    }

    /// The state of another coordinator after it replays these records.
    Groups replayed(const std::vector<Record>& records) {
        Groups other(config, cluster);
        for (const auto& record : records) other.replay(*parse(record.key, record.value), now());
        return other;
    }
    void fail_over() {
        groups = replayed(log);
        writes.clear();
        take(groups.loaded(now()));
    }
    void expect_memory_is_log() {
        const auto other = replayed(log);
        ASSERT_NE(other.find_consumer("g"), nullptr);
        EXPECT_EQ(other.find_consumer("g")->records(), consumers().records());
    }

    const base::TopicId topic = cluster.set_topic("t", 4);
};

/// The same with members of the classic protocol.
class MixedGroupTest : public ConsumerGroupTest {
  protected:
    static std::string text(const base::Bytes& b) { return std::string(base::as_text(b)); }
    /// Version 3 needs no round trip for the member id.
    static Who classic_member(std::string id = "", std::optional<std::string> instance = {}) {
        return {.member = std::move(id),
                .instance = std::move(instance),
                .version = 3,
                .metadata = text(kafka::subscription({"t"}))};
    }
    /// A stable classic group, whose one member has all partitions.
    std::string classic_group(const std::string& assignment = text(
                                  kafka::assignment({{"t", 0}, {"t", 1}, {"t", 2}, {"t", 3}}))) {
        const auto request = join(classic_member());
        pass(3'000);
        auto id = joined(request).member_id;
        sync(id, 1, {{id, assignment}});
        persist_all();
        return id;
    }
    /// Joins and syncs in a consumer group. Returns the number of its partitions.
    size_t rejoin(const Who& member) {
        const auto request = join(member);
        persist_all();
        const auto& response = joined(request);
        const auto synced = sync(response.member_id, response.generation_id);
        EXPECT_EQ(sync_error(synced), ErrorCode::none);
        return kafka::assigned_partitions(response_to<kafka::SyncGroupResponse>(synced).assignment)
            .size();
    }
    /// A consumer group of a classic member and `a`, at epoch 2.
    std::string mixed_group(Client& a) {
        auto id = classic_group();
        beat(a);
        rejoin(classic_member(id));
        converge({&a});
        return id;
    }
};

}  // namespace groups
