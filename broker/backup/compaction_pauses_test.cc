#include "broker/backup/compaction_pauses.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

using PauseAction = kafka::CutBackupRequest::Action;

TEST(CompactionPauses, OnlyAnUnbrokenPauseIsExtended) {
    CompactionPauses pauses;
    EXPECT_FALSE(pauses.change({{1, 1}, PauseAction::extend_pause, 100}, 0));
    EXPECT_TRUE(pauses.change({{1, 1}, PauseAction::pause_compaction, 100}, 0));
    EXPECT_TRUE(pauses.change({{1, 1}, PauseAction::extend_pause, 100}, 99));
    EXPECT_EQ(pauses.end(), 199);
    EXPECT_FALSE(pauses.change({{1, 1}, PauseAction::extend_pause, 100}, 199));
    EXPECT_EQ(pauses.end(), 0);
}

TEST(CompactionPauses, EachBackupHasItsOwnAndTheyAreBounded) {
    CompactionPauses pauses;
    for (uint64_t i = 0; i <= CompactionPauses::max_pauses; ++i)
        EXPECT_EQ(pauses.change({{1, i}, PauseAction::pause_compaction, INT32_MAX}, 0),
                  i < CompactionPauses::max_pauses);
    EXPECT_TRUE(pauses.change({{1, 0}, PauseAction::resume_compaction}, 0));
    EXPECT_EQ(pauses.end(), CompactionPauses::max_duration_ms);
}

}  // namespace
}  // namespace broker
