#pragma once
#include <cerrno>

namespace io {

/// Repeats a system call while a signal interrupts it. Returns its result, and leaves errno set.
template <class Call>
auto uninterrupted(Call call) {
    for (;;) {
        auto result = call();
        if (result != -1 || errno != EINTR) return result;
    }
}

}  // namespace io
