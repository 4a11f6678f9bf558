#pragma once
#include <string>
#include <string_view>
#include <utility>

#include "common/base/regex.h"
#include "common/base/status.h"

namespace broker::console {

/// A case-insensitive, Unicode-aware substring search in linear time. The searched bytes need not
/// be UTF-8. Thread-safe and cheap to copy.
class TextSearch {
  public:
    static base::Result<TextSearch> compile(const std::string& text);

    bool found_in(std::string_view bytes) const { return pattern_.found_in(bytes); }
    const base::Regex& pattern() const { return pattern_; }

  private:
    explicit TextSearch(base::Regex pattern) : pattern_(std::move(pattern)) {}

    base::Regex pattern_;
};

}  // namespace broker::console
