#include "common/kafka_client/connection.h"

#include "common/io/silent_port.h"
#include "common/io/tls/fixture.h"
#include "common/kafka/messages/fetch.h"
#include "common/kafka_client/client_fixture.h"

namespace kafka_client {
namespace {

class ConnectionTest : public ClientTest {
  protected:
    /// Sends calls to broker 0 at once, and returns their results in the order of completion.
    std::vector<base::Result<Reply<Groups>>> send_all(size_t count) {
        std::vector<base::Result<Reply<Groups>>> results;
        shard_->execute([&] {
            for (size_t i = 0; i < count; ++i)
                cluster().call<Groups>({0}, kafka::ListGroupsRequest{{std::to_string(i)}},
                                       [&](auto reply) { results.push_back(std::move(reply)); });
        });
        wait_until([&] { return results.size() == count; });
        return results;
    }

    base::Status result_of_bytes(const std::string& bytes) {
        const base::View view = base::as_bytes(bytes);
        settings_.bootstrap = {add_broker([view](const kafka::Request&) {
                                   return kafka::Encoded{.bytes = {view.begin(), view.end()}};
                               }).endpoint()};
        cluster_.reset();
        base::Status status = list_groups().status();
        cluster_.reset();
        brokers_.clear();
        return status;
    }

