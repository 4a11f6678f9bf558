#include "common/io/transport/reconnecting_stream.h"

#include <gmock/gmock.h>
#include <grpcpp/support/server_callback.h>
#include <gtest/gtest.h>

#include <future>
#include <optional>
#include <vector>

#include "common/io/run_on.h"
#include "common/io/transport/convert.h"
#include "common/io/transport/server.h"
#include "common/io/transport/write_turn.h"
#include "proto/replication.grpc.pb.h"

namespace transport {
namespace {

using namespace std::chrono_literals;
using Replication = moldau::replication::v1::Replication;
using Retry = ReconnectingStream::Retry;

/// Responds with the hello, then ends the call with the first message as its error.
class EchoService final : public Replication::WithRawCallbackMethod_Follow<Replication::Service> {
    struct Echo final : grpc::ServerBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer> {
        explicit Echo(const std::string& hello) : out(to_grpc(hello)) { StartWrite(&out); }
        void OnWriteDone(bool) override { StartRead(&in); }
        void OnReadDone(bool) override { Finish({grpc::StatusCode::ABORTED, from_grpc(in)}); }
        void OnDone() override { delete this; }

        grpc::ByteBuffer in, out;
    };

    Echo* Follow(grpc::CallbackServerContext* context) override {
        const auto hello = context->client_metadata().find("hello-bin")->second;
        return new Echo({hello.data(), hello.size()});
    }
};

class ReconnectingStreamTest : public testing::Test, protected ReconnectingStream::Owner {
  protected:
    ReconnectingStreamTest() {
        Owner& owner = *this;
        stream.emplace(home, owner,
                       ReconnectingStream::Options{
                           .call = {.method = "/moldau.replication.v1.Replication/Follow",
                                    .hello_key = "hello-bin",
                                    .max_message_bytes = 1024,
                                    .handshake_timeout = 10min},
                           .backoff = {100, 400},
                           .jitter_seed = 1});
    }
    ~ReconnectingStreamTest() override {
        server->stop();
        shards->stop();
    }

    void dial() override {
        if (++attempts > 2) return stop();
        stream->connect("127.0.0.1:" + std::to_string(server->port()),
                        "hello " + std::to_string(attempts));
        EXPECT_FALSE(stream->writable()) << "not before the handshake";
    }
    void on_message(base::View message) override {
        events.emplace_back(base::as_text(message));
        stream->set_open();
        on_open();
    }
    void write() override {}
    void on_closed(const base::Status& status) override {
        EXPECT_TRUE(stream->is_open());
        events.emplace_back(status.message());
        stream->reconnect_after(0ms);
    }
    void stop() {
        stream.reset();
        stopped.set_value();
    }
    void run(base::Function<void()> when_open) {
        on_open = std::move(when_open);
        home.post([this] { dial(); });
        stopped.get_future().wait();
    }

    EchoService service;
    const std::unique_ptr<Server> server = *Server::start({.address = "127.0.0.1:0"}, {&service});
    const std::unique_ptr<io::Shards> shards = io::Shards::start(1, 1);
    io::Shard& home = shards->at(0);
    std::promise<void> stopped;
    std::optional<ReconnectingStream> stream;
    base::Function<void()> on_open;
    int attempts = 0;
    std::vector<std::string> events;
};

TEST_F(ReconnectingStreamTest, ExchangesMessagesAndReconnects) {
    run([this] {
        EXPECT_TRUE(stream->writable());
        stream->write("bye");
    });
    EXPECT_THAT(events, testing::ElementsAre("hello 1", "bye", "hello 2", "bye"));
}

TEST_F(ReconnectingStreamTest, ReportsTheReasonOfACancellation) {
    run([this] { stream->cancel(base::unavailable("moved")); });
    EXPECT_THAT(events, testing::ElementsAre("hello 1", "moved", "hello 2", "moved"));
}

TEST_F(ReconnectingStreamTest, ReportsNothingAfterItIsDestroyed) {
    run([this] { stop(); });
    EXPECT_THAT(events, testing::ElementsAre("hello 1"));
}

TEST_F(ReconnectingStreamTest, RetriesAtOnceAndThenBacksOff) {
    const auto jittered = [](auto delay) {
        return testing::AllOf(testing::Ge(delay / 2), testing::Le(delay));
    };
    io::run_on(home, [&] {
        EXPECT_EQ(stream->next_delay(Retry::backoff), 0ms);
        for (const auto delay : {100ms, 200ms, 400ms, 400ms})
            EXPECT_THAT(stream->next_delay(Retry::backoff), jittered(delay));
        EXPECT_EQ(stream->next_delay(Retry::immediately), 0ms);
        stream->reset_backoff();
        EXPECT_THAT(stream->next_delay(Retry::slowly), jittered(400ms));
        EXPECT_THAT(stream->next_delay(Retry::backoff), jittered(100ms));
    });
}

TEST(WriteTurnTest, TheShardIsNotifiedOnlyIfItWaits) {
    WriteTurn turn;
    EXPECT_FALSE(turn.taken());
    turn.begin();
    EXPECT_FALSE(turn.end()) << "nobody waits";
    turn.begin();
    EXPECT_TRUE(turn.taken());
    EXPECT_TRUE(turn.end());
    EXPECT_TRUE(turn.taken()) << "until it has been notified";
    turn.told();
    EXPECT_FALSE(turn.taken());
}

}  // namespace
}  // namespace transport
