#include "common/security/identity/jaas.h"

#include <algorithm>
#include <cctype>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "common/security/identity/jaas_file.h"

namespace identity {
namespace {

constexpr size_t kMaxJaasBytes = 1u << 20;

/// Behaves like java.io.StreamTokenizer as Kafka configures it.
class JaasTokenizer {
  public:
    enum class Locate : uint8_t { by_character, by_line };

    JaasTokenizer(std::string_view text, Locate locate) : text_(text), locate_(locate) {}

    base::Status error_at(size_t position, const char* reason) const {
        if (locate_ == Locate::by_character)
            return base::invalid("character " + std::to_string(position) + ": " + reason);
        const auto line = 1 + std::ranges::count(text_.substr(0, position - 1), '\n');
        return base::invalid("line " + std::to_string(line) + ": " + reason);
    }

    /// The position of the next token, counted from 1.
    size_t position() {
        skip();
        return at_ + 1;
    }
    bool end() {
        skip();
        return at_ >= text_.size();
    }
    bool take(char c) {
        if (end() || text_[at_] != c) return false;
        ++at_;
        return true;
    }
    /// Consumes a word or quoted string; false if there is none, or if the quote is not closed.
    bool take_text(std::string& out) {
        if (end()) return false;
        out.clear();
        if (text_[at_] == '"' || text_[at_] == '\'') return take_quoted(out);
        while (at_ < text_.size() && in_word(text_[at_])) out += text_[at_++];
        return !out.empty();
    }

  private:
    static bool in_word(char c) {
        const auto byte = static_cast<unsigned char>(c);
        return byte >= 0x80 || std::isalnum(byte) != 0 || c == '_' || c == '-' || c == '$' ||
               c == '.';
    }

    /// Skips white space and comments.
    void skip() {
        while (at_ < text_.size()) {
            const std::string_view rest = text_.substr(at_);
            size_t size = 0;
            if (static_cast<unsigned char>(rest[0]) <= ' ') size = 1;
            else if (rest.starts_with("//")) size = rest.find_first_of("\r\n");
            else if (rest.starts_with("/*")) size = past(rest.find("*/", 2), 2);
            if (size == 0) return;
            at_ += std::min(size, rest.size());
        }
    }
    static size_t past(size_t found, size_t size) {
        return found == std::string_view::npos ? found : found + size;
    }

    bool take_quoted(std::string& out) {
        const char quote = text_[at_++];
        while (at_ < text_.size() && text_[at_] != '\n' && text_[at_] != '\r') {
            const char c = text_[at_++];
            if (c == quote) return true;
            if (c != '\\') out += c;
            else if (at_ < text_.size()) out += escaped();
        }
        return false;
    }

    /// Decodes the text after a backslash: a C escape letter, up to three octal digits, or a
    /// literal.
    char escaped() {
        constexpr std::string_view kLetters = "abfnrtv";
        constexpr std::string_view kEscaped = "\a\b\f\n\r\t\v";
        const char c = text_[at_++];
        if (const size_t letter = kLetters.find(c); letter != std::string_view::npos)
            return kEscaped[letter];
        if (c < '0' || c > '7') return c;
        int code = c - '0';
        const size_t limit = at_ + (c <= '3' ? 2 : 1);
        while (at_ < std::min(limit, text_.size()) && text_[at_] >= '0' && text_[at_] <= '7')
            code = code * 8 + (text_[at_++] - '0');
        return static_cast<char>(code);
    }

    std::string_view text_;
    Locate locate_;
    size_t at_ = 0;
};

bool is_flag(std::string word) {
    absl::AsciiStrToLower(&word);
    return word == "required" || word == "requisite" || word == "sufficient" || word == "optional";
}

base::Result<JaasLogin> take_login(JaasTokenizer& tokens) {
    JaasLogin login;
    std::string word;
    size_t position = tokens.position();
    if (!tokens.take_text(login.module))
        return tokens.error_at(position, "a login module's name is missing");
    position = tokens.position();
    if (!tokens.take_text(word) || !is_flag(word))
        return tokens.error_at(position,
                               "the word required is missing after the login module's name");
    while (!tokens.take(';')) {
        position = tokens.position();
        if (tokens.end()) return tokens.error_at(position, "a semicolon is missing at the end");
        if (!tokens.take_text(word))
            return tokens.error_at(position,
                                   "an option is expected: name=\"value\"; values need quotes");
        if (!tokens.take('='))
            return tokens.error_at(tokens.position(), "an option has no = after its name");
        position = tokens.position();
        if (!tokens.take_text(login.options[word]))
            return tokens.error_at(position,
                                   "an option has no value, or its quotes don't end in that line");
    }
    return login;
}

}  // namespace

const std::string* JaasLogin::find(const std::string& option) const {
    const auto found = options.find(option);
    return found == options.end() ? nullptr : &found->second;
}

base::Result<JaasLogin> parse_jaas(std::string_view text) {
    if (text.size() > kMaxJaasBytes) return base::invalid("longer than 1 MiB");
    JaasTokenizer tokens(text, JaasTokenizer::Locate::by_character);
    ASSIGN_OR_RETURN(JaasLogin login, take_login(tokens));
    if (!tokens.end())
        return tokens.error_at(tokens.position(), "there may be only one login module");
    return login;
}

base::Result<JaasSections> parse_jaas_file(std::string_view text) {
    if (text.size() > kMaxJaasBytes) return base::invalid("longer than 1 MiB");
    JaasTokenizer tokens(text, JaasTokenizer::Locate::by_line);
    JaasSections out;
    while (!tokens.end()) {
        const size_t position = tokens.position();
        std::string name;
        if (!tokens.take_text(name) || !tokens.take('{'))
            return tokens.error_at(position, "a section is expected, as KafkaServer { ... };");
        const auto [section, is_new] = out.try_emplace(name);
        if (!is_new) return tokens.error_at(position, "a second section of that name");
        while (!tokens.take('}')) {
            ASSIGN_OR_RETURN(JaasLogin login, take_login(tokens));
            section->second.push_back(std::move(login));
        }
        tokens.take(';');
    }
    return out;
}

std::string to_jaas(std::string_view option, std::string_view value) {
    const auto quoted = [](std::string_view text) {
        return '"' +
               absl::StrReplaceAll(std::string(text),
                                   {{"\n", "\\n"}, {"\r", "\\r"}, {"\"", "\\\""}, {"\\", "\\\\"}}) +
               '"';
    };
    return quoted(option) + "=" + quoted(value);
}

}  // namespace identity
