#include "common/io/heap.h"

#include <malloc.h>
#include <sys/mman.h>

#include <cstdlib>
#include <new>

namespace io {

namespace {

/// Enough to reuse the buffer of a full-sized request.
constexpr int max_free_heap_bytes = 2 << 20;

}  // namespace

Pages::Pages(size_t bytes)
    : bytes_(bytes),
      data_(::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)) {
    if (data_ == MAP_FAILED) throw std::bad_alloc();
}

Pages::~Pages() { ::munmap(data_, bytes_); }

void return_free_heap() { malloc_trim(0); }

void return_free_heap_of_thread() {
    // The C library shrinks a thread's heap only when a free() leaves too much at its end. The
    // pages of this block are never touched.
    void* volatile block = std::malloc(max_free_heap_bytes);
    std::free(block);
}

void limit_free_heap() {
    mallopt(M_TRIM_THRESHOLD, max_free_heap_bytes);
    mallopt(M_TOP_PAD, 0);
    // The C library would collect millions of small free blocks, and then merge them all in one
    // call.
    mallopt(M_MXFAST, 0);
    // Otherwise this would now stay at 128 KiB, and each batch would be mapped and unmapped.
    mallopt(M_MMAP_THRESHOLD, 8 << 20);
}

}  // namespace io
