// Requests and responses that exceed the memory budget, and clients that hold on to memory.
#include <grpcpp/grpcpp.h>

#include <future>
#include <thread>

#include "common/base/endian.h"
#include "common/kafka/records/builder.h"
#include "proto/broker.grpc.pb.h"
#include "tests/node/node_fixture.h"
#include "tests/node/requests.h"

namespace tests {
namespace {

namespace v1 = moldau::broker::v1;

constexpr size_t mib = 1 << 20;

class MemoryTest : public NodeTest {
  protected:
    MemoryTest() {
        stop();
        settings_.request_memory_bytes = 16 * mib;
        settings_.cluster.listen = "127.0.0.1:" + std::to_string(free_port());
        settings_.cluster.address = settings_.cluster.listen;
        start();
        create_topic("t", 1, {{"max.message.bytes", "50000000"}});
        grpc::ChannelArguments arguments;
        arguments.SetMaxReceiveMessageSize(-1);
        broker_ = v1::Broker::NewStub(grpc::CreateCustomChannel(
            settings_.cluster.address, grpc::InsecureChannelCredentials(), arguments));
    }

    void produce_one(size_t bytes) {
        Peer peer = connect();
        const auto batch = batch_of({std::string(bytes, 'x')});
        const auto response = peer.call<kafka::ProduceResponse>(produce("t", 0, batch), 9);
        EXPECT_EQ(response.responses[0].partition_responses[0].error_code, kafka::ErrorCode::none);
    }
    /// A client that sends the first MiB of a request and then nothing more.
    Peer stalled(size_t bytes) {
        Peer peer = connect();
        base::Bytes begin(mib);
        base::store_be(begin.data(), static_cast<int32_t>(bytes));
        peer.write(begin);
        return peer;
    }
    v1::FetchRequest everything() {
        v1::FetchRequest request;
        request.set_topic("t");
        request.set_max_bytes(50 * mib);
        return request;
    }

    std::unique_ptr<v1::Broker::Stub> broker_;
};

TEST_F(MemoryTest, LargeRequestsAreServedOneAfterTheOther) {
    std::vector<std::thread> clients;
    for (int i = 0; i < 10; ++i) clients.emplace_back([this] { produce_one(5 * mib); });
    clients.emplace_back([this] { produce_one(20 * mib); });  // more than the budget
    for (auto& client : clients) client.join();
}

TEST_F(MemoryTest, StalledRequestsGiveWay) {
    std::vector<Peer> peers;
    for (int i = 0; i < 4; ++i) peers.push_back(stalled(12 * mib));
    auto small = std::async(std::launch::async, [this] { produce_one(100'000); });
    const auto is_served = [&] {
        return small.wait_for(std::chrono::milliseconds(200)) == std::future_status::ready;
    };
    // While the first request makes progress, it keeps its memory and the other three wait.
    const base::Bytes step(mib / 16);
    for (size_t sent = 0; sent < 10 * mib && !is_served(); sent += step.size())
        peers[0].write(step);
    EXPECT_TRUE(is_served()) << "small ones always pass";
    produce_one(10 * mib);
}

TEST_F(MemoryTest, BatchesThatExpandAreServedOneAfterTheOther) {
    kafka::BatchBuilder builder({.compression = {kafka::Codec::zstd}});
    const std::string value(20 * mib, 'x');
    builder.add(1'700'000'000'000, "k", value);
    const auto batch = std::move(builder).build();
    ASSERT_LT(batch.size(), mib);
    const auto stored = client().call<kafka::ProduceResponse>(produce("t", 0, batch), 9);
    ASSERT_EQ(stored.responses[0].partition_responses[0].error_code, kafka::ErrorCode::none);
    std::vector<std::thread> clients;
    for (int i = 0; i < 4; ++i)
        clients.emplace_back([this] {
            grpc::ClientContext context;
            v1::FetchReply reply;
            const auto status = broker_->Fetch(&context, everything(), &reply);
            EXPECT_TRUE(status.ok()) << status.error_message();
            ASSERT_EQ(reply.records_size(), 1) << reply.error_message();
            EXPECT_EQ(reply.records(0).value().size(), 20 * mib);
        });
    for (auto& client : clients) client.join();
}

TEST_F(MemoryTest, AStopDoesNotWaitForClientsThatDoNotRead) {
    produce_one(20 * mib);
    grpc::ClientContext context;
    v1::FetchStreamRequest request;
    request.set_topic("t");
    const auto stream = broker_->FetchStream(&context, request);
    stream->WaitForInitialMetadata();
    stop();  // the client reads only after this returns
    v1::FetchReply reply;
    while (stream->Read(&reply)) continue;
    EXPECT_EQ(stream->Finish().error_code(), grpc::StatusCode::UNAVAILABLE);
}

}  // namespace
}  // namespace tests
