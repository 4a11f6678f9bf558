#include "cli/node/certificates.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>

#include "common/io/shard.h"
#include "common/security/identity/certificate.h"
#include "common/security/identity/trust.h"

namespace cli {
namespace {

constexpr base::TimestampMs day_ms = 86'400'000;

class CertificatesTest : public testing::Test {
  protected:
    CertificatesTest()
        : path_((std::filesystem::temp_directory_path() /
                 ("moldau_certificates_test_" + std::to_string(getpid())))
                    .string()) {
        std::filesystem::create_directories(path_);
    }
    ~CertificatesTest() override { std::filesystem::remove_all(path_); }

    bool certify(base::TimestampMs now) const {
        const auto authority = Authority::open(path_, now);
        EXPECT_TRUE(authority.ok()) << authority.status();
        const auto written =
            authority->ensure_certified({"node", {"localhost"}}, path_ + "/node.pem", now);
        EXPECT_TRUE(written.ok()) << written.status();
        return written.ok() && *written;
    }

    std::string path_;
};

TEST_F(CertificatesTest, AreRenewedAfterHalfTheirLifetime) {
    const base::TimestampMs now = io::wall_clock();
    EXPECT_TRUE(certify(now));
    EXPECT_FALSE(certify(now + 300 * day_ms));
    EXPECT_TRUE(certify(now + 400 * day_ms));
    EXPECT_FALSE(certify(now + 401 * day_ms));
    // An expired certificate is renewed too.
    EXPECT_TRUE(certify(now + 2000 * day_ms));
}

TEST_F(CertificatesTest, HaveTheExpectedValidityPeriod) {
    const base::TimestampMs now = io::wall_clock() / 1000 * 1000;
    ASSERT_TRUE(certify(now));
    const auto found = read_identity_file(path_ + "/node.pem", now);
    ASSERT_TRUE(found.ok()) << found.status();
    const auto valid = identity::valid_for(*found->chain.front());
    EXPECT_EQ(valid.from, now);
    EXPECT_EQ(valid.until, now + 730 * day_ms);
}

TEST_F(CertificatesTest, AreForTheirHostsAndSignedByTheAuthority) {
    const base::TimestampMs now = io::wall_clock();
    const auto authority = Authority::open(path_, now);
    const std::vector<std::string> hosts{"b1.example", "10.0.0.1", "::1"};
    ASSERT_TRUE(authority->certify({"b1", hosts}, path_ + "/b1.pem", now).ok());
    const auto found = read_identity_file(path_ + "/b1.pem", now);
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_EQ(identity::hosts_of(*found->chain.front()), hosts);

    const auto own = read_identity_file(Authority::key_path(path_), now);
    EXPECT_TRUE(identity::Trust(own->chain).verify(found->chain, now).ok());
    const identity::Identity stranger = identity::make_authority("other", {now, 10});
    EXPECT_FALSE(identity::Trust(stranger.chain).verify(found->chain, now).ok());
}

}  // namespace
}  // namespace cli
