#pragma once
#include <memory>
#include <string>
#include <string_view>

#include "base/status.h"

namespace re2 {
class RE2;
}

namespace broker::console {

/// A case-insensitive, Unicode-aware substring search in linear time. The searched bytes need not
/// be UTF-8. Thread-safe and cheap to copy.
class TextSearch {
  public:
    static base::Result<TextSearch> compile(const std::string& text);

    bool found_in(std::string_view bytes) const;

  private:
    explicit TextSearch(std::shared_ptr<const re2::RE2> pattern) : pattern_(std::move(pattern)) {}

    std::shared_ptr<const re2::RE2> pattern_;
};

}  // namespace broker::console
