// Code that the preloaded libraries share.
#pragma once
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <atomic>
#include <cstdint>
#include <cstdlib>

namespace lab::shim {

/// The function that a shim's function of this name hides.
template <class F>
F next(const char* name) {
    return reinterpret_cast<F>(dlsym(RTLD_NEXT, name));
}

/// The contents of a ShimTime's file, in nanoseconds.
struct SharedTime {
    std::atomic<int64_t> requested;  // the lab may change it at any time
    std::atomic<int64_t> applied;    // the value that the shim used last
};

/// Maps the file that the environment variable names. Null if there is none.
inline SharedTime* map_shared_time(const char* variable) {
    const char* const path = std::getenv(variable);
    const int file = path == nullptr ? -1 : open(path, O_RDWR | O_CLOEXEC);
    if (file < 0) return nullptr;
    void* const at = mmap(nullptr, sizeof(SharedTime), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    close(file);
    return at == MAP_FAILED ? nullptr : static_cast<SharedTime*>(at);
}

}  // namespace lab::shim
