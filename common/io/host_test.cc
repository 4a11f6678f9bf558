#include "common/io/host.h"

#include <gtest/gtest.h>
#include <sched.h>

#include <filesystem>
#include <fstream>

namespace io {
namespace {

namespace fs = std::filesystem;

class CpuLimit : public testing::Test {
  protected:
    CpuLimit() { fs::remove_all(root_); }
    ~CpuLimit() override { fs::remove_all(root_); }

    void write(const std::string& path, const std::string& text) const {
        fs::create_directories((root_ / path).parent_path());
        std::ofstream(root_ / path) << text << "\n";
    }
    std::optional<double> limit() const { return cpu_limit(root_); }
    std::optional<uint64_t> memory() const { return memory_limit(root_); }

  private:
    const fs::path root_ = fs::path(testing::TempDir()) /
                           testing::UnitTest::GetInstance()->current_test_info()->name();
};

TEST(UsableCores, AreThoseThatTheProcessIsPinnedTo) {
    cpu_set_t all;
    ASSERT_EQ(::sched_getaffinity(0, sizeof all, &all), 0);
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET(::sched_getcpu(), &one);
    ASSERT_EQ(::sched_setaffinity(0, sizeof one, &one), 0);
    EXPECT_EQ(usable_cores(), 1u);
    ASSERT_EQ(::sched_setaffinity(0, sizeof all, &all), 0);
}

TEST_F(CpuLimit, NoneWithoutControlGroups) { EXPECT_EQ(limit(), std::nullopt); }

TEST_F(CpuLimit, OfAContainerWithVersion2) {
    write("proc/self/cgroup", "0::/");
    write("sys/fs/cgroup/cpu.max", "max 100000");
    EXPECT_EQ(limit(), std::nullopt);
    write("sys/fs/cgroup/cpu.max", "150000 100000");
    EXPECT_EQ(limit(), 1.5);
}

TEST_F(CpuLimit, IsTheMinimumOfAllAncestorGroups) {
    write("proc/self/cgroup", "0::/system.slice/moldau.service");
    write("sys/fs/cgroup/system.slice/moldau.service/cpu.max", "max 100000");
    write("sys/fs/cgroup/system.slice/cpu.max", "200000 100000");
    EXPECT_EQ(limit(), 2);
    write("sys/fs/cgroup/system.slice/moldau.service/cpu.max", "50000 100000");
    EXPECT_EQ(limit(), 0.5);
}

TEST_F(CpuLimit, OfAContainerWithVersion1) {
    write("proc/self/cgroup",
          "12:cpuset:/kubepods/pod1/c1\n4:cpu,cpuacct:/kubepods/pod1/c1\n1:name=systemd:/\n0::/");
    write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1");
    write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
    EXPECT_EQ(limit(), std::nullopt);
    write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "400000");
    EXPECT_EQ(limit(), 4);
}

using MemoryLimit = CpuLimit;

TEST_F(MemoryLimit, IsTheLowestOfVersion2) {
    write("proc/self/cgroup", "0::/pod/container");
    write("sys/fs/cgroup/pod/container/memory.max", "max");
    EXPECT_EQ(memory(), std::nullopt);
    write("sys/fs/cgroup/pod/memory.max", "536870912");
    EXPECT_EQ(memory(), 512u << 20);
}

TEST_F(MemoryLimit, OfVersion1IsNoneIfItIsHuge) {
    write("proc/self/cgroup", "5:memory:/docker/c1");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
    EXPECT_EQ(memory(), std::nullopt);
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "1073741824");
    EXPECT_EQ(memory(), 1u << 30);
}

TEST(HostPort, HasAnIpv6AddressInBrackets) {
    EXPECT_EQ(host_port("::1", 9092), "[::1]:9092");
    EXPECT_EQ(host_port("localhost", 9092), "localhost:9092");
}

TEST(UsableCores, AreAtLeastOne) { EXPECT_GE(usable_cores(), 1u); }

}  // namespace
}  // namespace io
