#include "common/security/identity/kerberos_rules.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "common/base/regex_syntax.h"

namespace identity {
namespace {

/// Java reads these as an intersection or a union of classes, and RE2 as more characters.
bool combines_classes(const base::regex_syntax::Token& token) {
    if (!token.text.starts_with('[')) return false;
    for (std::string_view rest = token.text.substr(1); !rest.empty();) {
        if (rest.starts_with("&&") || (rest.starts_with('[') && !rest.starts_with("[:")))
            return true;
        rest.remove_prefix(rest.starts_with('\\') && rest.size() > 1 ? 2 : 1);
    }
    return false;
}

/// Fails if the pattern has another meaning in Java. Rules for certificates are not checked this
/// way, because nodes that already have such a rule must still start.
base::Result<base::Regex> compile_as_java(std::string_view pattern) {
    if (std::ranges::any_of(base::regex_syntax::tokenize(pattern, {}).list, combines_classes))
        return base::invalid(
            "a class with && or [ would match other names than in Java, as regular expressions "
            "are RE2's; list its characters");
    return compile_rule_pattern(pattern);
}

bool take_prefix(std::string_view& text, std::string_view prefix) {
    if (!text.starts_with(prefix)) return false;
    text.remove_prefix(prefix.size());
    return true;
}

/// Consumes `text` through the next `end`, which can't be escaped, and returns the part before it.
base::Result<std::string> take_through(std::string_view& text, char end) {
    const size_t at = text.find(end);
    if (at == std::string_view::npos) return base::invalid(std::string("a ") + end + " is missing");
    std::string part(text.substr(0, at));
    text.remove_prefix(at + 1);
    return part;
}

/// Whether every $ is escaped or names one of `count` groups. Otherwise it would stay as text, and
/// different principals would get the same name.
bool refers_to_groups_only(std::string_view replacement, size_t count) {
    for (size_t i = 0; i < replacement.size(); ++i) {
        if (replacement[i] == '\\') {
            ++i;
        } else if (replacement[i] == '$') {
            const char digit = i + 1 < replacement.size() ? replacement[i + 1] : ' ';
            if (digit < '0' || digit > '9' || std::cmp_greater_equal(digit - '0', count))
                return false;
        }
    }
    return true;
}

/// The realm, and then the one or two components. Nothing if the principal has another form.
std::vector<std::string_view> parts_of_principal(std::string_view principal) {
    const size_t at = principal.find('@');
    if (at == std::string_view::npos || principal.contains('\\')) return {};
    const std::string_view name = principal.substr(0, at), realm = principal.substr(at + 1);
    if (realm.empty() || realm.find_first_of("/@") != std::string_view::npos ||
        std::ranges::count(name, '/') > 1)
        return {};
    const size_t slash = name.find('/');
    if (slash == std::string_view::npos) return {realm, name};
    return {realm, name.substr(0, slash), name.substr(slash + 1)};
}

/// The position of the UTF-8 character that follows the one at `at`.
size_t next_character(std::string_view text, size_t at) {
    ++at;
    while (at < text.size() && (text[at] & 0xC0) == 0x80) ++at;
    return at;
}

}  // namespace

base::Result<KerberosRules> KerberosRules::parse(const std::vector<std::string>& rules) {
    KerberosRules parsed;
    for (const std::string& text : rules) {
        auto rule = parse_rule(text);
        if (!rule.ok())
            return base::invalid(absl::StrCat("rule ", parsed.rules_.size() + 1, ", ", text, ": ",
                                              base::message(rule.status())));
        parsed.rules_.push_back(*std::move(rule));
    }
    return parsed;
}

base::Result<KerberosRules::Rule> KerberosRules::parse_rule(std::string_view text) {
    if (text == "DEFAULT") return Rule{.format = "$1"};
    if (!take_prefix(text, "RULE:["))
        return base::invalid("neither DEFAULT nor RULE:[n:format](pattern)s/from/to/");
    Rule rule;
    if (take_prefix(text, "1:")) rule.components = 1;
    else if (take_prefix(text, "2:")) rule.components = 2;
    else return base::invalid("it must begin with RULE:[1: or RULE:[2:, the number of components");
    ASSIGN_OR_RETURN(const std::string format, take_through(text, ']'));
    rule.format = absl::StrReplaceAll(format, {{"\\", "\\\\"}});  // it has no escapes
    if (!refers_to_groups_only(rule.format, rule.components + 1))
        return base::invalid(absl::StrCat("its format may use only $0 to $", rule.components));
    if (take_prefix(text, "(")) {
        ASSIGN_OR_RETURN(const std::string pattern, take_through(text, ')'));
        ASSIGN_OR_RETURN(rule.pattern, compile_as_java(pattern));
    }
    if (take_prefix(text, "s/")) {
        ASSIGN_OR_RETURN(const std::string from, take_through(text, '/'));
        ASSIGN_OR_RETURN(rule.from, compile_as_java(from));
        ASSIGN_OR_RETURN(rule.to, take_through(text, '/'));
        if (!refers_to_groups_only(rule.to, 10))
            return base::invalid("its replacement must refer to groups by number, as in $1");
        rule.replaces_all = take_prefix(text, "g");
    }
    take_prefix(text, "/");
    rule.letter_case = take_letter_case(text);
    if (!text.empty()) return base::invalid("it should end before " + std::string(text));
    return rule;
}

/// As Java's replaceFirst() and replaceAll(), which also find an empty match right after another.
base::Result<std::string> KerberosRules::rewrite(const Rule& rule, const std::string& formatted) {
    std::string out;
    size_t copied = 0;
    for (size_t at = 0; rule.from && at <= formatted.size();) {
        const auto groups = rule.from->find(formatted, at);
        if (!groups) break;
        if (!refers_to_groups_only(rule.to, groups->size()))
            return base::invalid("its replacement refers to a group that does not exist");
        const std::string_view match = groups->front();
        const auto begin = static_cast<size_t>(match.data() - formatted.data());
        out += formatted.substr(copied, begin - copied) + expand_groups(rule.to, *groups);
        copied = begin + match.size();
        if (!rule.replaces_all) break;
        at = match.empty() ? next_character(formatted, copied) : copied;
    }
    out += formatted.substr(copied);
    if (out.empty() || out.find_first_of("/@") != std::string::npos)
        return base::invalid("the result '" + out + "' must be a name without / and @");
    return in_case(out, rule.letter_case);
}

base::Result<std::string> KerberosRules::apply(std::string_view principal,
                                               std::string_view default_realm) const {
    const std::string subject(principal);
    const auto parts = parts_of_principal(principal);
    if (parts.empty()) return base::invalid(subject + " is neither NAME@REALM nor NAME/HOST@REALM");
    for (size_t i = 0; i < rules_.size(); ++i) {
        const Rule& rule = rules_[i];
        if (rule.components == 0 ? parts[0] != default_realm : rule.components != parts.size() - 1)
            continue;
        const std::string formatted = expand_groups(rule.format, parts);
        if (rule.pattern && !rule.pattern->matches_whole(formatted)) continue;
        auto name = rewrite(rule, formatted);
        if (name.ok()) return name;
        return base::invalid(absl::StrCat("rule ", i + 1, " of ", kKerberosRulesOption, " fits ",
                                          subject, ", but ", base::message(name.status())));
    }
    return base::invalid(absl::StrCat(
        "no rule of ", kKerberosRulesOption, " fits ", subject,
        default_realm.empty() ? ", and the broker's krb5.conf has no default_realm" : ""));
}

}  // namespace identity
