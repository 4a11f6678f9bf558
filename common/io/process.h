#pragma once
#include <cstdint>

namespace io {

/// What this process has used, as the system says; 0 where it doesn't.
struct ProcessUse {
    uint64_t descriptors = 0;  // open
    uint64_t resident_bytes = 0;
    double cpu_seconds = 0;
    double started = 0;  // seconds since 1970-01-01 UTC
};
ProcessUse process_use();

/// The resident memory that no file backs. Much cheaper than process_use().
uint64_t anonymous_bytes();

/// Whether the process nears its memory limit, as the node has last measured. What only new clients
/// make grow, and nothing else bounds, must then wait.
bool is_short_of_memory();
void set_short_of_memory(bool);

/// What this process has read so far, of files above all; 0 where the system doesn't say.
uint64_t bytes_read();

/// What the calling thread has used.
double thread_cpu_seconds();

}  // namespace io
