#include "cli/lab/faults/damage.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <bit>
#include <filesystem>

#include "cli/terminal/files.h"
#include "common/base/file.h"

namespace lab {
namespace {

namespace fs = std::filesystem;

class DamageTest : public testing::Test {
  protected:
    DamageTest() : path_(testing::TempDir() + "moldau_damage_test") {
        fs::remove_all(path_);
        fs::create_directories(path_);
    }
    ~DamageTest() override { fs::remove_all(path_); }

    void write(const std::string& name, const std::string& text) const {
        fs::create_directories(fs::path(path_ + "/" + name).parent_path());
        ASSERT_TRUE(cli::write_file(path_ + "/" + name, text).ok());
    }

    std::string path_;
    std::mt19937_64 random_{1};
};

TEST_F(DamageTest, FlipsOneBitBeforeTheEnd) {
    const std::string before(100, 'x');
    for (int i = 0; i < 50; ++i) {
        write("file", before);
        const auto where = flip_bit(path_ + "/file", random_);
        ASSERT_TRUE(where.ok()) << where.status();
        const std::string after = base::read_file(path_ + "/file").value_or("");
        ASSERT_EQ(after.size(), before.size());
        int flipped = 0;
        for (size_t at = 0; at < after.size(); ++at)
            flipped += std::popcount(static_cast<unsigned char>(after[at] ^ before[at]));
        EXPECT_EQ(flipped, 1) << *where;
        EXPECT_EQ(after.substr(75), before.substr(75));
    }
    write("file", "");
    EXPECT_FALSE(flip_bit(path_ + "/file", random_).ok());
}

TEST_F(DamageTest, TheLastSegmentIsNotClosed) {
    for (const char* name :
         {"A.0/1.log", "A.0/2.log", "A.0/2.index", "A.1/1.log", "AB.0/1.log", "AB.0/2.log"})
        write(name, "x");
    EXPECT_EQ(closed_segments(path_, "A"), std::vector{path_ + "/A.0/1.log"});
    EXPECT_TRUE(closed_segments(path_ + "/nowhere", "A").empty());
}

TEST_F(DamageTest, PicksTheNewestMetadataLogWithData) {
    EXPECT_FALSE(newest_metadata_log(path_).ok());
    write("store/000009.log", std::string(5000, 'x'));
    write("store/000010.log", std::string(5000, 'x'));
    write("store/000011.log", "");
    EXPECT_EQ(newest_metadata_log(path_).value_or(""), path_ + "/store/000010.log");
}

TEST_F(DamageTest, EachKindChangesTheFilesThatItNames) {
    using enum Damage;
    const std::string intact(5000, 'x');
    const std::vector<std::string> tails{"A.0/2.log", "A.1/1.log"};
    const std::vector<std::string> files{"A.0/1.log",   "A.0/2.log", "A.1/1.log",
                                         "B.0/1.log",   "journal",   "meta.properties",
                                         "store/7.log", "store/LOG"};
    const auto changed_by = [&](Damage damage, bool has_journal = true) {
        for (const std::string& name : files) write(name, intact);
        if (!has_journal) fs::remove(path_ + "/journal");
        EXPECT_TRUE(damage_directory(damage, path_, "A", random_).ok());
        std::vector<std::string> out = files;
        std::erase_if(out, [&](const std::string& name) {
            return base::read_file(path_ + "/" + name).value_or("") == intact ||
                   (!has_journal && name == "journal");
        });
        return out;
    };
    using testing::AnyOf, testing::ElementsAre, testing::StartsWith;
    EXPECT_EQ(changed_by(flip_tail), tails);
    EXPECT_EQ(changed_by(truncate_tail), tails);
    for (const Damage damage : {flip_journal, zero_journal, remove_journal}) {
        EXPECT_THAT(changed_by(damage), ElementsAre("journal"));
        EXPECT_EQ(changed_by(damage, false), tails);
    }
    EXPECT_THAT(changed_by(flip_store), ElementsAre("store/7.log"));
    EXPECT_THAT(changed_by(remove_segment), ElementsAre(StartsWith("A.")));
    EXPECT_THAT(changed_by(remove_file), ElementsAre(AnyOf("meta.properties", "store/7.log")));
    EXPECT_FALSE(damage_directory(flip_tail, path_, "C", random_).ok());
}

}  // namespace
}  // namespace lab
