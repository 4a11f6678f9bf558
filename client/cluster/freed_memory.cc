#include "client/cluster/freed_memory.h"

#include <cstdlib>

namespace client {

void keep_freed_memory() {
    // glibc raises its thresholds to the largest freed block of up to 32 MiB. This block's pages
    // are never touched.
    constexpr size_t max_block_bytes = (32 << 20) - (64 << 10);
    static const bool done = [] {
        void* volatile block = std::malloc(max_block_bytes);
        std::free(block);
        return true;
    }();
    static_cast<void>(done);
}

}  // namespace client
