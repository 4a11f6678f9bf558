#include "services/registry/formats/json/pattern.h"

#include <fmt/core.h>

#include <algorithm>

#include "common/base/utf8.h"
#include "services/registry/formats/json/unicode_classes.h"
#include "services/registry/formats/json/values.h"

namespace registry::json_schema {
namespace {

constexpr size_t kMaxPatternBytes = 4096;

/// In ECMA-262, `[^]` matches any character and `[]` none. In Java and RE2 that "]" is a member of
/// the class, as in `[^]]` and `[][]`. It is read so if the rest would otherwise make no sense.
bool closes_class_later(std::string_view rest) {
    for (size_t i = 0; i < rest.size(); i += rest[i] == '\\' ? 2 : 1) {
        if (rest[i] == ']') return true;
        if (rest[i] == '[') return rest.substr(i).starts_with("[]");
    }
    return false;
}

/// Appends the start of a class, or all of an empty one. Returns the bytes of `text` that it used.
size_t rewrite_class_start(std::string_view text, std::string& out, bool& in_class) {
    const size_t opening = text.starts_with("[^") ? 2 : 1;
    const size_t used = text.substr(opening).starts_with(']') ? opening + 1 : opening;
    in_class = used == opening || closes_class_later(text.substr(used));
    if (in_class) out += text.substr(0, used);
    else out += opening == 2 ? "[\\s\\S]" : "[^\\s\\S]";
    return used;
}

/// Rewrites what ECMA-262 spells differently: \u20AC, \u{20AC}, \s, \p{Letter}, [^] and [].
std::string to_re2_syntax(std::string_view text) {
    std::string out;
    bool in_class = false;
    while (!text.empty()) {
        size_t consumed = text[0] == '\\' ? 2 : 1;
        if (text.starts_with("\\u{")) {
            out += "\\x";
        } else if (text.starts_with("\\u")) {
            out += "\\x{" + std::string(text.substr(2, 4)) + "}";
            consumed = 6;
        } else if (text.starts_with("\\s") || text.starts_with("\\S")) {
            out += whitespace_class(text[1] == 'S', in_class);
        } else if (text.starts_with("\\p{") || text.starts_with("\\P{")) {
            consumed = std::min(text.find('}'), text.size());
            out.append(text.substr(0, 3)).append(property_name(text.substr(3, consumed - 3)));
        } else if (!in_class && text[0] == '[') {
            consumed = rewrite_class_start(text, out, in_class);
        } else {
            if (text[0] == ']') in_class = false;
            out += text.substr(0, consumed);
        }
        text.remove_prefix(std::min(consumed, text.size()));
    }
    return out;
}

}  // namespace

std::string Pattern::explanation() const {
    return fmt::format("RE2 can't run the pattern {} ({})", quoted_name(text), problem);
}

const Pattern& Patterns::add(std::string_view text) {
    const auto [entry, added] = patterns_.try_emplace(text, Pattern{.text = text});
    if (added) compile(entry->second);
    return entry->second;
}

std::vector<std::string> Patterns::explanations() const {
    std::vector<std::string> texts;
    for (const auto& [text, pattern] : patterns_)
        if (!pattern.usable()) texts.push_back(pattern.explanation());
    return texts;
}

size_t Patterns::max_memory_bytes() const {
    size_t bytes = 0;
    for (const auto& [text, pattern] : patterns_)
        if (pattern.usable()) bytes += pattern.compiled->max_memory_bytes();
    return bytes;
}

void Patterns::compile(Pattern& pattern) {
    pattern.problem = "it is too large, or the schema has too many patterns";
    if (pattern.text.size() > std::min(kMaxPatternBytes, remaining_text_bytes_)) return;
    remaining_text_bytes_ -= pattern.text.size();
    auto compiled = base::Regex::compile(to_re2_syntax(pattern.text), {}, budget_);
    if (absl::IsResourceExhausted(compiled.status())) return;
    pattern.problem = shortened(base::to_utf8(base::message(compiled.status())));
    pattern.malformed = absl::IsInvalidArgument(compiled.status());
    if (compiled.ok()) pattern.compiled = *std::move(compiled);
}

}  // namespace registry::json_schema
