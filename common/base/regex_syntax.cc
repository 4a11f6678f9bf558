#include "common/base/regex_syntax.h"

#include <algorithm>
#include <charconv>
#include <optional>

namespace base::regex_syntax {
namespace {

using Kind = Token::Kind;

// Instructions in UTF-8, where RE2 spells out the bytes of each range of characters.
constexpr double kRangeInstructions = 2;
constexpr double kNamedClassInstructions = 8;  // \w, [:alpha:]
constexpr double kNonAsciiInstructions = 12;   // for all of them, as in a negated class
constexpr double kUnicodeRangeInstructions = 24;
constexpr double kPropertyInstructions = 1600;  // \p{L} has about 650 ranges

// Measured with RE2 2022-06 on a slow machine.
constexpr double kByteUs = 0.5;
constexpr double kInstructionUs = 0.5;
constexpr double kPropertyUs = 500;
/// To ignore case, RE2 visits each letter of a range.
constexpr double kFoldedAsciiUs = 8;
constexpr double kFoldedUnicodeUs = 600;
/// RE2 searches the rest of the pattern for the end of each "[:".
constexpr double kUnclosedNameUs = 10;
/// Flattening a program is quadratic in the branches that lead to one place, as in `a{0,1000}`.
constexpr double kBranchPairUs = 0.004;
/// The parser copies the contents of a group into each enclosing one.
constexpr double kNestingUs = 0.008;

constexpr double kTreeBytesPerByte = 64;
constexpr double kTreeBytesPerInstruction = 8;
constexpr int kMaxCopies = 1000;  // RE2's parser rejects more

class Tokenizer {
  public:
    Tokenizer(std::string_view pattern, Dialect dialect) : rest_(pattern), dialect_(dialect) {
        tokens_.are_independent = !dialect.ignore_case;
    }

    Tokens run() && {
        while (!rest_.empty()) {
            const std::string_view start = rest_;
            token_ = Token();
            token_.kind = read_token();
            token_.text = start.substr(0, start.size() - rest_.size());
            tokens_.list.push_back(token_);
        }
        return std::move(tokens_);
    }

  private:
    Kind read_token() {
        if (take("(")) return read_group_start();
        if (take(")")) return Kind::close;
        if (take("|")) return Kind::alternation;
        if (read_repetition()) return Kind::repetition;
        if (take("\\Q")) return read_quoted();
        if (take("[")) read_class();
        else if (take(".")) token_.instructions = kRangeInstructions + non_ascii_instructions();
        else if (!read_named_class()) read_literal();
        return Kind::character;
    }

    Kind read_group_start() {
        if (!take("?")) return Kind::open;
        if (rest_.starts_with("P<") || rest_.starts_with('<')) {
            skip_past('>');
            return Kind::open;
        }
        const std::string_view flags = rest_.substr(0, rest_.find_first_not_of("imsU-"));
        skip(flags.size());
        if (flags.find('i') != std::string_view::npos) {
            dialect_.ignore_case = true;  // to the end, which can only overestimate
            tokens_.are_independent = false;
        }
        if (take(")")) return Kind::other;
        take(":");
        return Kind::open;
    }

    bool read_repetition() {
        if (take("*") || take("+") || take("?")) {
            token_.optional_copies = 1;
            return true;
        }
        const std::string_view start = rest_;
        const std::optional<int> min = take("{") ? read_count() : std::nullopt;
        const std::optional<int> max = min && take(",") ? read_count() : min;
        if (!min || !take("}")) {
            rest_ = start;
            return false;
        }
        if (*min > kMaxCopies || max.value_or(0) > kMaxCopies) return true;
        token_.copies = std::max({1, *min, max.value_or(0)});
        token_.optional_copies = max ? std::max(0, *max - *min) : 1;
        return true;
    }

    std::optional<int> read_count() {
        const std::string_view digits = rest_.substr(0, rest_.find_first_not_of("0123456789"));
        if (digits.empty()) return std::nullopt;
        int count = kMaxCopies + 1;  // stays if it overflows
        std::from_chars(digits.data(), digits.data() + digits.size(), count);
        skip(digits.size());
        return count;
    }

    Kind read_quoted() {
        tokens_.are_independent = false;
        const size_t size = std::min(rest_.find("\\E"), rest_.size());
        skip(size + 2);
        token_.instructions = static_cast<double>(size) * (dialect_.ignore_case ? 4 : 1);
        return size == 0 ? Kind::other : Kind::character;
    }

    void read_class() {
        if (take("^")) token_.instructions += kRangeInstructions + non_ascii_instructions();
        do {  // a "]" that comes first is a member
            if (!read_posix_class() && !read_named_class()) read_range();
        } while (!rest_.empty() && !take("]"));
    }

    bool read_posix_class() {
        if (!rest_.starts_with("[:")) return false;
        const size_t end = rest_.substr(0, std::string_view("[:^xdigit:]").size()).find(":]", 2);
        if (end == std::string_view::npos) {
            token_.parse_us += kUnclosedNameUs;
            return false;
        }
        add_ascii_class(rest_[2] == '^');
        skip(end + 2);
        return true;
    }

    bool read_named_class() {
        if (take("\\p") || take("\\P")) {
            if (take("{")) skip_past('}');
            else skip_character();
            token_.is_unicode = true;
            token_.instructions += kPropertyInstructions;
            token_.parse_us += kPropertyUs + (dialect_.ignore_case ? kFoldedUnicodeUs : 0);
            return true;
        }
        const bool is_negated = take("\\D") || take("\\S") || take("\\W");
        if (!is_negated && !take("\\d") && !take("\\s") && !take("\\w")) return false;
        add_ascii_class(is_negated);
        return true;
    }

