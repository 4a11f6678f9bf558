#include "broker/access/passwords.h"

#include <gtest/gtest.h>

#include "common/io/fake_shards.h"

namespace broker {
namespace {

class PasswordsTest : public ::testing::Test {
  protected:
    PasswordsTest() {
        for (const auto& [name, hash] :
             {std::pair{"ann", identity::Hash::sha512}, std::pair{"bob", identity::Hash::sha256}}) {
            const auto credential = identity::to_credential(hash, name, "salt", 2);
            users_.put(name, std::make_shared<const metadata::ScramUser>(
                                 metadata::ScramUser{{{hash, credential}}}));
        }
    }

    /// Appends the verdict to `verdicts_`: + correct, - wrong, ! busy.
    void check(const std::string& address, const std::string& name, const std::string& password) {
        passwords_.check({address, users_, name, password}, [this](Passwords::Verdict verdict) {
            verdicts_ += "+-!"[static_cast<size_t>(verdict)];
        });
    }

    io::FakeShards shards_;
    Passwords::Users users_;
    Passwords passwords_{shards_, {.max_waiting = 6, .max_per_address = 2}};
    std::string verdicts_;
};

TEST_F(PasswordsTest, AreCheckedOnThePoolOneAtATime) {
    check("10.0.0.1", "ann", "ann");
    check("10.0.0.2", "bob", "bob");
    check("10.0.0.3", "ann", "bob");
    EXPECT_EQ(verdicts_, "");
    EXPECT_EQ(shards_.blocking(), 1u);
    shards_.settle();
    EXPECT_EQ(verdicts_, "++-");
}

TEST_F(PasswordsTest, NoPasswordMatchesAnUnknownUser) {
    check("10.0.0.1", "carl", "ann");
    check("10.0.0.2", "carl", "bob");
    users_ = {};
    check("10.0.0.3", "ann", "ann");
    shards_.settle();
    EXPECT_EQ(verdicts_, "---");
}

TEST_F(PasswordsTest, AWrongOneDelaysOnlyItsAddress) {
    check("10.0.0.1", "ann", "guess");
    check("10.0.0.1", "ann", "another guess");
    check("10.0.0.2", "ann", "ann");
    shards_.settle();
    EXPECT_EQ(verdicts_, "-+");
    shards_.pass(std::chrono::milliseconds(100));
    shards_.settle();
    EXPECT_EQ(verdicts_, "-+-");
}

TEST_F(PasswordsTest, TheQueueIsBoundedPerNetworkAndInTotal) {
    check("10.0.0.1", "ann", "ann");  // in progress
    for (const char* address : {"2001:db8::1", "2001:db8::2", "2001:db8::3"})
        check(address, "ann", "ann");
    EXPECT_EQ(verdicts_, "!");
    for (const char* address : {"2001:db8:0:1::1", "10.0.0.2", "10.0.0.3", "10.0.0.4", "10.0.0.5"})
        check(address, "ann", "ann");
    shards_.settle();
    EXPECT_EQ(verdicts_, "!!+++++++");
}

TEST_F(PasswordsTest, NoCallbackRunsAfterStop) {
    check("10.0.0.1", "ann", "ann");
    check("10.0.0.1", "ann", "ann");
    passwords_.stop();
    check("10.0.0.2", "ann", "ann");
    shards_.settle();
    EXPECT_EQ(verdicts_, "");
}

}  // namespace
}  // namespace broker
