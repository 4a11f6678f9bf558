#include "common/io/descriptors.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <unistd.h>

#include "common/io/child_fixture.h"
#include "common/io/posix_disk.h"

namespace io {
namespace {

void set_limit(rlim_t soft, rlim_t hard) {
    const rlimit limit{soft, hard};
    if (::setrlimit(RLIMIT_NOFILE, &limit) != 0) ::_exit(99);
}

/// Takes descriptors until the next has that number.
void take_up_to(int number) {
    int last = 0;
    while (last < number - 1) {
        last = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
        if (last < 0) ::_exit(98);
    }
}

TEST(Descriptors, TheLimitIsRaisedAsFarAsItMayBe) {
    EXPECT_EQ(in_child([] {
                  set_limit(64, 128);
                  return raise_descriptor_limit() == 128 && descriptor_limit() == 128 ? 0 : 1;
              }),
              0);
}

TEST(Descriptors, FilesAndConnectionsLeaveSomeToOthers) {
    EXPECT_EQ(in_child([] {
                  set_limit(160, 160);
                  if (!leaves_enough_for_a_file(139) || leaves_enough_for_a_file(140)) return 1;
                  return leaves_enough_for_a_connection(149) && !leaves_enough_for_a_connection(150)
                             ? 0
                             : 2;
              }),
              0);
}

TEST(Descriptors, HalfOfThemAreNotForConnections) {
    EXPECT_EQ(connections_within(10'000, 1024), 512u);
    EXPECT_EQ(connections_within(100, 1024), 100u);
    EXPECT_EQ(connections_within(10'000, RLIM_INFINITY), 10'000u);
}

TEST(Descriptors, AFileIsRefusedWhileADirectoryCanStillBeSynced) {
    const std::string root = testing::TempDir() + "descriptors." + std::to_string(::getpid());
    const auto disk = posix_disk();
    ASSERT_TRUE(disk->make_directories(root).ok());
    EXPECT_EQ(in_child([&] {
                  set_limit(160, 160);
                  if (!disk->open(root + "/there", Open::create).ok()) return 1;
                  take_up_to(140);
                  for (const auto how :
                       {Open::create_new, Open::create, Open::existing, Open::read_only}) {
                      const auto path = root + (how == Open::create_new ? "/new" : "/there");
                      const auto refused = disk->open(path, how).status();
                      if (!absl::IsResourceExhausted(refused)) return 2;
                  }
                  // Nothing is left behind that the next try would find.
                  if (disk->exists(root + "/new")) return 3;
                  if (!disk->sync_directory(root).ok()) return 4;
                  take_up_to(160);
                  return absl::IsResourceExhausted(disk->sync_directory(root)) ? 0 : 5;
              }),
              0);
    EXPECT_TRUE(disk->remove_all(root).ok());
}

}  // namespace
}  // namespace io
