#pragma once
#include "groups/group_fixture.h"
#include "kafka/consumer_assignment.h"
#include "kafka/consumer_protocol.h"

namespace groups {

/// Group "g", topic "t" with four partitions, and no assignment interval.
class ConsumerGroupTest : public GroupTest {
  protected:
    using Request = kafka::ConsumerGroupHeartbeatRequest;
    using Response = kafka::ConsumerGroupHeartbeatResponse;

    /// A member of the consumer protocol, as far as responses have told it.
    struct Client {
        std::string id;
        std::optional<std::string> instance = {};
        std::vector<std::string> topics = std::vector<std::string>(1, "t");
        std::optional<std::string> pattern = {};
        TopicFilter may_describe = nullptr;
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
        return answer<Response>(id);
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

    /// What another coordinator makes of these records.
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

}  // namespace groups
