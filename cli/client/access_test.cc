#include "cli/client/access.h"

#include <gmock/gmock.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <filesystem>
#include <map>

#include "cli/client/kafka_client.h"
#include "cli/node/certificates.h"
#include "cli/terminal/files.h"
#include "common/io/shard.h"
#include "common/io/tls/context.h"
#include "common/kafka/messages/sasl_authenticate.h"
#include "common/kafka/messages/sasl_handshake.h"
#include "common/kafka_client/fake_broker.h"
#include "common/security/identity/bearer.h"

namespace cli {
namespace {

using kafka_client::FakeBroker;
using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class AccessTest : public testing::Test {
  protected:
    AccessTest()
        : path_((std::filesystem::temp_directory_path() /
                 ("moldau_access_test_" + std::to_string(getpid())))
                    .string()) {
        std::filesystem::create_directories(path_);
        EXPECT_TRUE(Authority::open(path_, io::wall_clock()).ok());
    }
    ~AccessTest() override { std::filesystem::remove_all(path_); }

    static base::Result<Access> access(std::map<std::string, std::string> options) {
        return parse_access(
            [&](std::string_view option) -> std::optional<std::string> {
                const auto found = options.find(std::string(option));
                if (found == options.end()) return std::nullopt;
                return found->second;
            },
            io::wall_clock());
    }

    std::string path_;
};

TEST_F(AccessTest, DefaultsToPlaintext) {
    const auto open = access({});
    ASSERT_TRUE(open.ok());
    EXPECT_EQ(open->protocol, config::Protocol::plaintext);
    EXPECT_EQ(open->tls, nullptr);
}

TEST_F(AccessTest, ValuesAreTrimmedAndAnUnknownNameCheckIsRejected) {
    const auto read = [&](const std::string& algorithm) {
        const std::string file = path_ + "/client.properties";
        const std::string text =
            "security.protocol=SSL \r\nssl.ca.location=" + Authority::trust_path(path_) +
            "\t\r\nssl.endpoint.identification.algorithm=" + algorithm;
        EXPECT_TRUE(write_file(file, text, secret_mode).ok());
        return read_access(file);
    };
    EXPECT_TRUE(read("https ").value().tls->checks_names());
    EXPECT_FALSE(read(" ").value().tls->checks_names());
    EXPECT_THAT(base::message(read("https # on").status()), HasSubstr("is unknown; write https"));
}

TEST_F(AccessTest, AcceptsJavaClientSettings) {
    const auto found = access(
        {{"security.protocol", "SASL_SSL"},
         {"ssl.truststore.location", Authority::trust_path(path_)},
         {"sasl.mechanism", "SCRAM-SHA-512"},
         {"sasl.jaas.config",
          "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"ann\" "
          "password=\"se cret\";"}});
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_EQ(found->protocol, config::Protocol::sasl_ssl);
    EXPECT_NE(found->tls, nullptr);
    EXPECT_EQ(found->user, "ann");
    EXPECT_EQ(found->secret, "se cret");
    EXPECT_FALSE(found->delegated);
    EXPECT_THAT(found->pem.trusted, HasSubstr("BEGIN CERTIFICATE"));
    EXPECT_THAT(found->pem.key, IsEmpty());
}

TEST_F(AccessTest, DistinguishesADelegationTokenFromAUser) {
    const auto found = access({{"security.protocol", "SASL_PLAINTEXT"},
                               {"sasl.mechanism", "SCRAM-SHA-256"},
                               {"sasl.jaas.config",
                                "ScramLoginModule required username=\"id\" password=\"hmac\" "
                                "tokenauth=\"true\";"}});
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_EQ(found->user, "id");
    EXPECT_TRUE(found->delegated);
}

TEST_F(AccessTest, AcceptsLibrdkafkaSettings) {
    const auto found = access({{"security.protocol", "sasl_ssl"},
                               {"ssl.ca.location", Authority::trust_path(path_)},
                               {"sasl.mechanisms", "PLAIN"},
                               {"sasl.username", "ann"},
                               {"sasl.password", "secret"}});
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_EQ(found->mechanism, "PLAIN");
    EXPECT_EQ(found->secret, "secret");
}

TEST_F(AccessTest, ReadsATokenFromItsFile) {
    ASSERT_TRUE(write_file(path_ + "/token", "\n").ok());
    std::map<std::string, std::string> options{{"security.protocol", "SASL_PLAINTEXT"},
                                               {"sasl.mechanism", "OAUTHBEARER"}};
    EXPECT_THAT(base::message(access(options).status()), HasSubstr("token.endpoint.url"));
    options["sasl.oauthbearer.token.endpoint.url"] = "file://" + path_ + "/token";
    EXPECT_THAT(base::message(access(options).status()), HasSubstr("/token has no token"));
    ASSERT_TRUE(write_file(path_ + "/token", "abc\n").ok());
    const auto found = access(options);
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_EQ(found->secret, "abc");
}

TEST_F(AccessTest, ErrorsNameTheMissingOptionButNoSecret) {
    EXPECT_THAT(base::message(access({{"security.protocol", "TLS"}}).status()),
                HasSubstr("SASL_SSL"));
    const auto without_user = access({{"security.protocol", "SASL_PLAINTEXT"},
                                      {"sasl.mechanism", "PLAIN"},
                                      {"sasl.password", "hidden"}});
    EXPECT_TRUE(absl::IsInvalidArgument(without_user.status()));
    EXPECT_THAT(base::message(without_user.status()),
                AllOf(HasSubstr("sasl.username"), Not(HasSubstr("hidden"))));
}

TEST_F(AccessTest, EnvironmentOverridesTheFile) {
    const std::string file = path_ + "/client.properties";
    ASSERT_TRUE(write_file(file,
                           "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"
                           "sasl.username=ann\nsasl.password=old\n")
                    .ok());
    ::setenv("MOLDAU_SASL_PASSWORD", "new", 1);
    const auto found = read_access(file);
    ::unsetenv("MOLDAU_SASL_PASSWORD");
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_EQ(found->secret, "new");
}

// This is how Java clients disable host name verification.
TEST_F(AccessTest, AnEmptyAlgorithmLeavesNamesUnchecked) {
    const std::string file = path_ + "/client.properties";
    const auto checks = [&](const std::string& more) {
        const std::string settings = "security.protocol=SSL\nssl.keystore.password=\n" + more;
        EXPECT_TRUE(write_file(file, settings).ok());
        const auto found = read_access(file);
        EXPECT_TRUE(found.ok()) << found.status();
        return found.ok() && found->tls->checks_names();
    };
    EXPECT_TRUE(checks(""));
    EXPECT_FALSE(checks("ssl.endpoint.identification.algorithm=\n"));
}

TEST_F(AccessTest, SettingsFromAPipeServeEveryClient) {
    const std::string text =
        "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"
        "sasl.username=ann\nsasl.password=secret\n";
    std::array<int, 2> ends{};
    ASSERT_EQ(::pipe(ends.data()), 0);
    ASSERT_EQ(::write(ends[1], text.data(), text.size()), std::ssize(text));
    ::close(ends[1]);
    const std::string file = "/dev/fd/" + std::to_string(ends[0]);  // as a shell passes for <(…)
    for (int client = 0; client < 2; ++client) {
        const auto found = read_access(file);
        ASSERT_TRUE(found.ok()) << found.status();
        EXPECT_EQ(found->user, "ann") << client;
    }
    ::close(ends[0]);
}

/// Accepts an OAUTHBEARER login and stores the client's token in `token`.
kafka::Encoded accept_token(const kafka::Request& request, std::string& token) {
    if (request.api->key == kafka::ApiKey::sasl_handshake)
        return FakeBroker::respond(request, kafka::SaslHandshakeResponse{});
    const auto authenticate =
        kafka::decode<kafka::SaslAuthenticateRequest>(request.body, request.header.api_version);
    const auto login = identity::parse_bearer(base::as_text(authenticate->auth_bytes));
    token = login.ok() ? login->token : base::message(login.status());
    return FakeBroker::respond(request, kafka::SaslAuthenticateResponse{});
}

TEST_F(AccessTest, EachLoginUsesTheCurrentToken) {
    const std::string file = path_ + "/renewed";
    ASSERT_TRUE(write_file(file, "first").ok());
    const auto found = access({{"security.protocol", "SASL_PLAINTEXT"},
                               {"sasl.mechanism", "OAUTHBEARER"},
                               {"sasl.oauthbearer.token.endpoint.url", "file://" + file}});
    ASSERT_TRUE(found.ok()) << found.status();
    const auto sent_token = [&] {
        std::string token;
        const FakeBroker broker({kafka::ApiKey::sasl_handshake, kafka::ApiKey::sasl_authenticate},
                                [&](const auto& request) { return accept_token(request, token); });
        const Deadline deadline = std::chrono::steady_clock::now() + std::chrono::seconds(10);
        const auto opened = Connection::open(broker.endpoint(), *found, deadline);
        EXPECT_TRUE(opened.ok()) << opened.status();
        return token;
    };
    EXPECT_EQ(sent_token(), "first");
    ASSERT_TRUE(write_file(file, "second\n").ok());
    EXPECT_EQ(sent_token(), "second");
    std::filesystem::remove(file);
    EXPECT_EQ(sent_token(), "second") << "who renews it may be about to";
}

}  // namespace
}  // namespace cli
