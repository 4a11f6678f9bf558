#include "common/io/heap.h"

#include <malloc.h>
#include <sys/mman.h>

#include <new>

namespace io {

Pages::Pages(size_t bytes)
    : bytes_(bytes),
      data_(::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)) {
    if (data_ == MAP_FAILED) throw std::bad_alloc();
}

Pages::~Pages() { ::munmap(data_, bytes_); }

void return_free_heap() { malloc_trim(0); }

void limit_free_heap() {
    // Enough to reuse the buffer of a full-sized request.
    mallopt(M_TRIM_THRESHOLD, 2 << 20);
    // Otherwise this would now stay at 128 KiB, and each batch would be mapped and unmapped.
    mallopt(M_MMAP_THRESHOLD, 8 << 20);
}

}  // namespace io
