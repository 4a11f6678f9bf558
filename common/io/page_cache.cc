#include "common/io/page_cache.h"

#include <fcntl.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>

#include "common/io/uninterrupted.h"

namespace io {

namespace {

/// The kernel's default read-ahead: pages come and go in runs of about this size. It is also as
/// much as one POSIX_FADV_WILLNEED is sure to read.
constexpr uint64_t kSampleBytes = 128 << 10;
constexpr uint64_t kSampledPageBytes = 4096;

/// The last page often holds the next batch's header, for which it was read alone. So the page
/// before it is sampled too.
uint64_t next_sample(uint64_t at, uint64_t last) {
    if (last - at <= kSampledPageBytes) return last;
    return std::min(at + kSampleBytes, last - kSampledPageBytes);
}

/// Reads a byte every kSampleBytes, and of the last two pages. Returns 0, or the first errno.
int read_samples(int descriptor, uint64_t position, uint64_t size, int flags) {
    if (size == 0) return 0;
    const uint64_t last = position + size - 1;
    for (uint64_t at = position;; at = next_sample(at, last)) {
        char byte = 0;
        const iovec to{&byte, 1};
        const ssize_t count = uninterrupted(
            [&] { return ::preadv2(descriptor, &to, 1, static_cast<off_t>(at), flags); });
        if (count < 0) return errno;
        if (count == 0 || at / kSampledPageBytes == last / kSampledPageBytes) return 0;
    }
}

void start_reading(int descriptor, uint64_t position, uint64_t size) {
    for (uint64_t done = 0; done < size; done += kSampleBytes)
        ::posix_fadvise(descriptor, static_cast<off_t>(position + done),
                        static_cast<off_t>(std::min(kSampleBytes, size - done)),
                        POSIX_FADV_WILLNEED);
}

}  // namespace

/// File systems without RWF_NOWAIT, such as overlayfs and FUSE, fail with another error.
bool is_in_page_cache(int descriptor, uint64_t position, uint64_t size) {
    return read_samples(descriptor, position, size, RWF_NOWAIT) != EAGAIN;
}

void read_into_page_cache(int descriptor, uint64_t position, uint64_t size, uint64_t ahead) {
    start_reading(descriptor, position, size);
    read_samples(descriptor, position, size, 0);
    start_reading(descriptor, position + size, ahead);
}

}  // namespace io
