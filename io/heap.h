#pragma once
#include <cstddef>

namespace io {

/// Zeroed memory for a large table, apart from the heap: a page is taken when it is first used, and
/// all go back to the system at once, which the C library would keep of a few megabytes.
class Pages {
  public:
    explicit Pages(size_t bytes);
    ~Pages();
    Pages(const Pages&) = delete;
    Pages& operator=(const Pages&) = delete;

    void* data() const { return data_; }

  private:
    size_t bytes_;
    void* data_;
};

/// Gives the pages of freed memory back to the system. The C library keeps what a burst of large
/// requests has used; a broker at rest would hold its peak for ever. Takes milliseconds for
/// hundreds of megabytes and holds the allocator's locks meanwhile: for moments of rest, on the
/// pool of blocking work.
void return_free_heap();

/// Limits the free memory at the end of each thread's heap, which return_free_heap() can't reach.
/// By default that grows to twice the largest block that the process has ever freed.
void limit_free_heap();

}  // namespace io
