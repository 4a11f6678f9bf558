#include "registry/formats/json/pattern.h"

#include <fmt/core.h>
#include <re2/re2.h>

#include "base/utf8.h"
#include "registry/formats/json/values.h"

namespace registry::json_schema {
namespace {

constexpr size_t kMaxPatternBytes = 4096;
/// RE2 expands a class such as \p{L} while it parses, before its own limit applies.
constexpr int64_t kUnicodeClassBytes = 16 << 10;

struct Re2Syntax {
    std::string text;
    int64_t unicode_classes = 0;
};

/// Rewrites what ECMA-262 spells differently: \u20AC, \u{20AC} and (?<name>...).
Re2Syntax to_re2_syntax(std::string_view text) {
    Re2Syntax out;
    while (!text.empty()) {
        size_t consumed = text[0] == '\\' ? 2 : 1;
        if (text.starts_with("\\u{")) {
            out.text += "\\x";
        } else if (text.starts_with("\\u")) {
            out.text += "\\x{" + std::string(text.substr(2, 4)) + "}";
            consumed = 6;
        } else if (text.starts_with("(?<") && text.find_first_of("=!") != 3) {
            out.text += "(?P";
            consumed = 2;
        } else {
            if (text.starts_with("\\p") || text.starts_with("\\P")) ++out.unicode_classes;
            out.text += text.substr(0, consumed);
        }
        text.remove_prefix(std::min(consumed, text.size()));
    }
    return out;
}

bool is_malformed(re2::RE2::ErrorCode code) {
    return code == re2::RE2::ErrorMissingParen || code == re2::RE2::ErrorUnexpectedParen ||
           code == re2::RE2::ErrorMissingBracket || code == re2::RE2::ErrorTrailingBackslash;
}

}  // namespace

std::string Pattern::explanation() const {
    return fmt::format("RE2 can't run the pattern {} ({})", quoted_name(text), problem);
}

bool Pattern::matches(std::string_view subject) const {
    return re2::RE2::PartialMatch(re2::StringPiece(subject.data(), subject.size()), *compiled);
}

uint64_t Pattern::steps_to_match(std::string_view subject) const {
    return 1 + subject.size() * static_cast<uint64_t>(compiled->ProgramSize()) / 256;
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

void Patterns::compile(Pattern& pattern) {
    pattern.problem = "it is too large, or the schema has too many patterns";
    if (pattern.text.size() > kMaxPatternBytes) return;
    const Re2Syntax syntax = to_re2_syntax(pattern.text);
    // RE2 may use all of max_mem for its cache, so small patterns get a small one.
    for (const int64_t max_mem : {int64_t{32} << 10, int64_t{2} << 20}) {
        const int64_t bytes = max_mem + syntax.unicode_classes * kUnicodeClassBytes;
        if (bytes > remaining_bytes_) return;
        remaining_bytes_ -= bytes;
        re2::RE2::Options options;
        options.set_log_errors(false);
        options.set_never_capture(true);
        options.set_max_mem(max_mem);
        auto compiled = std::make_shared<const re2::RE2>(syntax.text, options);
        if (compiled->error_code() == re2::RE2::ErrorPatternTooLarge) continue;
        pattern.problem = shortened(base::to_utf8(compiled->error()));
        pattern.malformed = is_malformed(compiled->error_code());
        if (compiled->ok()) pattern.compiled = std::move(compiled);
        return;
    }
}

}  // namespace registry::json_schema
