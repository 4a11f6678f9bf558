#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/regex.h"
#include "common/base/status.h"

/// The parts that the mapping rules for certificates and for Kerberos principals have in common.
namespace identity {

/// Compiles a regular expression with its groups.
base::Result<base::Regex> compile_rule_pattern(std::string_view pattern);

/// Replaces $0, $1, … by the groups. A backslash escapes the next character. A reference to a group
/// that does not exist is kept as text.
std::string expand_groups(std::string_view replacement,
                          const std::vector<std::string_view>& groups);

enum class LetterCase : uint8_t { kept, lower, upper };
/// Consumes the L or U at the end of a rule, if `rest` begins with one.
LetterCase take_letter_case(std::string_view& rest);
/// Non-ASCII letters need valid UTF-8 and the C.UTF-8 locale, which may not be installed.
std::string in_case(const std::string& text, LetterCase);

}  // namespace identity
