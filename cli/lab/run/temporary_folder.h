#pragma once
#include <string>

#include "common/base/status.h"

namespace lab {

/// A working folder under TMPDIR or /tmp. The destructor removes it, unless keep() was called.
class TemporaryFolder {
  public:
    static base::Result<TemporaryFolder> make();
    /// Uses a folder that the user named, and keeps it. kFailedPrecondition: it already holds a
    /// run.
    static base::Result<TemporaryFolder> kept_at(const std::string& path);
    ~TemporaryFolder();
    TemporaryFolder(TemporaryFolder&& other) noexcept;
    TemporaryFolder& operator=(TemporaryFolder&&) = delete;

    const std::string& path() const { return path_; }
    void keep() { kept_ = true; }
    bool is_kept() const { return kept_; }

  private:
    explicit TemporaryFolder(std::string path) : path_(std::move(path)) {}
    std::string path_;  // empty after a move
    bool kept_ = false;
};

}  // namespace lab
