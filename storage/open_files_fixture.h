#pragma once
#include "storage/open_files.h"

namespace storage {

/// For tests and simulations: the process has these limits for as long as this lives.
class ScopedOpenFiles {
  public:
    explicit ScopedOpenFiles(const OpenFiles::Limits& limits) {
        OpenFiles::of_process().set_limits(limits);
    }
    /// In a quarter of the seeds, every file is closed as soon as that is allowed.
    static OpenFiles::Limits limits_for(uint64_t seed) {
        return seed % 4 == 3 ? OpenFiles::Limits{.max_closable = 0} : OpenFiles::Limits();
    }
    ~ScopedOpenFiles() { OpenFiles::of_process().set_limits({}); }
    ScopedOpenFiles(const ScopedOpenFiles&) = delete;
    ScopedOpenFiles& operator=(const ScopedOpenFiles&) = delete;
};

}  // namespace storage
