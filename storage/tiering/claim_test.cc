#include "storage/tiering/claim.h"

#include <gmock/gmock.h>

#include "common/io/object/memory_store.h"

namespace tiering {
namespace {

base::Result<int64_t> claimed(io::object::Store& store, const std::string& cluster,
                              std::optional<int64_t> id) {
    base::Result<int64_t> out;
    claim_bucket(store, cluster, id, [&](const auto& result) { out = result; });
    return out;
}

TEST(Claim, TheFirstClusterKeepsTheBucket) {
    io::object::MemoryStore store;
    EXPECT_EQ(*claimed(store, "first", 1), 1);
    EXPECT_EQ(*claimed(store, "first", 2), 1);
    EXPECT_THAT(base::message(claimed(store, "second", 3).status()),
                ::testing::HasSubstr("belongs to cluster first"));
}

TEST(Claim, ABrokerThatLosesTheRaceGetsTheWinnersId) {
    io::object::MemoryStore store;
    store.on_call = [&](auto call) {
        const base::View winner = base::as_bytes("cluster.id=c\r\nbucket.id = 9\r\n");
        if (call.method == "PUT") store.objects[claim_key] = {winner.begin(), winner.end()};
        call.apply();
        call.respond(base::ok());
    };
    EXPECT_EQ(*claimed(store, "c", 1), 9);
}

TEST(Claim, WithoutANewIdNothingIsWritten) {
    io::object::MemoryStore store;
    EXPECT_TRUE(absl::IsFailedPrecondition(claimed(store, "c", std::nullopt).status()));
    EXPECT_TRUE(store.objects.empty());
}

TEST(Claim, ADamagedClaimIsNotReplaced) {
    io::object::MemoryStore store;
    store.objects[claim_key] = {};
    EXPECT_TRUE(absl::IsDataLoss(claimed(store, "c", 1).status()));
    EXPECT_TRUE(store.objects[claim_key].empty());
}

base::Status checked(DiskClaim& claim, base::InstantMs now) {
    base::Status out;
    claim.check(now, [&](const base::Status& status) { out = status; });
    return out;
}

TEST(DiskClaim, ACopyIsRefusedForGoodOnceTheOwnerObjects) {
    io::object::MemoryStore store;
    DiskClaim owner(store, "disk", "here", "1"), copy(store, "disk", "there", "1");
    EXPECT_EQ(checked(owner, 0), base::ok());
    EXPECT_TRUE(absl::IsAborted(checked(copy, 0)));
    EXPECT_EQ(checked(owner, 10'000), base::ok());
    EXPECT_TRUE(absl::IsFailedPrecondition(checked(copy, 11'000)));
    EXPECT_TRUE(absl::IsFailedPrecondition(checked(copy, 1'000'000)));
}

TEST(DiskClaim, ARestartNeedsNoWaitAndAMovedDiskTakesOver) {
    io::object::MemoryStore store;
    DiskClaim first(store, "disk", "here", "1"), restarted(store, "disk", "here", "1"),
        moved(store, "disk", "there", "1");
    EXPECT_EQ(checked(first, 0), base::ok());
    EXPECT_EQ(checked(restarted, 0), base::ok());
    EXPECT_TRUE(absl::IsAborted(checked(moved, 0)));
    EXPECT_TRUE(absl::IsAborted(checked(moved, DiskClaim::wait_ms - 1)));
    EXPECT_EQ(checked(moved, DiskClaim::wait_ms), base::ok());
    EXPECT_TRUE(absl::IsAborted(checked(restarted, DiskClaim::wait_ms)));
}

TEST(DiskClaim, AnOutageOfTheStoreDoesNotCountAsSilence) {
    io::object::MemoryStore store;
    DiskClaim owner(store, "disk", "here", "1"), copy(store, "disk", "there", "1");
    EXPECT_EQ(checked(owner, 0), base::ok());
    EXPECT_TRUE(absl::IsAborted(checked(copy, 0)));
    auto serve =
        std::exchange(store.on_call, [](auto call) { call.respond(base::unavailable("")); });
    EXPECT_TRUE(absl::IsUnavailable(checked(copy, 60'000)));
    store.on_call = std::move(serve);
    EXPECT_TRUE(absl::IsAborted(checked(copy, 61'000)));
}

}  // namespace
}  // namespace tiering
