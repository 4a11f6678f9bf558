#include "cli/cluster/user_dump.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/escaping.h"

namespace cli {
namespace {

class UserDumpTest : public testing::Test {
  protected:
    static std::string key() { return absl::Base64Escape(std::string(32, 'k')); }
    /// The iterations identify the password.
    static std::string set(int offset, const std::string& user, int iterations) {
        return "| offset: " + std::to_string(offset) +
               R"( CreateTime: 1 keySize: -1 payload: {"type":"USER_SCRAM_CREDENTIAL_RECORD",)" +
               R"("version":0,"data":{"name":")" + user + R"(","mechanism":1,"salt":"c2FsdA==",)" +
               R"("storedKey":")" + key() + R"(","serverKey":")" + key() + R"(","iterations":)" +
               std::to_string(iterations) + "}}";
    }
    static std::string removal(int offset, const std::string& user) {
        return "| offset: " + std::to_string(offset) +
               R"( payload: {"type":"REMOVE_USER_SCRAM_CREDENTIAL_RECORD","version":0,)" +
               R"("data":{"name":")" + user + R"(","mechanism":1}})";
    }
    /// "ann:4096 bob:4097 ", or the error.
    static std::string users_in(const std::vector<std::string>& lines) {
        UserDump dump;
        for (const std::string& line : lines)
            if (const auto status = dump.add_line(line); !status.ok()) return base::message(status);
        const auto credentials = dump.credentials();
        if (!credentials.ok()) return base::message(credentials.status());
        std::string out;
        for (const auto& [user, credential] : *credentials) {
            EXPECT_EQ(credential.salt, "salt");
            out += user.first + ":" + std::to_string(credential.iterations) + " ";
        }
        return out;
    }
};

TEST_F(UserDumpTest, LaterRecordsReplaceAndRemove) {
    EXPECT_EQ(users_in({"Log starting offset: 0", set(1, "ann", 1), set(2, "bob", 2),
                        set(3, "ann", 3), removal(4, "bob")}),
              "ann:3 ");
}

TEST_F(UserDumpTest, StartsFromTheNewestSnapshotWhateverTheOrderOfFiles) {
    EXPECT_EQ(users_in({"Log starting offset: 30", set(31, "ann", 31),  //
                        "Snapshot end offset: 20, epoch: 1", set(90, "ann", 20), set(91, "cy", 20),
                        "Snapshot end offset: 10, epoch: 1", set(1, "deleted", 10),
                        "Log starting offset: 15", "baseOffset: 15 lastOffset: 29 count: 15",
                        set(16, "cy", 16), set(17, "gone", 17), set(25, "ann", 25)}),
              "ann:31 cy:20 ");
}

TEST_F(UserDumpTest, RejectsADumpWithAMissingPart) {
    EXPECT_THAT(users_in({"Log starting offset: 30", set(31, "ann", 1)}),
                testing::HasSubstr("from offset 0 to 29"));
    EXPECT_THAT(users_in({"Log starting offset: 0", "baseOffset: 0 lastOffset: 9 count: 10",
                          set(1, "ann", 1), "Log starting offset: 30"}),
                testing::HasSubstr("from offset 10 to 29"));
}

TEST_F(UserDumpTest, RejectsOtherTextAndDamagedRecordsWithoutShowingKeys) {
    EXPECT_THAT(users_in({"hello"}), testing::HasSubstr("not a dump"));
    const std::string record = set(1, "ann", 1);
    EXPECT_EQ(users_in({"", record.substr(0, record.size() - 5)}),
              "line 2: the record is not JSON");
    std::string short_key = record;
    short_key.erase(short_key.find(key()), 4);
    EXPECT_EQ(users_in({short_key}), "line 1: the record lacks a valid salt, key or count");
}

TEST_F(UserDumpTest, ReadsTheOutputForZooKeeper) {
    const std::string start = "Configs for user-principal 'o'neil' are producer_byte_rate=5,";
    EXPECT_EQ(users_in({start + "SCRAM-SHA-256=salt=c2FsdA==,stored_key=" + key() +
                        ",server_key=" + key() + ",iterations=8192,consumer_byte_rate=5"}),
              "o'neil:8192 ");
    EXPECT_THAT(users_in({start + "SCRAM-SHA-256=iterations=8192"}),
                testing::HasSubstr("--zookeeper"));
}

}  // namespace
}  // namespace cli
