#include "cli/lab/load/line_process.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <string_view>
#include <utility>

namespace lab::load {

LineProcess::LineProcess(std::vector<std::string> arguments, const std::string& log_path) {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
        error_ = base::internal(std::string("can't create a socket: ") + std::strerror(errno));
        return;
    }
    io::Descriptor ours(ends[0]);
    const io::Descriptor theirs(ends[1]);
    auto child = cli::local::launch({.arguments = std::move(arguments),
                                     .log_path = log_path,
                                     .dies_with_parent = true,
                                     .input = theirs.get()});
    error_ = child.status();
    if (!child.ok()) return;
    child_ = *std::move(child);
    socket_.emplace(std::move(ours));
}

LineProcess::~LineProcess() {
    // If it has exited already, reap_children() may have collected it, and its pid may be reused.
    if (child_ && cli::local::send_signal(*child_, SIGKILL).ok())
        ::waitpid(child_->pid, nullptr, 0);
}

void LineProcess::write(std::string line) {
    line += '\n';
    for (std::string_view rest = line; socket_ && !rest.empty();) {
        const ssize_t sent = ::send(socket_->get(), rest.data(), rest.size(), MSG_NOSIGNAL);
        if (sent >= 0) rest.remove_prefix(static_cast<size_t>(sent));
        else if (errno != EINTR) return;  // read() notices the end, after the child's last lines
    }
}

std::optional<std::string> LineProcess::read(std::chrono::milliseconds timeout) {
    while (received_.find('\n') == std::string::npos) {
        if (!socket_) return std::nullopt;
        pollfd readable{.fd = socket_->get(), .events = POLLIN, .revents = 0};
        if (::poll(&readable, 1, static_cast<int>(timeout.count())) <= 0) return std::nullopt;
        std::array<char, 16384> buffer{};
        const ssize_t size = ::recv(socket_->get(), buffer.data(), buffer.size(), 0);
        if (size > 0) received_.append(buffer.data(), static_cast<size_t>(size));
        else if (size == 0 || errno != EINTR) socket_.reset();
    }
    const size_t end = received_.find('\n');
    std::string line = received_.substr(0, end);
    received_.erase(0, end + 1);
    return line;
}

}  // namespace lab::load
