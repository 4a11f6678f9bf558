#include "common/io/priority.h"

#include <sys/resource.h>

namespace io {

void lower_thread_priority() {
    constexpr int steps = 10;
    ::setpriority(PRIO_PROCESS, 0, ::getpriority(PRIO_PROCESS, 0) + steps);
}

}  // namespace io
