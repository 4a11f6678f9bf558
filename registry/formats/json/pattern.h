#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace re2 {
class RE2;
}

namespace registry::json_schema {

/// A regular expression of a schema. RE2 runs it in linear time, and so lacks lookaround and
/// backreferences. A schema with those can be registered, but such a pattern is not usable().
struct Pattern {
    std::string_view text;
    std::shared_ptr<const re2::RE2> compiled;
    /// Why it is not usable().
    std::string problem;
    /// No dialect accepts it.
    bool malformed = false;

    bool usable() const { return compiled != nullptr; }
    /// For the user, if it is not usable().
    std::string explanation() const;
    /// These two need a usable() pattern, which may match anywhere in `subject`.
    bool matches(std::string_view subject) const;
    uint64_t steps_to_match(std::string_view subject) const;
};

/// The patterns of one schema, which share a limit on memory.
class Patterns {
  public:
    /// `text` must outlive this.
    const Pattern& add(std::string_view text);
    /// The explanation() of each that is not usable().
    std::vector<std::string> explanations() const;

  private:
    void compile(Pattern& pattern);

    std::map<std::string_view, Pattern> patterns_;
    int64_t remaining_bytes_ = int64_t{16} << 20;
};

}  // namespace registry::json_schema
