#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "services/backup/reader.h"

namespace backup {

struct Verification {
    uint64_t objects = 0;
    uint64_t bytes = 0;  // of the chunks
    /// One for each object that is missing, damaged, or has an unknown key.
    std::vector<std::string> problems;
};

/// Downloads and checks every object that a restore of the backup needs. Fails only if the store
/// does.
base::Result<Verification> verify(Objects&, const Manifest&, size_t threads, const OnBytes&);

}  // namespace backup
