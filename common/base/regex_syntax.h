#pragma once
#include <cstdint>
#include <string_view>
#include <vector>

/// The structure and cost of a pattern in RE2's syntax, found before RE2 parses it. All of this
/// takes linear time, and accepts any text: syntax errors are left to RE2.
namespace base::regex_syntax {

struct Token {
    enum class Kind : uint8_t {
        character,  // matches one: a literal, an escape, a class or a dot
        open,
        close,
        alternation,
        repetition,
        other,  // matches nothing, such as `(?s)`
    };
    Kind kind = Kind::other;
    std::string_view text;
    /// A character has an upper bound on its part of the program, and a time to parse it.
    double instructions = 0;
    double parse_us = 0;
    /// The character may match some characters outside ASCII, and not others.
    bool is_unicode = false;
    /// The program holds a repetition's operand this many times, and some of the copies are
    /// optional.
    int copies = 1;
    int optional_copies = 0;
};

struct Dialect {
    bool ignore_case = false;
    /// Each byte is a character. Otherwise the text is UTF-8.
    bool latin1 = false;
};

struct Tokens {
    /// Their texts add up to the pattern.
    std::vector<Token> list;
    /// Each character token means the same when it is compiled alone, and matches a whole
    /// character. Not so with `(?i)`, `\Q` or `\C`.
    bool are_independent = true;
};
Tokens tokenize(std::string_view pattern, Dialect);

/// They may be far beyond the range of an integer. The time is a rough figure, and the others are
/// upper bounds.
struct Cost {
    double instructions = 0;
    double compile_us = 0;
    /// RE2 keeps the parsed pattern, apart from its own limit on memory.
    double tree_bytes = 0;
};
Cost estimate(const Tokens&);

}  // namespace base::regex_syntax
