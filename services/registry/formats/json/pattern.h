#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/regex.h"

namespace registry::json_schema {

/// A regular expression of a schema. RE2 runs it in linear time, and so lacks lookaround and
/// backreferences. A schema with those can be registered, but such a pattern is not usable().
struct Pattern {
    /// A match can't be interrupted. This many steps take a few seconds at worst.
    static constexpr uint64_t kMaxStepsToMatch = 1'000'000;

    std::string_view text;
    std::optional<base::Regex> compiled;
    /// Why it is not usable().
    std::string problem;
    /// No dialect accepts it.
    bool malformed = false;

    bool usable() const { return compiled.has_value(); }
    /// For the user, if it is not usable().
    std::string explanation() const;
    /// These two need a usable() pattern, which may match anywhere in `subject`.
    bool matches(std::string_view subject) const { return compiled->found_in(subject); }
    /// The worst case, which few patterns reach.
    uint64_t steps_to_match(std::string_view subject) const {
        return 1 + compiled->max_work(subject) / 256;
    }
};

/// The patterns of one schema, which share limits on their text, their memory and the time to
/// compile them.
class Patterns {
  public:
    /// `text` must outlive this.
    const Pattern& add(std::string_view text);
    /// The explanation() of each that is not usable().
    std::vector<std::string> explanations() const;
    size_t max_memory_bytes() const;

  private:
    void compile(Pattern& pattern);

    std::map<std::string_view, Pattern> patterns_;
    size_t remaining_text_bytes_ = 64 << 10;
    base::RegexBudget budget_{.compile_us = 250'000, .memory_bytes = 16 << 20};
};

}  // namespace registry::json_schema
