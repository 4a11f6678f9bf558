#pragma once
#include <string>
#include <string_view>

#include "absl/strings/str_replace.h"

namespace cli {

/// Quotes a word of a printed command, if a shell would split or expand it.
inline std::string shell_quoted(const std::string& word) {
    constexpr std::string_view plain =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:,=@%+";
    if (!word.empty() && word.find_first_not_of(plain) == std::string::npos) return word;
    return "'" + absl::StrReplaceAll(word, {{"'", "'\\''"}}) + "'";
}

}  // namespace cli
