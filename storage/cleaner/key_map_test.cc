#include "storage/cleaner/key_map.h"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <string>

namespace storage::cleaner {
namespace {

constexpr Seed seed{0x0706050403020100, 0x0f0e0d0c0b0a0908};

// From `openssl mac -macopt hexkey:000102030405060708090a0b0c0d0e0f -macopt size:16 SIPHASH`.
TEST(SipHash, MatchesOpenSsl) {
    EXPECT_EQ(siphash({}, seed), (Hash128{0xe6a825ba047f81a3, 0x930255c71472f66d}));
    EXPECT_EQ(siphash(base::as_bytes("customer-4711-address"), seed),
              (Hash128{0xfba7597950056ea8, 0xfaa1073577801448}));
}

TEST(KeyMap, KnowsTheLastOffsetOfEachKey) {
    KeyMap map(1 << 16, seed);
    map.clear(1000);
    std::map<std::string, base::Offset> expected;
    std::mt19937_64 random(1);
    for (base::Offset at = 1000; at < 9000; ++at) {
        const std::string key = "key-" + std::to_string(random() % 3000);
        ASSERT_TRUE(map.put(base::as_bytes(key), at));
        expected[key] = at;
    }
    EXPECT_EQ(map.size(), expected.size());
    for (const auto& [key, offset] : expected) EXPECT_EQ(map.last(base::as_bytes(key)), offset);
    EXPECT_EQ(map.last(base::as_bytes("key-3000")), std::nullopt);
    map.clear(0);
    EXPECT_EQ(map.last(base::as_bytes(expected.begin()->first)), std::nullopt);
}

TEST(KeyMap, AFullMapStillUpdatesItsKeys) {
    KeyMap map(1 << 20, seed);
    base::Offset at = 0;
    for (; map.put(base::as_bytes(std::to_string(at)), at); ++at) {
    }
    EXPECT_EQ(map.capacity(), 78'643u);
    EXPECT_EQ(at, 78'643) << "moving keys finds room for so many";
    for (base::Offset i = 0; i < at; ++i)
        ASSERT_EQ(map.last(base::as_bytes(std::to_string(i))), i) << "wherever it was moved";
    EXPECT_EQ(map.last(base::as_bytes(std::to_string(at))), std::nullopt);
    EXPECT_TRUE(map.put(base::as_bytes("0"), 100'000));
    EXPECT_EQ(map.last(base::as_bytes("0")), 100'000);
    EXPECT_GE(KeyMap(1, seed).capacity(), 1u) << "or no pass would come any further";
}

TEST(KeyMap, RejectsAnOffsetTooFarFromItsBase) {
    KeyMap map(1 << 10, seed);
    map.clear(7);
    constexpr base::Offset far = std::numeric_limits<uint32_t>::max();
    EXPECT_TRUE(map.put(base::as_bytes("a"), 7 + far - 1));
    EXPECT_EQ(map.last(base::as_bytes("a")), 7 + far - 1);
    EXPECT_FALSE(map.put(base::as_bytes("b"), 7 + far));
}

/// All keys have the same two buckets, so eviction can't free a slot.
TEST(KeyMap, AFailedInsertChangesNothing) {
    KeyMap map(128, seed);
    constexpr KeyMap::Place place{.hash = 0, .first = 0, .second = 0};
    for (uint64_t i = 0; i < 5; ++i) ASSERT_TRUE(map.put({i, place.first, place.second}, 7));
    EXPECT_FALSE(map.put({5, place.first, place.second}, 7));
    for (uint64_t i = 0; i < 5; ++i) EXPECT_EQ(map.last({i, place.first, place.second}), 7);
    EXPECT_EQ(map.last({5, place.first, place.second}), std::nullopt);
    EXPECT_EQ(map.size(), 5u);
}

TEST(KeyMap, TenMillionKeysTakeTwoPassesIn64MiB) {
    KeyMap map(size_t{64} << 20, seed);
    EXPECT_GE(2 * map.capacity(), 10'000'000u);
}

}  // namespace
}  // namespace storage::cleaner
