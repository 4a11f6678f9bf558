// The checks before a deletion end the process while the files are still there.
#include <array>

#include "storage/cleaner/swap.h"
#include "storage/log_fixture.h"

namespace storage {
namespace {

using LogInvariantsTest = LogTest;

TEST_F(LogInvariantsTest, ASwapRemovesNoSegmentThatItsCopyLacks) {
    cleaner::Copy copy{
        .segment = Segment::planned(Segment::location_of(*disk, place().directory), 0, now)};
    cleaner::Swap swap(std::move(copy), {4}, *disk, *store, place().directory);
    EXPECT_DEATH(swap.run().IgnoreError(), "segment 4 is not part of its compacted copy");
}

TEST_F(LogInvariantsTest, LogsThatAreDestroyedTogetherShareAStore) {
    MemoryStore other;
    std::array places{place(), place()};
    places[1].store = &other;
    EXPECT_DEATH(destroy_logs(places), "has another store");
}

}  // namespace
}  // namespace storage
