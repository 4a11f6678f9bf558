#pragma once
#include <string>

#include "base/status.h"

namespace cli::trial {

/// A new folder for what the lab needs meanwhile, below TMPDIR or /tmp. It goes with the object,
/// unless it is to be kept.
class TemporaryFolder {
  public:
    static base::Result<TemporaryFolder> make();
    /// A folder that somebody named, and that stays. kFailedPrecondition: it has a run already.
    static base::Result<TemporaryFolder> kept_at(const std::string& path);
    ~TemporaryFolder();
    TemporaryFolder(TemporaryFolder&& other) noexcept;
    TemporaryFolder& operator=(TemporaryFolder&&) = delete;

    const std::string& path() const { return path_; }
    void keep() { kept_ = true; }
    bool is_kept() const { return kept_; }

  private:
    explicit TemporaryFolder(std::string path) : path_(std::move(path)) {}
    std::string path_;  // empty: of another object now
    bool kept_ = false;
};

}  // namespace cli::trial
