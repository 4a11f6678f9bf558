#pragma once
#include <unistd.h>

#include <utility>

namespace io {

/// An open file descriptor, closed when destroyed; -1: none.
class Descriptor {
  public:
    explicit Descriptor(int fd) : fd_(fd) {}
    Descriptor(Descriptor&& from) noexcept : fd_(std::exchange(from.fd_, -1)) {}
    Descriptor& operator=(Descriptor&&) = delete;
    ~Descriptor() {
        if (fd_ >= 0) ::close(fd_);
    }
    int get() const { return fd_; }
    /// Gives up ownership.
    int release() { return std::exchange(fd_, -1); }
    bool is_open() const { return fd_ >= 0; }

  private:
    int fd_;
};

}  // namespace io
