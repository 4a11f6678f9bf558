#include "common/security/identity/principal_rules.h"

#include <algorithm>
#include <clocale>
#include <cstdlib>
#include <cwctype>

#include "absl/strings/ascii.h"

namespace identity {
namespace {

constexpr size_t kMaxRulesBytes = 64u << 10;
constexpr std::string_view kBlanks = " \t\r\n";

void skip_blanks(std::string_view& text) {
    text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
}

/// Consumes `text` through the next unescaped slash, and returns the part before it.
std::optional<std::string> take_until_slash(std::string_view& text) {
    for (size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '\\') {
            ++i;
        } else if (text[i] == '/') {
            const std::string part(text.substr(0, i));
            text.remove_prefix(i + 1);
            return part;
        }
    }
    return std::nullopt;
}

/// Converts to upper or lower case. Non-ASCII letters need valid UTF-8 and the C.UTF-8 locale,
/// which may not be installed.
std::string convert_case(const std::string& text, bool upper) {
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

}  // namespace

base::Result<PrincipalRules> PrincipalRules::parse(std::string_view text) {
    if (text.size() > kMaxRulesBytes) return base::invalid("more than 64 KiB of rules");
    PrincipalRules parsed;
    for (skip_blanks(text); !text.empty(); skip_blanks(text)) {
        if (text.front() == ',') {
            text.remove_prefix(1);
            continue;
        }
        const std::string_view whole = text;
        auto rule = parse_rule(text);
        skip_blanks(text);
        if (rule.ok() && !text.empty() && text.front() != ',')
            rule = base::invalid("a comma is missing after it");
        if (!rule.ok())
            return base::invalid("rule " + std::to_string(parsed.rules_.size() + 1) + ", " +
                                 std::string(whole.substr(0, whole.size() - text.size())) + ": " +
                                 base::message(rule.status()));
        parsed.rules_.push_back(*std::move(rule));
    }
    if (parsed.rules_.empty()) parsed.rules_.emplace_back();
    return parsed;
}

base::Result<PrincipalRules::Rule> PrincipalRules::parse_rule(std::string_view& rest) {
    constexpr std::string_view kDefault = "DEFAULT";
    constexpr std::string_view kRule = "RULE:";
    Rule rule;
    if (rest.starts_with(kDefault)) {
        rest.remove_prefix(kDefault.size());
        return rule;
    }
    if (!rest.starts_with(kRule)) {
        rest = {};
        return base::invalid("neither DEFAULT nor RULE:regex/replacement/");
    }
    rest.remove_prefix(kRule.size());
    const auto regex = take_until_slash(rest);
    auto replacement = regex ? take_until_slash(rest) : std::nullopt;
    if (!replacement) {
        rest = {};
        return base::invalid("a slash is missing: RULE:regex/replacement/");
    }
    auto compiled = base::Regex::compile(*regex, {.captures = true});
    if (!compiled.ok())
        return base::invalid(
            base::message(compiled.status()) +
            " (regular expressions are RE2's, without lookahead and backreferences)");
    rule.regex = *std::move(compiled);
    rule.replacement = *std::move(replacement);
    if (rest.starts_with('L') || rest.starts_with('U')) {
        rule.letter_case = rest.front() == 'L' ? LetterCase::lower : LetterCase::upper;
        rest.remove_prefix(1);
    }
    return rule;
}

std::string PrincipalRules::replaced(const Rule& rule,
                                     const std::vector<std::string_view>& groups) {
    const std::string& from = rule.replacement;
    const auto digit = [&](size_t i) {
        return i < from.size() && from[i] >= '0' && from[i] <= '9';
    };
    std::string out;
    for (size_t i = 0; i < from.size(); ++i) {
        if (from[i] == '\\' && i + 1 < from.size()) {
            out += from[++i];
        } else if (from[i] == '$' && digit(i + 1) &&
                   static_cast<size_t>(from[i + 1] - '0') < groups.size()) {
            // Consume digits while they name a group: with one group, $12 is $1 followed by 2.
            auto group = static_cast<size_t>(from[++i] - '0');
            while (digit(i + 1) &&
                   group * 10 + static_cast<size_t>(from[i + 1] - '0') < groups.size())
                group = group * 10 + static_cast<size_t>(from[++i] - '0');
            out += groups[group];
        } else {
            out += from[i];
        }
    }
    return out;
}

std::optional<std::string> PrincipalRules::apply(const std::string& subject) const {
    for (const Rule& rule : rules_) {
        if (!rule.regex) return subject;
        const auto groups = rule.regex->groups(subject);
        if (!groups) continue;
        std::string name = replaced(rule, *groups);
        if (rule.letter_case == LetterCase::kept) return name;
        return convert_case(name, rule.letter_case == LetterCase::upper);
    }
    return std::nullopt;
}

}  // namespace identity
