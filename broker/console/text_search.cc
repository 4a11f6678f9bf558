#include "broker/console/text_search.h"

#include <utility>

namespace broker::console {

base::Result<TextSearch> TextSearch::compile(const std::string& text) {
    constexpr size_t max_bytes = 500;
    if (text.size() > max_bytes) return base::invalid("the search text is longer than 500 bytes");
    auto pattern =
        base::Regex::compile(text, {.ignore_case = true, .literal = true, .long_subjects = true});
    if (!pattern.ok()) return base::invalid("the search text is not UTF-8");
    return TextSearch(*std::move(pattern));
}

}  // namespace broker::console
