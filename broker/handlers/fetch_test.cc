// Fetches of consumers that select a replica by rack, and fetches that find no memory.
#include "common/kafka/messages/fetch.h"

#include <gmock/gmock.h>

#include "broker/handlers/handlers.h"
#include "broker/handlers/testing.h"
#include "broker/requests/read_replicas.h"

namespace broker::handlers {
namespace {

/// Broker 2 leads, and brokers 1 and 3 follow in the rack "near". Requests go to broker 1.
class RackFetchTest : public testing::Test {
  protected:
    RackFetchTest() {
        broker.settings().selects_replicas_by_rack = true;
        for (const int32_t id : {2, 3}) {
            metadata::Broker other{.id = {id}, .fenced = false};
            other.rack = id == 2 ? "far" : "near";
            broker.commit({metadata::broker_record(other)});
        }
        set_isr({{2}, {1}, {3}});
    }

    const metadata::Partition& row() {
        return *broker.local().image->partition({TestBroker::orders, 0});
    }
    void set_isr(std::vector<base::BrokerId> isr) {
        metadata::Partition next = row();
        next.replicas = {{2}, {1}, {3}};
        next.isr = std::move(isr);
        next.leader = {2};
        next.leader_epoch = 1;
        broker.commit({metadata::partition_change_record(TestBroker::orders, row(), next)});
        broker.shards().pass(std::chrono::seconds(1));  // no leader responds to the handover
    }
    int32_t preferred_replica(const std::string& rack) {
        kafka::FetchRequest request;
        request.rack_id = rack;
        request.topics.push_back({.topic = {},
                                  .topic_id = TestBroker::orders,
                                  .partitions = {{.partition = 0, .partition_max_bytes = 1000}}});
        const auto response = broker.send(fetch, request).responses.at(0).partitions.at(0);
        // Without a preferred replica, this one responds with an error, as no leader has attached
        // it.
        if (response.preferred_read_replica >= 0) {
            EXPECT_EQ(response.error_code, kafka::ErrorCode::none);
        }
        return response.preferred_read_replica;
    }

    TestBroker broker{std::nullopt};
};

TEST_F(RackFetchTest, OnlyInSyncReplicasAreOffered) {
    const auto offered = [&] {
        return replicas_in_rack("near", *broker.local().image, row(), {2});
    };
    EXPECT_THAT(offered(), testing::ElementsAre(base::BrokerId{3}));
    set_isr({{2}, {1}});
    EXPECT_THAT(offered(), testing::IsEmpty());
}

TEST_F(RackFetchTest, AFollowerServesItsRackOnlyWhileItIsInSync) {
    EXPECT_EQ(preferred_replica("near"), -1);
    set_isr({{2}, {3}});
    EXPECT_EQ(preferred_replica("near"), 2);
    EXPECT_EQ(preferred_replica(""), -1) << "this client has chosen the replica";
    set_isr({{2}, {1}, {3}});
    EXPECT_EQ(preferred_replica("near"), -1);
}

TEST_F(RackFetchTest, AFollowerWithoutASessionDoesNotServeItsRack) {
    broker.local().in_session = false;
    EXPECT_EQ(preferred_replica("near"), 2);
}

class FetchMemoryTest : public testing::Test {
  protected:
    static constexpr int32_t partitions = 20, max_wait_ms = 50;

    void fill_share() {
        auto& share = broker.services().memory.fetches;
        others = share.charge(share.size());
    }
    /// A new session names all partitions. Only the first exists, so the response needs no wait.
    void begin_fetch(int32_t session_id, int32_t session_epoch) {
        kafka::FetchRequest request;
        request.max_wait_ms = max_wait_ms;
        request.session_id = session_id;
        request.session_epoch = session_epoch;
        request.topics.push_back({.topic = {}, .topic_id = TestBroker::orders, .partitions = {}});
        for (int32_t i = 0; session_epoch == 0 && i < partitions; ++i)
            request.topics[0].partitions.push_back({.partition = i, .partition_max_bytes = 1000});
        response.reset();
        broker.begin(fetch, std::move(request), response);
    }
    void pass(int32_t ms) {
        broker.shards().pass(std::chrono::milliseconds(ms));
        broker.shards().settle();
    }

    TestBroker broker{std::nullopt};
    io::MemoryHold others;
    std::optional<kafka::FetchResponse> response;
};

TEST_F(FetchMemoryTest, AFetchIsServedOnceThereIsRoom) {
    fill_share();
    begin_fetch(0, 0);
    pass(10);
    EXPECT_FALSE(response);
    others = {};
    pass(10);
    ASSERT_TRUE(response);
    EXPECT_EQ(std::ssize(response->responses.at(0).partitions), partitions);
}

TEST_F(FetchMemoryTest, AFullFetchIsThrottledAtItsDeadlineAndBeginsNoSession) {
    fill_share();
    begin_fetch(0, 0);
    pass(max_wait_ms + 1);
    ASSERT_TRUE(response);
    EXPECT_THAT(response->responses, testing::IsEmpty());
    EXPECT_GT(response->throttle_time_ms, 0);
    EXPECT_EQ(response->session_id, 0);
    EXPECT_EQ(broker.local().fetch_sessions.size(), 0u);
}

TEST_F(FetchMemoryTest, AnIncrementalFetchIsThrottledAtItsDeadlineAndKeepsItsSession) {
    begin_fetch(0, 0);
    pass(0);
    const int32_t session = response.value().session_id;
    fill_share();
    begin_fetch(session, 1);
    pass(max_wait_ms + 1);
    ASSERT_TRUE(response);
    EXPECT_THAT(response->responses, testing::IsEmpty());
    EXPECT_EQ(response->session_id, session);
    others = {};
    begin_fetch(session, 2);
    pass(0);
    EXPECT_EQ(response.value().error_code, kafka::ErrorCode::none);
    EXPECT_THAT(response->responses, testing::SizeIs(1));
}

}  // namespace
}  // namespace broker::handlers
