#include "common/security/identity/name_rewriting.h"

#include <clocale>
#include <cstdlib>
#include <cwctype>

#include "absl/strings/ascii.h"

namespace identity {

base::Result<base::Regex> compile_rule_pattern(std::string_view pattern) {
    auto compiled = base::Regex::compile(pattern, {.captures = true});
    if (compiled.ok()) return compiled;
    return base::invalid(base::message(compiled.status()) +
                         " (regular expressions are RE2's, without lookahead and backreferences)");
}

std::string expand_groups(std::string_view replacement,
                          const std::vector<std::string_view>& groups) {
    const auto digit = [&](size_t i) {
        return i < replacement.size() && replacement[i] >= '0' && replacement[i] <= '9';
    };
    std::string out;
    for (size_t i = 0; i < replacement.size(); ++i) {
        if (replacement[i] == '\\' && i + 1 < replacement.size()) {
            out += replacement[++i];
        } else if (replacement[i] == '$' && digit(i + 1) &&
                   static_cast<size_t>(replacement[i + 1] - '0') < groups.size()) {
            // Consume digits while they name a group: with one group, $12 is $1 followed by 2.
            auto group = static_cast<size_t>(replacement[++i] - '0');
            while (digit(i + 1) &&
                   group * 10 + static_cast<size_t>(replacement[i + 1] - '0') < groups.size())
                group = group * 10 + static_cast<size_t>(replacement[++i] - '0');
            out += groups[group];
        } else {
            out += replacement[i];
        }
    }
    return out;
}

LetterCase take_letter_case(std::string_view& rest) {
    if (!rest.starts_with('L') && !rest.starts_with('U')) return LetterCase::kept;
    const LetterCase letter_case = rest.front() == 'L' ? LetterCase::lower : LetterCase::upper;
    rest.remove_prefix(1);
    return letter_case;
}

std::string in_case(const std::string& text, LetterCase letter_case) {
    if (letter_case == LetterCase::kept) return text;
    const bool upper = letter_case == LetterCase::upper;
    std::string out = upper ? absl::AsciiStrToUpper(text) : absl::AsciiStrToLower(text);
    static const locale_t utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
    if (utf8 == nullptr) return out;
    const locale_t before = uselocale(utf8);
    std::wstring wide(text.size(), L'\0');
    const size_t count = std::mbstowcs(wide.data(), text.c_str(), wide.size());
    if (count != static_cast<size_t>(-1)) {
        for (wchar_t& c : wide)
            c = static_cast<wchar_t>(upper ? std::towupper(static_cast<wint_t>(c))
                                           : std::towlower(static_cast<wint_t>(c)));
        out.resize(4 * count);
        out.resize(std::wcstombs(out.data(), wide.c_str(), out.size()));
    }
    uselocale(before);
    return out;
}

}  // namespace identity
