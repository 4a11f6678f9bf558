// The transaction calls of another broker, which the test plays.
#include "broker/peers/transaction_stream.h"

#include <gmock/gmock.h>

#include <future>

#include "broker/peers/forwarder.h"
#include "broker/peers/transaction_calls.h"
#include "common/io/run_on.h"
#include "common/kafka/messages/metadata.h"
#include "tests/node/transactional.h"

namespace tests {
namespace {

using broker::rpc::MarkerToWrite;
using broker::rpc::MarkerWritten;
using broker::rpc::TransactionStream;
using kafka::ErrorCode;

class TransactionStreamTest : public NodeTest {
  protected:
    static constexpr base::BrokerId node{0};
    static constexpr std::chrono::minutes timeout{1};

    TransactionStreamTest() {
        stop();
        settings_.cluster.listen = "127.0.0.1:" + std::to_string(free_port());
        settings_.cluster.address = settings_.cluster.listen;
        start();
        create_topic("t", 2);
        forwarder_.set_addresses({{node, settings_.cluster.address}});
    }
    ~TransactionStreamTest() override {
        forwarder_.stop();
        shards_->stop();
    }

    io::Shard& shard() { return shards_->at(0); }
    bool has_stream() {
        bool found = false;
        io::run_on(shard(),
                   [&] { found = forwarder_.transaction_stream(shard(), node) != nullptr; });
        return found;
    }
    bool stream_opens() {
        const auto deadline = std::chrono::steady_clock::now() + timeout;
        while (!has_stream()) {
            if (std::chrono::steady_clock::now() > deadline) return false;
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
        }
        return true;
    }
    ErrorCode add_partition(const Transactional& producer, int32_t partition, int16_t version) {
        const broker::rpc::AddPartitionRequest request{producer.transactional_id(),
                                                       {producer.id.value, producer.epoch},
                                                       version,
                                                       {"t", partition}};
        std::promise<ErrorCode> error;
        auto result = error.get_future();
        io::run_on(shard(), [&] {
            calls_->add_partition(
                shard(), node, request, timeout,
                [error = std::move(error)](const auto& response) mutable {
                    error.set_value(response.ok() ? response->error : ErrorCode::network_exception);
                });
        });
        return result.get();
    }
    std::vector<MarkerWritten> write(const std::vector<MarkerToWrite>& markers) {
        std::vector<MarkerWritten> all;
        std::promise<base::Status> status;
        auto result = status.get_future();
        io::run_on(shard(), [&] {
            calls_->write(
                shard(), node, markers, timeout,
                [&all](const auto& some) { all.insert(all.end(), some.begin(), some.end()); },
                [status = std::move(status)](const auto& done) mutable { status.set_value(done); });
        });
        EXPECT_EQ(result.get(), base::ok());
        return all;
    }
    /// The stream must be open.
    base::Status call_with_bytes(const std::string& request) {
        std::promise<base::Status> status;
        auto result = status.get_future();
        io::run_on(shard(), [&] {
            forwarder_.transaction_stream(shard(), node)
                ->start({TransactionStream::Method::write_markers, request, timeout,
                         [](base::View) {},
                         [status = std::move(status)](const auto& done) mutable {
                             status.set_value(done);
                         }});
        });
        return result.get();
    }
    base::Uuid topic_id() {
        kafka::MetadataRequest request;
        request.topics.emplace().emplace_back().name = "t";
        return client().call<kafka::MetadataResponse>(request, 12).topics.at(0).topic_id;
    }

    const std::unique_ptr<io::Shards> shards_ = io::Shards::start(1, 1);
    broker::rpc::Forwarder forwarder_{*shards_, nullptr};
    const std::unique_ptr<broker::rpc::TransactionCalls> calls_ =
        broker::rpc::transaction_calls(forwarder_);
};

TEST_F(TransactionStreamTest, CallsWorkBeforeAndAfterItOpens) {
    const Transactional producer(client());
    EXPECT_EQ(add_partition(producer, 0, 2), ErrorCode::none);
    ASSERT_TRUE(stream_opens());
    EXPECT_EQ(add_partition(producer, 0, 0), ErrorCode::none) << "verifies the first call";
    EXPECT_EQ(add_partition(producer, 1, 0), ErrorCode::transaction_abortable);
    EXPECT_EQ(add_partition(producer, 1, 2), ErrorCode::none);
    EXPECT_EQ(add_partition(producer, 1, 0), ErrorCode::none);
}

TEST_F(TransactionStreamTest, EachMarkerHasItsOwnResult) {
    ASSERT_TRUE(stream_opens());
    const kafka::TransactionMarker marker{.producer = {7}, .producer_epoch = 0};
    EXPECT_THAT(
        write({{{topic_id(), 0}, marker}, {{{1, 2}, 0}, marker}, {{topic_id(), 1}, marker}}),
        testing::UnorderedElementsAre(MarkerWritten{0, ErrorCode::none},
                                      MarkerWritten{1, ErrorCode::unknown_topic_or_partition},
                                      MarkerWritten{2, ErrorCode::none}));
    const std::vector<MarkerToWrite> many(broker::rpc::max_markers, {{{1, 2}, 0}, marker});
    for (int round = 0; round < 5; ++round) EXPECT_EQ(write(many).size(), many.size());
    EXPECT_TRUE(has_stream());
}

TEST_F(TransactionStreamTest, AMalformedCallFailsAndTheStreamReopens) {
    ASSERT_TRUE(stream_opens());
    EXPECT_THAT(base::message(call_with_bytes("\xff")), testing::HasSubstr("malformed message"));
    EXPECT_TRUE(stream_opens());
}

TEST_F(TransactionStreamTest, ItNeitherDelaysAStopNorOutlastsIt) {
    ASSERT_TRUE(stream_opens());
    stop();
    start();
    ASSERT_TRUE(stream_opens());
    EXPECT_EQ(write({{{{1, 2}, 0}, {}}}).size(), 1u);
}

TEST_F(TransactionStreamTest, ItFollowsCutsAndAddresses) {
    ASSERT_TRUE(stream_opens());
    forwarder_.set_cut({node.value});
    EXPECT_FALSE(has_stream());
    forwarder_.set_cut({});
    ASSERT_TRUE(stream_opens());
    forwarder_.set_addresses({});
    EXPECT_FALSE(has_stream());
}

}  // namespace
}  // namespace tests
