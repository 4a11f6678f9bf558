#include "common/io/resolver.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>

#include "common/io/caller_shard.h"
#include "common/io/connect.h"
#include "common/io/fake_dns.h"

namespace io {
namespace {

using testing::Field;
using testing::Optional;

class ResolverTest : public testing::Test {
  protected:
    static constexpr std::chrono::hours never_slow{1};
    static constexpr std::chrono::hours always_slow{0};

    /// Cancels the previous attempt. No connection can be made to port 0.
    void dial() {
        error_.reset();
        shard_->execute([&] {
            attempt_ = connect(*shard_, "peer:0", {},
                               [&](auto stream) { error_ = base::message(stream.status()); });
        });
    }
    std::string error() {
        shard_->wait([&] { return error_.has_value(); }, std::chrono::minutes(1));
        return error_.value_or("the attempt has not ended");
    }

  private:
    const std::unique_ptr<CallerShard> shard_ = *CallerShard::create();
    std::unique_ptr<Connecting> attempt_;
    std::optional<std::string> error_;
};

TEST_F(ResolverTest, AttemptsShareOneLookup) {
    FakeDns dns(never_slow);
    for (int attempt = 0; attempt < 100; ++attempt) dial();
    dns.respond_with_ip("peer", "127.0.0.1");
    EXPECT_EQ(error(), "127.0.0.1:0: Connection refused");
}

TEST_F(ResolverTest, UsesThePreviousAddressWhileALookupIsSlow) {
    FakeDns dns(always_slow);
    dns.respond_with_ip("peer", "127.0.0.1");
    dial();
    EXPECT_EQ(error(), "DNS is slow or down, and the previous address accepts no connection")
        << "a refusal would get the peer fenced";
}

TEST_F(ResolverTest, KeepsTheAddressWhileNoNameServerResponds) {
    FakeDns dns(never_slow);
    dns.respond_with_ip("peer", "127.0.0.1");
    for (int attempt = 0; attempt < 2; ++attempt) {
        dial();
        dns.respond("peer", base::unavailable("peer: try again"));
        EXPECT_EQ(error(), "DNS is slow or down, and the previous address accepts no connection");
    }
    EXPECT_TRUE(shared_resolver().resolve("peer", {}).was_slow) << "gRPC must not resolve it";
}

TEST_F(ResolverTest, UsesAChangedAddressAtOnceIfTheLookupIsFast) {
    FakeDns dns(never_slow);
    dns.respond_with_ip("peer", "127.0.0.1");
    dial();
    dns.respond_with_ip("peer", "127.0.0.2");
    EXPECT_EQ(error(), "127.0.0.2:0: Connection refused");
    EXPECT_FALSE(shared_resolver().take_warning("peer"));
}

TEST_F(ResolverTest, ForgetsTheAddressAndWarnsOnceWhenTheNameIsUnknown) {
    FakeDns dns(never_slow);
    dns.respond_with_ip("peer", "127.0.0.1");
    dial();
    dns.respond("peer", base::precondition("peer: not found"));
    EXPECT_EQ(error(), "peer: not found");
    EXPECT_THAT(shared_resolver().resolve("peer", {}).addresses, testing::IsEmpty());
    EXPECT_THAT(shared_resolver().take_warning("peer"),
                Optional(Field(&Resolver::Warning::error, base::precondition("peer: not found"))));
    EXPECT_FALSE(shared_resolver().take_warning("peer"));
}

TEST_F(ResolverTest, WarnsOfASlowLookupBeforeItEnds) {
    const FakeDns dns(always_slow);
    dial();
    EXPECT_THAT(shared_resolver().take_warning("peer"),
                Optional(Field(&Resolver::Warning::error, base::ok())));
}

}  // namespace
}  // namespace io
