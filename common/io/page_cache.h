#pragma once
#include <cstdint>

/// File::is_cached() and File::cache() for a descriptor.
namespace io {

bool is_in_page_cache(int descriptor, uint64_t position, uint64_t size);
void read_into_page_cache(int descriptor, uint64_t position, uint64_t size, uint64_t ahead);

}  // namespace io
