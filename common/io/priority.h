#pragma once

namespace io {

/// Gives the calling thread, and the threads that it starts later, a tenth of the weight of others,
/// on the processor and at the disk. With less it could be starved while it holds what they wait
/// for in the kernel, such as a part of the file system's journal. Errors are ignored.
void lower_thread_priority();

}  // namespace io
