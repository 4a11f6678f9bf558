// A node that answers for another one, over gRPC (broker/peers/byte_flow.h).
#include <future>

#include "broker/peers/forwarder.h"
#include "broker/requests/tunnel.h"
#include "common/io/run_on.h"
#include "tests/node/node_fixture.h"
#include "tests/node/requests.h"

namespace tests {
namespace {

/// Keeps what another broker answers.
class Kept final : public broker::Responder {
  public:
    explicit Kept(std::promise<base::Bytes> to) : to_(std::move(to)) {}
    void respond(broker::Frame frame) override {
        to_.set_value({frame.bytes.begin(), frame.bytes.end()});
    }
    void respond(kafka::Encoded, std::vector<std::vector<storage::FileSlice>>) override {}
    void no_response() override {}
    void close(const std::string&) override {}
    bool is_open() const override { return true; }

  private:
    std::promise<base::Bytes> to_;
};

/// The test is the other broker.
class RelayTest : public NodeTest {
  protected:
    RelayTest() {
        stop();
        settings_.cluster.listen = "127.0.0.1:" + std::to_string(free_port());
        settings_.cluster.address = settings_.cluster.listen;
        start();
        connect_to(settings_.cluster.address);
    }
    ~RelayTest() override {
        io::run_on(shard(), [this] { tunnel_->close(); });
        forwarder_->stop();
        shards_->stop();
    }

    io::Shard& shard() { return shards_->at(0); }
    void connect_to(const std::string& address) {
        forwarder_->set_addresses({{node, address}});
        io::run_on(shard(), [this] {
            if (tunnel_) tunnel_->close();
            tunnel_ = std::make_shared<broker::Tunnel>(
                forwarder_->relay(shard(), node, {"10.0.0.7:4711", "PLAINTEXT"}), budget_,
                broker::Tunnel::Events{[] { return true; },
                                       [this](const auto&, bool owed) { ended_.set_value(owed); }});
            tunnel_->read();
        });
    }
    template <class Request>
    std::future<base::Bytes> send(const Request& request, kafka::Version version,
                                  bool answered = true) {
        std::promise<base::Bytes> promise;
        auto out = promise.get_future();
        auto frame = kafka::encode_request(7, "peer", request, version).bytes;
        const auto to = answered ? std::make_shared<Kept>(std::move(promise)) : nullptr;
        io::run_on(shard(), [&] { tunnel_->send({base::Slice(std::move(frame))}, to); });
        return out;
    }
    template <class Response, class Request>
    Response call(const Request& request, kafka::Version version) {
        frames_.push_back(send(request, version).get());
        auto response = kafka::decode_response<Response>(frames_.back(), version);
        EXPECT_TRUE(response.ok()) << response.status();
        return response.ok() ? *std::move(response) : Response{};
    }

    static constexpr base::BrokerId node{0};
    std::promise<bool> ended_;

  private:
    std::unique_ptr<io::Shards> shards_ = io::Shards::start(1, 1);
    std::unique_ptr<broker::rpc::Forwarder> forwarder_ =
        std::make_unique<broker::rpc::Forwarder>(*shards_, nullptr);
    io::MemoryBudget budget_{64 << 20};
    std::shared_ptr<broker::Tunnel> tunnel_;
    std::vector<base::Bytes> frames_;  // records of responses point into them
};

TEST_F(RelayTest, WhatIsLargeGoesThereAndBack) {
    create_topic("t");
    const std::vector<std::string> values{std::string(900'000, 'x'), "small"};
    for (int i = 0; i < 5; ++i) {
        const auto batch = batch_of(values);
        const auto answer = call<kafka::ProduceResponse>(produce("t", 0, batch), 9);
        ASSERT_EQ(answer.responses[0].partition_responses[0].base_offset, 2 * i);
    }
    auto request = fetch("t", 0, 0);
    request.topics[0].partitions[0].partition_max_bytes = 10 << 20;
    const auto got = call<kafka::FetchResponse>(request, 12);
    EXPECT_EQ(values_in(got.responses[0].partitions[0].records->bytes()).size(), 10u);
}

TEST_F(RelayTest, WhatIsNotAnsweredArrivesThoughItsClientHasGone) {
    create_topic("t");
    const auto batch = batch_of({"a"});
    send(produce("t", 0, batch, 0), 9, false);
    connect_to(settings_.cluster.address);
    const auto got = client().call<kafka::FetchResponse>(fetch("t", 0, 0, 20'000), 12);
    EXPECT_EQ(values_in(got.responses[0].partitions[0].records->bytes()),
              std::vector<std::string>{"a"});
}

TEST_F(RelayTest, ABrokerThatStopsEndsWhatWaits) {
    create_topic("t");
    const auto waiting = send(fetch("t", 0, 0, 60'000), 12);
    stop();
    EXPECT_TRUE(ended_.get_future().get()) << "an answer was owed";
}

TEST_F(RelayTest, ThatNobodyListensIsTold) {
    connect_to("127.0.0.1:" + std::to_string(free_port()));
    EXPECT_FALSE(ended_.get_future().get()) << "nothing was asked";
}

}  // namespace
}  // namespace tests
