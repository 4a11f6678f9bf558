#include "cli/terminal/exhaustion.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <new>

namespace cli {
namespace {

std::terminate_handler default_terminate = nullptr;

/// Allocates nothing.
[[noreturn]] void exit_exhausted(const char* message) {
    std::fputs(message, stderr);
    std::_Exit(EXIT_FAILURE);
}

[[noreturn]] void exit_without_memory() {
    exit_exhausted(
        "error: out of memory\n"
        "  Raise the limits on address space and data (ulimit -v and -d, LimitAS= and LimitDATA= "
        "of systemd), or free memory on this machine.\n");
}

[[noreturn]] void exit_without_threads() {
    exit_exhausted(
        "error: can't start a thread\n"
        "  Raise the limit on threads (ulimit -u, TasksMax= of systemd, --pids-limit of "
        "containers) or on address space, of which each thread reserves its stack (ulimit -v, "
        "LimitAS= of systemd).\n");
}

/// Compares the text, as the standard library's and Boost's system errors are unrelated types.
bool is_system_error(const std::exception& error, int code) {
    return std::strstr(error.what(), std::strerror(code)) != nullptr;
}

void on_terminate() {
    try {
        if (const auto uncaught = std::current_exception()) std::rethrow_exception(uncaught);
    } catch (const std::bad_alloc&) {
        exit_without_memory();
    } catch (const std::exception& error) {
        if (is_system_error(error, ENOMEM)) exit_without_memory();
        if (is_system_error(error, EAGAIN)) exit_without_threads();
    } catch (...) {
        default_terminate();
    }
    default_terminate();
}

}  // namespace

void exit_when_exhausted() { default_terminate = std::set_terminate(on_terminate); }

}  // namespace cli
