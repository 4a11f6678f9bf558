#include <pthread.h>

#include <cstdio>
#include <cstdlib>

/// Linked into the test programs that are declared single-threaded. The thread sanitizer skips
/// those, so they must not start a thread.
extern "C" int pthread_create(pthread_t*, const pthread_attr_t*, void* (*)(void*), void*) noexcept {
    std::fputs(
        "this test program starts a thread: give it THREADS in its CMakeLists.txt, so that "
        "the thread sanitizer runs it, too\n",
        stderr);
    std::abort();
}
