#include "common/io/process.h"

#include <gtest/gtest.h>

#include <fstream>

#include "common/io/shard.h"

namespace io {
namespace {

TEST(Process, TellsWhatItUses) {
    const auto before = process_use();
    EXPECT_GT(before.descriptors, 2u);
    EXPECT_GT(before.resident_bytes, 1u << 20);
    const double now = static_cast<double>(wall_clock()) / 1000;
    EXPECT_LE(before.started, now + 1);
    EXPECT_GT(before.started, now - 3600) << "this test has not run for an hour";
    EXPECT_EQ(process_use().started, before.started);
    {
        const std::ifstream one("/dev/null"), two("/dev/null");
        EXPECT_EQ(process_use().descriptors, before.descriptors + 2);
    }
    EXPECT_EQ(process_use().descriptors, before.descriptors);
}

TEST(Process, CountsWhatItReads) {
    const auto before = bytes_read();
    std::string all(100'000, ' ');
    std::ifstream("/dev/zero").read(all.data(), static_cast<std::streamsize>(all.size()));
    EXPECT_GE(bytes_read(), before + all.size());
}

TEST(Process, CountsTheTimeOfAThread) {
    const double before = thread_cpu_seconds();
    while (thread_cpu_seconds() < before + 0.001) continue;
    const double of_thread = thread_cpu_seconds();
    EXPECT_GE(process_use().cpu_seconds, of_thread);
}

}  // namespace
}  // namespace io
