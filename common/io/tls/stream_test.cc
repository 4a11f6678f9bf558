#include "common/io/tls/stream.h"

#include "common/io/tls/fixture.h"
#include "common/io/tls/secure_client.h"

namespace io::tls {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

class SecureStreamTest : public SocketTest {
  protected:
    /// Listens, and records the result of each handshake.
    void listen_securely(std::chrono::milliseconds timeout = 60s) {
        listen(1, [this, timeout](std::unique_ptr<Stream> stream) {
            accept(*server_, std::move(stream), timeout, [this](base::Result<Secured> end) {
                std::lock_guard lock(mutex_);
                if (end.ok()) streams_.push_back(std::move(end->stream));
                else error_.set_value(base::message(end.status()));
            });
        });
    }

    Party broker_{"broker"};
    std::shared_ptr<const Context> server_ = server_context(broker_);
    std::shared_ptr<const Context> client_ = make_context(client_config_for(broker_));
    std::promise<std::string> error_;
};

TEST_F(SecureStreamTest, EchoesLargePayloads) {
    listen(1, [this](std::unique_ptr<Stream> stream) {
        accept(*server_, std::move(stream), 60s, [](base::Result<Secured> end) {
            ASSERT_TRUE(end.ok()) << end.status();
            std::make_shared<Echo>(std::move(end->stream))->read();
        });
    });
    SecureClient client(listener_->port(), *client_);
    for (uint64_t seed = 1; seed <= 20; ++seed) {
        const std::string text = random_text(seed * 10'000, seed);
        client.send(text);
        EXPECT_TRUE(client.receive(text.size()) == text);
    }
}

TEST_F(SecureStreamTest, SendsMemoryAndFilesInOrderAndEnds) {
    listen_securely();
    const std::string contents = random_text(900'000, 1);
    const auto kept = file(memory_, "kept", contents);
    SecureClient client(listener_->port(), *client_);
    Stream& stream = next_stream();
    EXPECT_TRUE(write(stream, {})->wait().ok());
    auto written = write(stream, {slice("begin"), FileRange{kept, 7, 800'000}, slice("end")});
    const std::string expected = "begin" + contents.substr(7, 800'000) + "end";
    EXPECT_TRUE(client.receive(expected.size()) == expected);
    EXPECT_TRUE(written->wait().ok());
    on(stream, [&] { stream.end_writing(); });
    EXPECT_EQ(client.receive(1), "");
    client.send("still heard");
    base::Bytes received(100);
    EXPECT_EQ(*read(stream, received)->wait(), 11u);
}

TEST_F(SecureStreamTest, ClosingFailsOutstandingOperations) {
    listen_securely();
    SecureClient client(listener_->port(), *client_);
    Stream& stream = next_stream();
    base::Bytes buffer(10);
    auto outstanding = read(stream, buffer);
    on(stream, [&] { stream.close(); });
    EXPECT_EQ(outstanding->wait().status().code(), absl::StatusCode::kUnavailable);
    EXPECT_EQ(read(stream, buffer)->wait().status().code(), absl::StatusCode::kUnavailable);
    EXPECT_EQ(write(stream, {slice("x")})->wait().code(), absl::StatusCode::kUnavailable);
}

TEST_F(SecureStreamTest, AFileThatGotShorterFailsTheWrite) {
    listen_securely();
    SecureClient client(listener_->port(), *client_);
    const auto kept = file(memory_, "short", "0123456789");
    EXPECT_EQ(write(next_stream(), {FileRange{kept, 5, 10}})->wait().code(),
              absl::StatusCode::kDataLoss);
}

TEST_F(SecureStreamTest, RejectsAPlaintextClient) {
    listen_securely();
    Client client(listener_->port());
    client.send("GET / HTTP/1.1\r\n\r\n");
    EXPECT_THAT(error_.get_future().get(), HasSubstr("does not speak TLS"));
    client.drain();
}

TEST_F(SecureStreamTest, DisconnectsASilentClient) {
    listen_securely(20ms);
    Client client(listener_->port());
    EXPECT_THAT(error_.get_future().get(), HasSubstr("the peer sent nothing"));
    EXPECT_EQ(client.receive(1), "");
}

TEST_F(SecureStreamTest, ASlowHelloDoesNotExtendTheTimeout) {
    listen_securely(20ms);
    Client client(listener_->port());
    client.send(std::string("\x16\x03\x01\x40\x00", 5));  // announces 16 KiB
    auto error = error_.get_future();
    while (error.wait_for(1ms) != std::future_status::ready)
        ::send(client.descriptor(), "", 1, MSG_NOSIGNAL);  // it may be closed by now
    EXPECT_THAT(error.get(), HasSubstr("has not finished the handshake in time"));
}

TEST_F(SecureStreamTest, RejectsRenegotiation) {
    listen_securely();
    Config config = client_config_for(broker_);
    config.protocols = {"TLSv1.2"};
    base::Bytes received(10);
    std::shared_ptr<Read> outstanding;
    {
        SecureClient client(listener_->port(), *make_context(config));
        outstanding = read(next_stream(), received);
        EXPECT_FALSE(client.renegotiates());
    }
    outstanding->wait().IgnoreError();
}

}  // namespace
}  // namespace io::tls
