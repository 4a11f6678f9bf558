#include "common/io/freeze_detector.h"

#include <gtest/gtest.h>

#include "common/base/file.h"

namespace io {
namespace {

constexpr ProcessStatus kStopped{.stopped = true, .context_switches = 7};

TEST(ProcessStatusTest, ReadsTheFields) {
    const auto status = ProcessStatus::parse(
        "Name:\tmoldau\nState:\tt (tracing stop)\nFDSize:\t256\nCoreDumping:\t1\n"
        "voluntary_ctxt_switches:\t12\nnonvoluntary_ctxt_switches:\t99\n");
    EXPECT_TRUE(status.stopped);
    EXPECT_TRUE(status.dumping_core);
    EXPECT_EQ(status.context_switches, 12);
    EXPECT_EQ(status.descriptor_slots, 256);
}

TEST(ProcessStatusTest, WaitingForADiskIsNotStopped) {
    EXPECT_FALSE(ProcessStatus::parse("Name:\tState:\tT\nState:\tD (disk sleep)\n").stopped);
    EXPECT_TRUE(ProcessStatus::parse("Name:\tmoldau\nState:\tT (stopped)\n").stopped);
    EXPECT_FALSE(ProcessStatus::parse("").stopped);
}

TEST(ProcessStatusTest, ReadsThisKernelsFormat) {
    const auto status = ProcessStatus::parse(base::read_file("/proc/self/status").value());
    EXPECT_FALSE(status.stopped);
    EXPECT_FALSE(status.dumping_core);
    EXPECT_GT(status.descriptor_slots, 2);
}

TEST(FreezeDetectorTest, CountsFromTheFirstStoppedSample) {
    FreezeDetector detector;
    EXPECT_EQ(detector.frozen_since({}, 100), std::nullopt);
    EXPECT_EQ(detector.frozen_since(kStopped, 200), 200);
    EXPECT_EQ(detector.frozen_since(kStopped, 300), 200);
    EXPECT_EQ(detector.frozen_since({.context_switches = 7}, 400), std::nullopt);
    EXPECT_EQ(detector.frozen_since(kStopped, 500), 500);
}

TEST(FreezeDetectorTest, ShortPausesDoNotAddUpThoughNoSampleFallsBetweenThem) {
    FreezeDetector detector;
    EXPECT_EQ(detector.frozen_since(kStopped, 100), 100);
    EXPECT_EQ(detector.frozen_since({.stopped = true, .context_switches = 8}, 200), 200);
}

TEST(FreezeDetectorTest, EachFreezeIsHandledOnce) {
    FreezeDetector detector;
    EXPECT_EQ(detector.frozen_since(kStopped, 100), 100);
    detector.set_handled();
    EXPECT_EQ(detector.frozen_since(kStopped, 200), std::nullopt);
    EXPECT_EQ(detector.frozen_since({.stopped = true, .context_switches = 8}, 300), 300);
}

}  // namespace
}  // namespace io
