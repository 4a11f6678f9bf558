#include "cli/lab/checker/client_waits.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "cli/lab/checker/checker.h"

namespace lab {
namespace {

/// Times are small numbers of nanoseconds.
class ClientWaitsTest : public testing::Test {
  protected:
    enum : uint32_t { producer, consumer, other_consumer, member, other_member, transactional };

    ClientWaitsTest() {
        add(0, {.op = Op::name_partition, .name = "t/0"});
        add(0, {.op = Op::name_process, .process = producer, .name = "producer-0"});
        add(0, {.op = Op::name_process, .process = consumer, .name = "consumer-0"});
        add(0, {.op = Op::name_process, .process = other_consumer, .name = "consumer-1"});
        add(0, {.op = Op::name_process, .process = member, .group = 1, .name = "old-member-0"});
        add(0,
            {.op = Op::name_process, .process = other_member, .group = 1, .name = "new-member-0"});
        add(0, {.op = Op::name_process,
                .flags = flag::transactional,
                .process = transactional,
                .name = "transactional-0"});
    }

    void add(int64_t time_ns, Event event) {
        event.time_ns = time_ns;
        const base::Status added = checker_.add(event);
        EXPECT_TRUE(added.ok()) << added;
    }
    /// A value's offset is its counter.
    void send(int64_t time_ns, Phase phase, int64_t counter, uint32_t process = producer) {
        add(time_ns, {.op = Op::send,
                      .phase = phase,
                      .process = process,
                      .offset = counter,
                      .value = {process, static_cast<uint64_t>(counter)}});
    }
    void acknowledge(int64_t time_ns, int64_t offset) {
        send(time_ns, Phase::invoke, offset);
        send(time_ns, Phase::ok, offset);
    }
    void poll(int64_t time_ns, uint32_t process, int64_t offset) {
        add(time_ns, {.op = Op::poll,
                      .process = process,
                      .offset = offset,
                      .value = {producer, static_cast<uint64_t>(offset)}});
    }
    void commit(int64_t time_ns, Phase phase) {
        add(time_ns, {.op = Op::commit, .phase = phase, .process = member, .offset = 0});
    }

    ClientReport report_of(const std::string& kind) {
        if (clients_.empty()) clients_ = checker_.finish().clients;
        const auto found = std::ranges::find(clients_, kind, &ClientReport::kind);
        EXPECT_NE(found, clients_.end()) << kind;
        return found == clients_.end() ? ClientReport{} : *found;
    }

    Checker checker_;
    std::vector<ClientReport> clients_;
};

TEST_F(ClientWaitsTest, AProducersStartUpIsNoWait) {
    send(0, Phase::invoke, 0);
    send(1, Phase::invoke, 1);
    send(100, Phase::ok, 0);
    send(101, Phase::ok, 1);
    send(110, Phase::invoke, 2);
    send(111, Phase::invoke, 3);
    send(115, Phase::ok, 2);
    send(131, Phase::info, 3);
    const ClientReport seen = report_of("producer");
    EXPECT_EQ(seen.longest_wait.from_ns, 111);
    EXPECT_EQ(seen.longest_wait.length_ns, 20);
    EXPECT_EQ(seen.waited_for, "an acknowledgement");
    EXPECT_EQ(seen.errors, 1);
}

TEST_F(ClientWaitsTest, AnAbortedSendIsNoError) {
    send(0, Phase::invoke, 0, transactional);
    send(1, Phase::fail, 0, transactional);
    EXPECT_EQ(report_of("transactional").errors, 0);
}

TEST_F(ClientWaitsTest, TheSlowestConsumerCountsFromTheAcknowledgement) {
    acknowledge(0, 0);
    poll(500, consumer, 0);
    poll(500, other_consumer, 0);
    acknowledge(900, 1);
    poll(901, consumer, 1);
    poll(930, other_consumer, 1);
    add(931, {.op = Op::poll_error, .phase = Phase::info, .process = consumer});
    const ClientReport seen = report_of("consumer");
    EXPECT_EQ(seen.longest_wait.length_ns, 30);
    EXPECT_EQ(seen.waited_for, "records");
    EXPECT_EQ(seen.errors, 1);
}

TEST_F(ClientWaitsTest, AGroupsWaitIsThatOfTheMemberWhichEndsIt) {
    acknowledge(0, 0);
    poll(1, member, 0);
    acknowledge(10, 1);
    poll(40, other_member, 0);
    poll(50, other_member, 1);
    acknowledge(900, 2);
    EXPECT_EQ(report_of("old-member").longest_wait.length_ns, 0);
    EXPECT_EQ(report_of("new-member").longest_wait.length_ns, 40);
}

TEST_F(ClientWaitsTest, AConsumerThatStopsWaitsUntilTheLastAcknowledgement) {
    acknowledge(0, 0);
    poll(1, consumer, 0);
    acknowledge(10, 1);
    acknowledge(70, 2);
    EXPECT_EQ(report_of("consumer").longest_wait.length_ns, 60);
}

TEST_F(ClientWaitsTest, OffsetsAreUsedAgainAfterAFailover) {
    acknowledge(0, 0);
    poll(1, consumer, 0);
    add(2, {.op = Op::failed_over, .offset = 0});
    send(10, Phase::invoke, 1);
    add(10, {.op = Op::send, .process = producer, .offset = 0, .value = {producer, 1}});
    add(25, {.op = Op::poll, .process = consumer, .offset = 0, .value = {producer, 1}});
    EXPECT_EQ(report_of("consumer").longest_wait.length_ns, 15);
}

TEST_F(ClientWaitsTest, ARequestFailsOnceForAllItsPartitions) {
    commit(0, Phase::invoke);
    commit(100, Phase::ok);
    commit(200, Phase::invoke);
    commit(200, Phase::invoke);
    commit(207, Phase::info);
    commit(207, Phase::info);
    const ClientReport seen = report_of("old-member");
    EXPECT_EQ(seen.longest_wait.length_ns, 7);
    EXPECT_EQ(seen.waited_for, "a commit");
    EXPECT_EQ(seen.errors, 1);
}

}  // namespace
}  // namespace lab
