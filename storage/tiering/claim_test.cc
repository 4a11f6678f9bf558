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

}  // namespace
}  // namespace tiering
