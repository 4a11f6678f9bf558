#pragma once
#include <string>
#include <vector>

#include "common/base/status.h"

namespace cli::apply {

/// Collects errors, so that one run reports them all.
struct Problems {
    std::vector<std::string> lines;

    /// `source` may be empty.
    void add(const std::string& source, const std::string& text);
    /// Adds the message of a failure. Returns whether `status` is OK.
    bool check(const std::string& source, const base::Status& status);
    /// kInvalidArgument with the first problems, if there are any.
    base::Status status() const;
};

}  // namespace cli::apply
