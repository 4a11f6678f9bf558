#include "common/io/transport/direct/session.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "common/base/endian.h"
#include "common/base/text_slice.h"
#include "common/io/transport/direct/shard_hint.h"
#include "common/io/transport/direct/status_message.h"

namespace transport {
namespace {

std::string patterned(size_t size) {
    std::string out(size, '\0');
    for (size_t i = 0; i < size; ++i) out[i] = static_cast<char>(i % 251);
    return out;
}

std::string output_of(Http2Session& session) {
    std::string out;
    const auto pieces = session.take_output();
    EXPECT_TRUE(pieces.ok()) << pieces.status();
    for (const auto& piece : pieces.value_or(std::vector<io::Piece>()))
        out += base::as_text(std::get<base::Slice>(piece).bytes());
    return out;
}

constexpr uint8_t kDataFrame = 0, kHeadersFrame = 1, kSettingsFrame = 4;
constexpr uint8_t kEndStream = 1, kEndHeaders = 4;

std::string http2_frame(uint8_t type, uint8_t flags, int32_t stream, const std::string& payload) {
    std::array<std::byte, 9> header{};
    base::store_be(header.data(), static_cast<uint32_t>(payload.size() << 8 | type));
    header[4] = std::byte{flags};
    base::store_be(&header[5], stream);
    return std::string(base::as_text(header)) + payload;
}

/// A server's first bytes, up to the headers of its response. HPACK writes them as literals.
std::string response_start(const std::map<std::string, std::string>& headers, uint8_t flags = 0) {
    std::string block;
    for (const auto& [name, value] : headers) {
        block += '\0';
        for (const std::string& text : {name, value})
            block.append(1, static_cast<char>(text.size())).append(text);
    }
    return http2_frame(kSettingsFrame, 0, 0, "") +
           http2_frame(kHeadersFrame, flags | kEndHeaders, 1, block);
}

class Http2SessionTest : public testing::Test {
  protected:
    static constexpr size_t max_message_bytes = 16 << 20;

    /// Feeds the bytes in reads of at most `read_bytes`, and collects the messages.
    base::Status feed(Http2Session& to, std::string_view bytes) {
        while (!bytes.empty()) {
            const auto space = to.input();
            const size_t size = std::min({space.size(), bytes.size(), read_bytes});
            std::ranges::copy(base::as_bytes(bytes.substr(0, size)), space.begin());
            bytes.remove_prefix(size);
            RETURN_IF_ERROR(to.received(size));
            for (;;) {
                ASSIGN_OR_RETURN(const auto message, to.messages().next());
                if (!message) break;
                messages.emplace_back(base::as_text(*message));
                if (on_message) on_message(*message);
            }
        }
        return base::ok();
    }
    base::Status exchange() {
        for (;;) {
            const std::string up = output_of(*client), down = output_of(*server);
            if (up.empty() && down.empty()) return base::ok();
            RETURN_IF_ERROR(feed(*server, up));
            RETURN_IF_ERROR(feed(*client, down));
        }
    }

