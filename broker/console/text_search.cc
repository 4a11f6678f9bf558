#include "broker/console/text_search.h"

#include <utility>

#include "re2/re2.h"

namespace broker::console {

base::Result<TextSearch> TextSearch::compile(const std::string& text) {
    constexpr size_t max_bytes = 500;
    if (text.size() > max_bytes) return base::invalid("the search text is longer than 500 bytes");
    re2::RE2::Options options;
    options.set_literal(true);
    options.set_case_sensitive(false);
    options.set_log_errors(false);
    auto pattern = std::make_shared<const re2::RE2>(text, options);
    if (!pattern->ok()) return base::invalid("the search text is not UTF-8");
    return TextSearch(std::move(pattern));
}

bool TextSearch::found_in(std::string_view bytes) const {
    return re2::RE2::PartialMatch(re2::StringPiece(bytes.data(), bytes.size()), *pattern_);
}

}  // namespace broker::console
