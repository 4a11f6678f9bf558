#pragma once

namespace client {

/// Makes glibc retain up to 64 MB of freed memory for reuse. Otherwise the memory of every received
/// message is mapped and unmapped, which costs a consumer as much as all its other work. Programs
/// that tune their allocator keep their settings.
void keep_freed_memory();

}  // namespace client
