#include "common/io/tls/session.h"

#include <openssl/ssl.h>

#include <algorithm>
#include <cstring>
#include <random>

#include "common/io/shard.h"
#include "common/io/tls/fixture.h"
#include "common/security/identity/issuer.h"
#include "common/security/identity/subject.h"

namespace io::tls {
namespace {

using testing::HasSubstr;

/// Moves the output of `from` to `to`, up to one input buffer. Returns false if there was none.
bool deliver(base::Bytes& pending, Session& from, Session& to) {
    const base::Bytes more = from.take_output();
    pending.insert(pending.end(), more.begin(), more.end());
    if (pending.empty()) return false;
    const base::MutableView buffer = to.input();
    const size_t size = std::min(buffer.size(), pending.size());
    std::copy_n(pending.begin(), size, buffer.begin());
    pending.erase(pending.begin(), pending.begin() + static_cast<ptrdiff_t>(size));
    to.received(size);
    return true;
}

class SessionTest : public testing::Test {
  protected:
    void begin(const Context& server_keys, const Context& client_keys,
               const std::string& host = "broker-1") {
        server_ = Session::for_server(server_keys);
        client_ = Session::for_client(client_keys, host);
    }
    /// Runs until both sides are done, or returns the first error.
    base::Status handshake() {
        for (bool done = false; !done;) {
            const auto client = client_->handshake();
            if (!client.ok()) return client.status();
            done = *client;
            while (deliver(to_server_, *client_, *server_)) {
                const auto server = server_->handshake();
                if (!server.ok()) return server.status();
                done = done && *server;
            }
            deliver(to_client_, *server_, *client_);
        }
        return base::ok();
    }
    /// The server's error for a client that starts with these bytes.
    std::string server_error_for(const std::string& first) {
        begin(*server_context(broker_), *make_context(client_config_for(broker_)));
        std::memcpy(server_->input().data(), first.data(), first.size());
        server_->received(first.size());
        return base::message(server_->handshake().status());
    }
    static std::string transfer(Session& from, Session& to, const std::string& text) {
        EXPECT_TRUE(from.write(base::as_bytes(text)).ok());
        std::string got;
        base::Bytes pending, part(100'000);
        for (bool more = true; more;) {
            more = deliver(pending, from, to);
            for (auto read = to.read(part); read.ok() && *read; read = to.read(part))
                got += base::as_text(base::View(part).first(**read));
        }
        return got;
    }

    Party broker_{"broker-1", "DNS:broker-1,IP:127.0.0.1"};
    std::unique_ptr<Session> server_, client_;
    base::Bytes to_server_, to_client_;
};

TEST_F(SessionTest, OneReadReturnsAllRecordsThatHaveArrived) {
    begin(*server_context(broker_), *make_context(client_config_for(broker_)));
    ASSERT_TRUE(handshake().ok());
    for (const char* text : {"one", "two"}) ASSERT_TRUE(client_->write(base::as_bytes(text)).ok());
    client_->end_writing();
    ASSERT_TRUE(deliver(to_server_, *client_, *server_));
    base::Bytes part(100);
    EXPECT_EQ(server_->read(part).value(), 6u);
    EXPECT_EQ(server_->read(part).value(), 0u) << "the end of the stream follows";
}

TEST_F(SessionTest, CarriesBytesBothWays) {
    begin(*server_context(broker_), *make_context(client_config_for(broker_)));
    ASSERT_TRUE(handshake().ok());
    std::string text(1'000'000, ' ');
    std::mt19937 random(1);
    for (char& c : text) c = static_cast<char>(random());
    EXPECT_TRUE(transfer(*client_, *server_, text) == text);
    EXPECT_TRUE(transfer(*server_, *client_, text) == text);
    EXPECT_EQ(server_->peer_certificate(), nullptr);
}

TEST_F(SessionTest, AServerVerifiesTheClientCertificate) {
    const Party user("user");
    Config config;
    config.identity = &broker_.identity;
    config.trusted.push_back(user.certificate());
    config.client_auth = ClientAuth::required;
    const auto server_keys = make_context(config);

    Config with = client_config_for(broker_);
    with.identity = &user.identity;
    begin(*server_keys, *make_context(with));
    ASSERT_TRUE(handshake().ok());
    ASSERT_NE(server_->peer_certificate(), nullptr);
    EXPECT_EQ(identity::subject_of(*server_->peer_certificate()), "CN=user");

    begin(*server_keys, *make_context(client_config_for(broker_)));
    EXPECT_THAT(base::message(handshake()), HasSubstr("the peer has shown no certificate"));

    const Party stranger("user");
    with.identity = &stranger.identity;
    begin(*server_keys, *make_context(with));
    EXPECT_THAT(base::message(handshake()), HasSubstr("certificate is refused"));
}

TEST_F(SessionTest, AClientVerifiesTheHostName) {
    const auto server_keys = server_context(broker_);
    Config config = client_config_for(broker_);
    begin(*server_keys, *make_context(config), "127.0.0.1");
    EXPECT_TRUE(handshake().ok());
    begin(*server_keys, *make_context(config), "broker-2");
    EXPECT_THAT(base::message(handshake()), HasSubstr("mismatch"));
    config.check_names = false;
    begin(*server_keys, *make_context(config), "broker-2");
    EXPECT_TRUE(handshake().ok());
}

TEST_F(SessionTest, AClientRefusesAServerThatItDoesNotTrust) {
    begin(*server_context(Party("broker-1", "DNS:broker-1")),
          *make_context(client_config_for(broker_)));
    EXPECT_THAT(base::message(handshake()), HasSubstr("certificate is refused"));
}

TEST_F(SessionTest, APlaintextClientGetsAClearError) {
    for (const std::string& first :
         {std::string("\0\0\0\x1a\0\x12\0\4", 8), std::string("GET / HTTP/1.1\r\n")})
        EXPECT_THAT(server_error_for(first), HasSubstr("security.protocol=SSL"));
}

TEST_F(SessionTest, RejectsAnOversizedHelloImmediately) {
    // A four-byte record that starts a ClientHello of 16 MiB.
    const std::string first("\x16\x03\x01\x00\x04\x01\xff\xff\xff", 9);
    EXPECT_THAT(server_error_for(first), HasSubstr("excessive message size"));
}

TEST_F(SessionTest, RejectsCertificatesOutsideTheirValidity) {
    const auto in_days = [](int64_t days) { return wall_clock() + days * 86'400'000; };
    const auto authority = identity::make_authority("cluster", {in_days(-100), 1000});
    Config config;
    config.identity = &broker_.identity;
    config.trusted.emplace_back(X509_dup(authority.chain.front().get()));
    config.client_auth = ClientAuth::required;
    const auto server_keys = make_context(config);
    const auto error_for = [&](int64_t from_day, int32_t days) {
        const auto own = identity::issue(authority, {"user", {}}, {in_days(from_day), days});
        EXPECT_TRUE(own.ok()) << own.status();
        Config with = client_config_for(broker_);
        with.identity = &*own;
        begin(*server_keys, *make_context(with));
        return base::message(handshake());
    };
    EXPECT_EQ(error_for(-1, 2), "");
    EXPECT_THAT(error_for(-3, 2), HasSubstr("certificate has expired"));
    EXPECT_THAT(error_for(1, 2), HasSubstr("certificate is not yet valid"));
}

TEST_F(SessionTest, DamagedHandshakesFailOrWait) {
    const auto server_keys = server_context(broker_);
    const auto client_keys = make_context(client_config_for(broker_));
    for (uint32_t seed = 1; seed <= 300; ++seed) {
        std::mt19937 random(seed);
        begin(*server_keys, *client_keys);
        ASSERT_TRUE(client_->handshake().ok());
        base::Bytes hello = client_->take_output();
        hello[random() % hello.size()] ^= static_cast<std::byte>(1 + random() % 255);
        if (random() % 2 == 0) hello.resize(1 + random() % hello.size());
        std::copy(hello.begin(), hello.end(), server_->input().begin());
        server_->received(hello.size());
        const auto result = server_->handshake();
        EXPECT_FALSE(result.ok() && *result) << "seed " << seed;
        if (!result.ok()) continue;
        server_->received(0);
        EXPECT_FALSE(server_->handshake().ok()) << "seed " << seed;
    }
}

TEST(ContextTest, ErrorsNameTheInvalidSetting) {
    const auto error_of = [](const Config& config) {
        return base::message(Context::make(config).status());
    };
    Config config;
    config.protocols = {"TLSv1.1"};
    EXPECT_THAT(error_of(config), HasSubstr("ssl.enabled.protocols: TLSv1.1"));
    config.protocols = {"TLSv1.3"};
    config.cipher_suites = {"TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"};
    EXPECT_THAT(error_of(config), HasSubstr("ssl.cipher.suites has none for the versions"));
    config.protocols = {"TLSv1.2", "TLSv1.3"};
    EXPECT_EQ(error_of(config), "");
    config.cipher_suites = {"TLS_AES_128_GCM_SHA256"};
    EXPECT_EQ(error_of(config), "");
    config.cipher_suites = {"TLS_OF_WITH_MINE"};
    EXPECT_THAT(error_of(config), HasSubstr("OpenSSL doesn't know TLS_OF_WITH_MINE"));
    config.cipher_suites = {};
    config.protocols = {"TLSv1.2", "TLSv1.4"};
    EXPECT_THAT(error_of(config), HasSubstr("ssl.enabled.protocols: TLSv1.4"));
}

TEST(ContextTest, IgnoresJavaNamesThatOpensslLacks) {
    Config config;
    config.protocols = {"TLSv1.2", "TLSv1.1", "TLSv1", "SSLv2Hello"};
    config.cipher_suites = {"TLS_EMPTY_RENEGOTIATION_INFO_SCSV", "SSL_RSA_WITH_RC4_128_MD5",
                            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"};
    const auto context = make_context(config);
    EXPECT_EQ(SSL_CTX_get_min_proto_version(context->get()), TLS1_2_VERSION);
    EXPECT_EQ(SSL_CTX_get_max_proto_version(context->get()), TLS1_2_VERSION);
}

}  // namespace
}  // namespace io::tls
