#include "common/io/page_cache.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <linux/magic.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <string>

#include "common/io/descriptor.h"

namespace io {
namespace {

TEST(PageCache, TellsEvictedBytesFromCachedOnes) {
    constexpr uint64_t half = 4 << 20;
    const Descriptor file(::open("/var/tmp", O_TMPFILE | O_RDWR | O_CLOEXEC, 0600));
    struct statfs info {};
    if (::fstatfs(file.get(), &info) != 0 ||
        (info.f_type != EXT4_SUPER_MAGIC && info.f_type != XFS_SUPER_MAGIC))
        GTEST_SKIP() << "/var/tmp is neither ext4 nor XFS";
    const std::string bytes(2 * half, 'x');
    ASSERT_EQ(::write(file.get(), bytes.data(), bytes.size()), static_cast<ssize_t>(bytes.size()));
    EXPECT_TRUE(is_in_page_cache(file.get(), 0, 3 * half)) << "nothing is missing past the end";

    ASSERT_EQ(::fdatasync(file.get()), 0);
    ASSERT_EQ(::posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED), 0);
    read_into_page_cache(file.get(), 0, half / 2, 0);
    EXPECT_TRUE(is_in_page_cache(file.get(), 0, half / 2));
    // Without read-ahead, a probe that a quick disk serves at once does not help the next one.
    ASSERT_EQ(::posix_fadvise(file.get(), 0, 0, POSIX_FADV_RANDOM), 0);
    EXPECT_FALSE(is_in_page_cache(file.get(), 0, 2 * half));
}

}  // namespace
}  // namespace io