    const std::string hello = std::string("\0\xff hello", 8);
    const std::unique_ptr<Http2Session> client = Http2Session::for_client(
        "hello-bin", max_message_bytes,
        {.authority = "host:1", .method = "/a.B/C", .hello = hello, .shard = 3});
    const std::unique_ptr<Http2Session> server =
        Http2Session::for_server("hello-bin", max_message_bytes);
    size_t read_bytes = SIZE_MAX;
    std::vector<std::string> messages;
    std::function<void(base::View)> on_message;
};

TEST_F(Http2SessionTest, TheServerGetsTheMethodAndTheHello) {
    EXPECT_FALSE(server->has_request());
    ASSERT_TRUE(exchange().ok());
    ASSERT_TRUE(server->has_request());
    EXPECT_EQ(server->method(), "/a.B/C");
    EXPECT_EQ(server->hello().value(), hello);
    EXPECT_TRUE(client->is_established());
    EXPECT_EQ(client->peer_status(), std::nullopt);
}

TEST_F(Http2SessionTest, MessagesArriveWholeHoweverTheyAreSplit) {
    ASSERT_TRUE(exchange().ok());
    for (const size_t size : {size_t{1}, size_t{2}, size_t{7}, size_t{600}, size_t{40'000}}) {
        read_bytes = size;
        const std::vector<std::string> sent{"", "a", patterned(513), patterned(70 * size), "z"};
        std::string wire;
        for (const std::string& message : sent) {
            const size_t half = message.size() / 2;
            server->send({base::slice_of(message.substr(0, half)),
                          {},
                          base::slice_of(message.substr(half))});
            wire += output_of(*server);
        }
        ASSERT_TRUE(feed(*client, wire).ok());
        EXPECT_TRUE(std::exchange(messages, {}) == sent) << "reads of " << size;
        ASSERT_TRUE(exchange().ok());
    }
}

TEST_F(Http2SessionTest, AMessageLargerThanTheWindowWaitsForThePeer) {
    ASSERT_TRUE(exchange().ok());
    const std::string message = patterned(Http2Session::window_bytes + 100'000);
    client->send({base::slice_of(message)});
    const std::string first = output_of(*client);
    EXPECT_LT(first.size(), message.size());
    EXPECT_FALSE(client->can_send());
    EXPECT_EQ(output_of(*client), "");
    ASSERT_TRUE(feed(*server, first).ok());
    ASSERT_TRUE(exchange().ok());
    EXPECT_TRUE(client->can_send());
    EXPECT_TRUE(messages == std::vector{message});
}

TEST_F(Http2SessionTest, AnOpenWindowLetsTheServerSendWithoutHearingFromTheClient) {
    client->open_window();
    ASSERT_TRUE(exchange().ok());
    constexpr size_t count = 3 * Http2Session::window_bytes >> 20;
    for (size_t i = 0; i < count; ++i) {
        ASSERT_TRUE(server->can_send());
        server->send({base::slice_of(patterned(1 << 20))});
        ASSERT_TRUE(feed(*client, output_of(*server)).ok());
    }
    EXPECT_EQ(messages.size(), count);
}

TEST_F(Http2SessionTest, ShortMessagesStopAtTheWindowAndContinueWhenItIsReturned) {
    ASSERT_TRUE(exchange().ok());
    const base::Slice message = base::slice_of(patterned(1000));
    const size_t fitting = Http2Session::window_bytes / (message_prefix_bytes + message.size());
    std::string wire;
    size_t sent = 0;
    for (; server->can_send(); ++sent) {
        ASSERT_LE(sent, fitting);
        server->send({message});
        wire += output_of(*server);
    }
    EXPECT_EQ(sent, fitting + 1);
    ASSERT_TRUE(feed(*client, wire).ok());
    ASSERT_TRUE(exchange().ok());
    EXPECT_EQ(messages.size(), sent);
}

/// Each side's window stays exact, whichever frames bypass nghttp2.
TEST_F(Http2SessionTest, ShortAndLongMessagesAndPingsMixOverManyWindows) {
    ASSERT_TRUE(exchange().ok());
    std::minstd_rand random(1);
    const std::string text = patterned(40'000);
    for (int i = 0; i < 20'000; ++i) {
        Http2Session& from = random() % 4 == 0 ? *client : *server;
        const std::string message = text.substr(0, random() % (random() % 50 == 0 ? 40'000 : 3000));
        read_bytes = random() % 20 == 0 ? 1 + random() % 100 : SIZE_MAX;
        if (random() % 100 == 0) client->ping();
        from.send({base::slice_of(message)});
        if (random() % 100 == 0) from.ping();
        ASSERT_TRUE(exchange().ok());
        ASSERT_TRUE(std::exchange(messages, {}) == std::vector{message}) << "message " << i;
    }
    server->send({base::slice_of(patterned(2 * size_t{Http2Session::window_bytes}))});
    const size_t in_flight = output_of(*server).size();
    EXPECT_GT(in_flight, Http2Session::window_bytes / 3);
    EXPECT_LT(in_flight, Http2Session::window_bytes + 1000);
}

TEST_F(Http2SessionTest, AWithheldWindowStopsThePeerUntilItIsReleased) {
    ASSERT_TRUE(exchange().ok());
    for (const size_t size : {size_t{1000}, size_t{100'000}}) {
        const base::Slice message = base::slice_of(patterned(size));
        server->set_withholds_window(true);
        size_t sent = 0;
        for (; client->can_send(); ++sent) {
            ASSERT_LE(sent * size, size_t{Http2Session::window_bytes});
            client->send({message});
            ASSERT_TRUE(exchange().ok());
        }
        EXPECT_EQ(messages.size(), sent - 1);
        client->ping();
        ASSERT_TRUE(feed(*server, output_of(*client)).ok());
        const std::string pong = output_of(*server);
        EXPECT_FALSE(pong.empty());
        ASSERT_TRUE(feed(*client, pong).ok());
        server->set_withholds_window(false);
        ASSERT_TRUE(exchange().ok());
        EXPECT_EQ(std::exchange(messages, {}).size(), sent);
    }
}

TEST_F(Http2SessionTest, KeptMessagesOutliveLaterReadsAndLongOnesAreNotCopied) {
    ASSERT_TRUE(exchange().ok());
    std::vector<std::string> sent;
    std::string wire;
    for (const size_t size : {200'000u, 10u, 40'000u, 200'000u, 0u, 3000u}) {
        sent.emplace_back(size, static_cast<char>('a' + sent.size()));
        client->send({base::slice_of(sent.back())});
        wire += output_of(*client);
    }
    std::vector<base::Slice> kept;
    on_message = [&](base::View message) {
        kept.push_back(server->messages().keep(message));
        EXPECT_EQ(kept.back().bytes().data() == message.data(), message.size() >= 40'000);
    };
    ASSERT_TRUE(feed(*server, wire).ok());
    ASSERT_EQ(kept.size(), sent.size());
    for (size_t i = 0; i < sent.size(); ++i) EXPECT_TRUE(base::as_text(kept[i].bytes()) == sent[i]);
}

TEST_F(Http2SessionTest, ShortFramesBeyondTheWindowEndTheConnection) {
    ASSERT_TRUE(exchange().ok());
    client->send({base::slice_of(patterned(1000))});
    const std::string frame = output_of(*client);
    size_t accepted = 0;
    while (accepted < 2 * size_t{Http2Session::window_bytes} && feed(*server, frame).ok())
        accepted += frame.size();
    EXPECT_LT(accepted, Http2Session::window_bytes + 100'000);
}

TEST_F(Http2SessionTest, OnlyPlainFramesOfTheCallBypassTheChecks) {
    ASSERT_TRUE(exchange().ok());
    client->send({base::slice_of("a")});
    const std::string frame = output_of(*client);
    std::string last = frame;
    last[4] = 1;  // END_STREAM
    ASSERT_TRUE(feed(*server, frame).ok());
    ASSERT_TRUE(feed(*server, frame + last).ok());
    EXPECT_EQ(server->peer_status(), base::ok());
    (void)feed(*server, frame);
    EXPECT_THAT(messages, testing::ElementsAre("a", "a", "a"));
}

TEST_F(Http2SessionTest, LongPiecesAreSentWithoutACopy) {
    ASSERT_TRUE(exchange().ok());
    const base::Slice batch = base::slice_of(patterned(1 << 20));
    server->send({base::slice_of("header"), batch});
    const auto output = server->take_output().value();
    ASSERT_EQ(output.size(), 2u);
    EXPECT_EQ(std::get<base::Slice>(output[1]).bytes().data(), batch.bytes().data());
    EXPECT_EQ(std::get<base::Slice>(output[1]).size(), batch.size());
}

TEST_F(Http2SessionTest, TheBufferOfALongMessageIsReleased) {
    ASSERT_TRUE(exchange().ok());
    server->send({base::slice_of(patterned(1 << 20))});
    ASSERT_TRUE(exchange().ok());
    client->input();
    EXPECT_GT(client->messages().capacity(), 1u << 20);
    client->messages().allow_shrinking();
    client->input();
    EXPECT_EQ(client->messages().capacity(), MessageBuffer::read_ahead_bytes);
}

TEST_F(Http2SessionTest, AnOversizedMessageIsRejectedByItsLength) {
    ASSERT_TRUE(exchange().ok());
    client->send(std::vector(17, base::slice_of(std::string(1 << 20, 'x'))));
    EXPECT_TRUE(absl::IsResourceExhausted(exchange()));
    EXPECT_EQ(server->messages().capacity(), MessageBuffer::read_ahead_bytes);
}

TEST_F(Http2SessionTest, TheStatusFollowsTheLastMessage) {
    ASSERT_TRUE(exchange().ok());
    const auto status = absl::AbortedError(" 100 % ümlaut\r\n");
    server->send({base::slice_of("last")});
    server->finish(status);
    ASSERT_TRUE(exchange().ok());
    EXPECT_THAT(messages, testing::ElementsAre("last"));
    EXPECT_EQ(client->peer_status(), status);
}

TEST_F(Http2SessionTest, AProxysBadGatewayIsARefusedConnection) {
    output_of(*client);
    ASSERT_TRUE(feed(*client, response_start({{":status", "502"}})).ok());
    ASSERT_TRUE(client->peer_status().has_value()) << "the headers suffice";
    ASSERT_TRUE(feed(*client, http2_frame(kDataFrame, kEndStream, 1, "<html>502</html>")).ok());
    EXPECT_THAT(messages, testing::IsEmpty());
    const base::Status status = client->peer_status().value_or(base::ok());
    EXPECT_THAT(base::message(status), testing::HasSubstr("HTTP status 502"));
    EXPECT_TRUE(is_connection_refused(status));
}

TEST_F(Http2SessionTest, OtherPagesAreNamedByTheirHttpStatus) {
    for (const std::string code : {"200", "404", "503", "504"}) {
        const auto session = Http2Session::for_client("hello-bin", max_message_bytes, {});
        output_of(*session);
        const std::string wire =
            response_start({{":status", code}, {"content-type", "text/html"}}) +
            http2_frame(kDataFrame, 0, 1, "<html>");
        ASSERT_TRUE(feed(*session, wire).ok()) << code;
        const base::Status status = session->peer_status().value_or(base::ok());
        EXPECT_THAT(base::message(status), testing::EndsWith("HTTP status is " + code));
        EXPECT_FALSE(is_connection_refused(status));
    }
}

TEST_F(Http2SessionTest, AGrpcStatusTakesPrecedenceOverTheHttpStatus) {
    output_of(*client);
    const std::string wire = response_start(
        {{":status", "204"}, {"grpc-status", "14"}, {"grpc-message", "busy"}}, kEndStream);
    ASSERT_TRUE(feed(*client, wire).ok());
    EXPECT_EQ(client->peer_status(), base::unavailable("busy"));
}

TEST_F(Http2SessionTest, OversizedHeadersEndTheConnection) {
    const auto other =
        Http2Session::for_client("hello-bin", 1, {.hello = std::string(32 << 10, 'x')});
    EXPECT_FALSE(feed(*server, output_of(*other)).ok());
    EXPECT_FALSE(server->has_request());
}

TEST_F(Http2SessionTest, AFloodOfStreamsEndsTheConnection) {
    ASSERT_TRUE(feed(*server, output_of(*client)).ok());
    std::string flood;
    for (int32_t stream = 3; stream < 4000; stream += 2)
        flood += http2_frame(kHeadersFrame, kEndHeaders, stream, "");
    EXPECT_FALSE(feed(*server, flood).ok());
}

TEST_F(Http2SessionTest, AnotherProtocolIsAnError) {
    EXPECT_FALSE(feed(*server, "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n").ok());
    output_of(*client);
    const bool failed =
        !feed(*client, "HTTP/1.1 400 Bad Request\r\n\r\n").ok() || !client->take_output().ok();
    EXPECT_TRUE(failed);
    EXPECT_FALSE(client->is_established());
}

TEST_F(Http2SessionTest, TheFirstBytesHaveTheShardHint) {
    const std::string first = output_of(*client);
    EXPECT_EQ(find_shard_hint(base::as_bytes(first)), ShardHint{.shard = 3});
    for (size_t size = 0; size < 39; ++size)
        EXPECT_EQ(find_shard_hint(base::as_bytes(first).first(size)), std::nullopt);
    const auto other = Http2Session::for_client("hello-bin", 1, {.authority = "host:1"});
    EXPECT_EQ(find_shard_hint(base::as_bytes(output_of(*other))), std::nullopt);
}

TEST(ShardHintTest, AClientHelloNamesTheShardAsAProtocol) {
    const auto hint = [](const std::string& protocols) {
        return find_shard_hint(base::as_bytes("\x16\3\1" + protocols));
    };
    const std::string name = shard_protocol_name(12);
    EXPECT_EQ(hint("\2h2" + std::string(1, static_cast<char>(name.size())) + name + "34"),
              ShardHint{.shard = 12});
    const std::string flagged = shard_protocol_name(transaction_stream_flag | 12);
    EXPECT_EQ(hint(static_cast<char>(flagged.size()) + flagged),
              (ShardHint{StreamKind::transactions, 12}));
    EXPECT_EQ(hint("\2h2"), std::nullopt);
    EXPECT_EQ(hint("\2" + name), std::nullopt);
    EXPECT_EQ(hint("\x7f" + name + "99999999999"), std::nullopt);
}

TEST(StatusMessageTest, InvalidEscapesStay) {
    EXPECT_EQ(decode_status_message("a%20b%2%zz%+1%"), "a b%2%zz%+1%");
}

}  // namespace
}  // namespace transport