    void add_ascii_class(bool is_negated) {
        token_.instructions +=
            kNamedClassInstructions + (is_negated ? non_ascii_instructions() : 0);
        if (dialect_.ignore_case) add_folded_ascii();
    }

    void add_folded_ascii() {
        token_.instructions += kNamedClassInstructions;  // "k" and "s" have a case outside ASCII
        token_.parse_us += kFoldedAsciiUs;
    }

    void read_range() {
        bool is_unicode = read_character();
        const bool has_end = !rest_.starts_with("-]") && take("-");
        if (has_end) is_unicode |= read_character();
        token_.is_unicode |= is_unicode;
        token_.instructions += is_unicode ? kUnicodeRangeInstructions : kRangeInstructions;
        if (!dialect_.ignore_case || !has_end) return;
        if (!is_unicode) return add_folded_ascii();
        token_.instructions += kPropertyInstructions / 8;
        token_.parse_us += kFoldedUnicodeUs;
    }

    void read_literal() {
        if (rest_.starts_with("\\C")) tokens_.are_independent = false;
        const bool is_k_or_s = rest_.substr(0, 1).find_first_of("kKsS") == 0;
        token_.is_unicode = read_character();
        token_.instructions = token_.is_unicode ? 4 : 1;
        if (dialect_.ignore_case && (token_.is_unicode || is_k_or_s)) token_.instructions += 6;
    }

    /// Returns whether it may be outside ASCII, in UTF-8.
    bool read_character() {
        if (take("\\x")) {
            if (take("{")) skip_past('}');
            else skip(2);
            return !dialect_.latin1;
        }
        const bool is_escaped = take("\\");
        const std::string_view start = rest_.substr(0, 3);
        const size_t octal_digits = std::min(start.find_first_not_of("01234567"), start.size());
        if (is_escaped && octal_digits > 0) {
            skip(octal_digits);
            return !dialect_.latin1;
        }
        skip_character();
        return !dialect_.latin1 && !start.empty() && (start[0] & 0x80) != 0;
    }

    double non_ascii_instructions() const { return dialect_.latin1 ? 0 : kNonAsciiInstructions; }

    bool take(std::string_view prefix) {
        const bool found = rest_.starts_with(prefix);
        if (found) skip(prefix.size());
        return found;
    }
    void skip(size_t bytes) { rest_.remove_prefix(std::min(bytes, rest_.size())); }
    void skip_past(char end) { skip(std::min(rest_.find(end), rest_.size()) + 1); }
    void skip_character() {
        const bool is_lead = !dialect_.latin1 && !rest_.empty() && (rest_[0] & 0x80) != 0;
        skip(1);
        while (is_lead && !rest_.empty() && (rest_[0] & 0xC0) == 0x80) skip(1);
    }

    std::string_view rest_;
    Dialect dialect_;
    Token token_;
    Tokens tokens_;
};

/// A part of the program, with its repetitions written out.
struct Expansion {
    double instructions = 0;
    double branches = 0;

    void operator+=(const Expansion& other) {
        instructions += other.instructions;
        branches += other.branches;
    }
};

/// An open group.
struct Sequence {
    Expansion earlier;
    Expansion last;  // the operand of a repetition

    void append(const Expansion& next) {
        earlier += last;
        last = next;
    }
};

void close_group(std::vector<Sequence>& open) {
    open.back().append({});
    const Expansion group = open.back().earlier;
    open.pop_back();
    open.back().append({group.instructions + 2, group.branches});
}

Expansion expand(const std::vector<Token>& tokens) {
    std::vector<Sequence> open(1);
    for (const Token& token : tokens) {
        if (token.kind == Kind::character) open.back().append({token.instructions, 0});
        if (token.kind == Kind::alternation) open.back().append({2, 1});
        if (token.kind == Kind::open) open.emplace_back();
        if (token.kind == Kind::close && open.size() > 1) close_group(open);
        if (token.kind != Kind::repetition) continue;
        Expansion& last = open.back().last;
        last.instructions = last.instructions * token.copies + token.optional_copies;
        last.branches = last.branches * token.copies + token.optional_copies;
    }
    // With a group left open, RE2 ends after parsing.
    open.front().append({});
    return open.front().earlier;
}

}  // namespace

Tokens tokenize(std::string_view pattern, Dialect dialect) {
    return Tokenizer(pattern, dialect).run();
}

Cost estimate(const Tokens& tokens) {
    const Expansion program = expand(tokens.list);
    Cost cost{.instructions = program.instructions,
              .compile_us = kInstructionUs * program.instructions +
                            kBranchPairUs * program.branches * program.branches};
    double depth = 0;
    for (const Token& token : tokens.list) {
        if (token.kind == Kind::open) ++depth;
        if (token.kind == Kind::close && depth > 0) --depth;
        if (token.kind == Kind::character) cost.compile_us += kNestingUs * depth;
        const auto bytes = static_cast<double>(token.text.size());
        cost.compile_us += kByteUs * bytes + token.parse_us;
        cost.tree_bytes +=
            kTreeBytesPerByte * bytes + kTreeBytesPerInstruction * token.instructions;
    }
    return cost;
}

}  // namespace base::regex_syntax
