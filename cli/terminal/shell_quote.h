#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"

namespace cli {

/// Quotes a word of a printed command, if a shell would split or expand it.
inline std::string shell_quoted(const std::string& word) {
    constexpr std::string_view plain =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:,=@%+";
    if (!word.empty() && word.find_first_not_of(plain) == std::string::npos) return word;
    return "'" + absl::StrReplaceAll(word, {{"'", "'\\''"}}) + "'";
}

inline std::string shell_command(const std::vector<std::string>& words) {
    return absl::StrJoin(words, " ", [](std::string* out, const std::string& word) {
        out->append(shell_quoted(word));
    });
}

}  // namespace cli