    void use_tls(const io::tls::Config& config) {
        settings_.access.protocol = config::Protocol::ssl;
        settings_.access.tls = io::tls::make_context(config);
    }
};

TEST_F(ConnectionTest, UsesTheNewestCommonVersionInTheRange) {
    add_broker(no_groups);
    EXPECT_EQ(list_groups()->body.version, kafka::ListGroupsRequest::api.versions.to);
    EXPECT_EQ(list_groups(any_broker, {.versions = {1, 3}})->body.version, 3);
}

TEST_F(ConnectionTest, SpeaksTheVersionsOfKafka21) {
    using enum kafka::ApiKey;
    add_broker(no_groups, {.newest = {{api_versions, 2}, {metadata, 7}, {list_groups, 2}}});
    EXPECT_EQ(refresh()->cluster_id, "first");
    EXPECT_EQ(ClientTest::list_groups({0})->body.version, 2);
    EXPECT_THAT(ClientTest::list_groups({0}, {.versions = {.from = 4}}).status(),
                FailsWith(Code::kUnimplemented, "doesn't support ListGroups"));
    EXPECT_TRUE(ClientTest::list_groups({0}).ok());
    EXPECT_EQ(brokers_[0]->accepted(), 1);
}

TEST_F(ConnectionTest, RejectsABrokerWhoseMetadataRequestWouldCreateTopics) {
    add_broker(no_groups, {.newest = {{kafka::ApiKey::metadata, 3}}});
    EXPECT_THAT(refresh().status(), FailsWith(Code::kUnimplemented, "Metadata"));
}

TEST_F(ConnectionTest, CompletesManyCallsInOrder) {
    add_broker([](const kafka::Request& request) {
        const auto number = body_of<kafka::ListGroupsRequest>(request).states_filter.front();
        return FakeBroker::respond(request, Groups{.groups = {{.group_id = number}}});
    });
    ASSERT_TRUE(refresh().ok());
    const auto results = send_all(100);
    for (size_t i = 0; i < results.size(); ++i)
        EXPECT_EQ(results[i].value().response.groups.front().group_id, std::to_string(i));
}

TEST_F(ConnectionTest, BoundsItsQueue) {
    add_broker([](const kafka::Request&) { return FakeBroker::disconnect(); });
    ASSERT_TRUE(refresh().ok());
    const auto results = send_all(10'017);
    EXPECT_THAT(results.front().status(), FailsWith(Code::kResourceExhausted, "too many"));
    EXPECT_EQ(results[1].status().code(), Code::kUnavailable);
    EXPECT_EQ(results.back().status().code(), Code::kUnavailable);
}

TEST_F(ConnectionTest, LargeRecordsAreWritableInPlace) {
    const base::Bytes records(size_t{5} << 20, std::byte{7});
    add_broker([&](const kafka::Request& request) {
        kafka::FetchResponse response;
        response.responses.emplace_back().partitions.emplace_back().records =
            kafka::Records(records);
        return FakeBroker::respond(request, response);
    });
    const auto reply = await<base::Result<Reply<kafka::FetchResponse>>>([&](auto done) {
        cluster().call<kafka::FetchResponse>(any_broker, kafka::FetchRequest{}, done);
    });
    cluster_.reset();
    const base::View received = reply.value().response.responses[0].partitions[0].records->bytes();
    EXPECT_TRUE(base::equal(received, records));
    reply->body.writable(received)[0] = std::byte{8};
    EXPECT_EQ(received[0], std::byte{8});
}

TEST_F(ConnectionTest, DelaysTheNextRequestForTheThrottleTime) {
    std::atomic<int> requests = 0;
    add_broker([&](const kafka::Request& request) {
        return FakeBroker::respond(request,
                                   Groups{.throttle_time_ms = ++requests == 1 ? 1 : 60'000});
    });
    ASSERT_TRUE(list_groups().ok());
    ASSERT_TRUE(list_groups().ok());
    shard_->execute([&] {
        cluster().call<Groups>(any_broker, kafka::ListGroupsRequest{}, [](auto) { ADD_FAILURE(); });
    });
    run_for(50);
    EXPECT_EQ(requests, 2);
}

TEST_F(ConnectionTest, ATimeoutFailsAllCallsAndTheNextCallReconnects) {
    std::atomic<bool> is_silent = true;
    add_broker([&](const kafka::Request& request) {
        return is_silent ? kafka::Encoded{} : no_groups(request);
    });
    settings_.request_timeout = std::chrono::milliseconds(500);
    ASSERT_TRUE(refresh().ok());
    for (const auto& result : send_all(20))
        EXPECT_THAT(result.status(), FailsWith(Code::kDeadlineExceeded, "does not answer"));
    is_silent = false;
    EXPECT_TRUE(list_groups({0}).ok());
    EXPECT_EQ(brokers_[0]->accepted(), 2);
}

TEST_F(ConnectionTest, ReportsWhyItCannotConnect) {
    io::SilentPort port;
    settings_.bootstrap = {{"127.0.0.1", port.number()}};
    EXPECT_THAT(
        refresh().status(),
        FailsWith(Code::kUnavailable, "can't connect to " + port.text() + ": Connection refused"));
    cluster_.reset();
    port.start_listening();
    settings_.connect_timeout = std::chrono::milliseconds(20);
    EXPECT_EQ(refresh().status().code(), Code::kDeadlineExceeded);
}

TEST_F(ConnectionTest, AnUnknownHostIsUnavailable) {
    settings_.bootstrap = {{"no-such-host.invalid", 1}};
    settings_.connect_timeout = {};
    EXPECT_THAT(refresh().status(), FailsWith(Code::kUnavailable, "can't resolve the host name"));
}

// OpenSSL rejects such a name, and the resolver would read only its first part.
TEST_F(ConnectionTest, AHostNameWithANulIsRejected) {
    using namespace std::string_literals;
    settings_.bootstrap = {{"localhost\0x"s, add_broker(no_groups).endpoint().port}};
    EXPECT_THAT(refresh().status(), FailsWith(Code::kUnavailable, "is not a valid host name"));
}

TEST_F(ConnectionTest, RejectsMalformedResponses) {
    using namespace std::string_literals;
    const std::pair<std::string, std::string> cases[] = {
        {"HTTP/1.1 400", "Is it a Kafka port?"},
        {"\x15\x03\x03\x00"s, "speaks TLS"},
        {"\xff\xff\xff\xff"s, "a frame of -1 bytes"},
        {"\x10\x00\x00\x01"s, "a frame of 268435457 bytes"},
        {"\0\0\0\5\0\0\0\x63\0"s, "response to another request"},
        {"\0\0\0\6\0\0\0\3\0\0"s, "truncated"},
    };
    for (const auto& [bytes, error] : cases)
        EXPECT_THAT(result_of_bytes(bytes), FailsWith(Code::kDataLoss, error));
}

TEST_F(ConnectionTest, AnEarlyDisconnectSuggestsSecuritySettings) {
    add_broker([](const kafka::Request&) { return FakeBroker::disconnect(); }, {},
               /*handles_metadata=*/true);
    EXPECT_THAT(refresh().status(), FailsWith(Code::kUnavailable, "Does it want TLS or a log-in?"));
}

TEST_F(ConnectionTest, ACallbackMayDestroyTheCluster) {
    for (const bool fails : {false, true}) {
        add_broker([fails](const kafka::Request& request) {
            return fails ? FakeBroker::disconnect() : no_groups(request);
        });
    }
    for (const int32_t broker : {0, 1}) {
        ASSERT_TRUE(refresh().ok());
        int callbacks = 0;
        shard_->execute([&] {
            for (int i = 0; i < 3; ++i)
                cluster().call<Groups>({broker}, kafka::ListGroupsRequest{}, [&](auto) {
                    cluster_.reset();
                    ++callbacks;
                });
        });
        wait_until([&] { return callbacks > 0; });
        run_for(10);
        EXPECT_EQ(callbacks, 1);
    }
}

TEST_F(ConnectionTest, VerifiesTheBrokersCertificate) {
    const io::tls::Party broker("broker", "IP:127.0.0.1"), other("other");
    add_broker(no_groups, {.tls = io::tls::server_context(broker)});
    use_tls(io::tls::client_config_for(broker));
    EXPECT_TRUE(list_groups().ok());
    cluster_.reset();
    use_tls(io::tls::client_config_for(other));
    EXPECT_THAT(list_groups().status(),
                FailsWith(Code::kUnauthenticated, "certificate is refused"));
}

TEST_F(ConnectionTest, PresentsItsOwnCertificate) {
    const io::tls::Party broker("broker", "IP:127.0.0.1"), client("client");
    io::tls::Config server = io::tls::client_config_for(client);
    server.identity = &broker.identity;
    server.client_auth = io::tls::ClientAuth::required;
    add_broker(no_groups, {.tls = io::tls::make_context(server)});
    io::tls::Config config = io::tls::client_config_for(broker);
    use_tls(config);
    EXPECT_THAT(base::message(list_groups().status()), testing::HasSubstr("certificate required"));
    cluster_.reset();
    config.identity = &client.identity;
    use_tls(config);
    EXPECT_TRUE(list_groups().ok());
}

TEST_F(ConnectionTest, TlsToAPlaintextPortNamesTheProtocol) {
    add_broker(no_groups);
    use_tls(io::tls::client_config_for(io::tls::Party("broker")));
    EXPECT_THAT(list_groups().status(), FailsWith(Code::kUnavailable, "instead of speaking TLS"));
}

}  // namespace
}  // namespace kafka_client
