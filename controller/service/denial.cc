#include "controller/service/denial.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "common/base/utf8.h"
#include "common/kafka/printable.h"
#include "spdlog/fmt/fmt.h"

namespace controller {

namespace {

/// Escapes client-supplied text for a log line. Without ": " it can't pose as the remedy that ends
/// the line.
std::string log_field(std::string_view text) {
    std::string field = absl::StrReplaceAll(kafka::printable(text), {{": ", ":\\040"}});
    return field.find_first_of(" ;") == std::string::npos ? field : '"' + field + '"';
}

/// Detects C0 and C1 controls, and U+2000 to U+207F, which includes line separators, zero-width
/// characters and bidirectional overrides. `text` must be valid UTF-8.
bool has_invisible_characters(std::string_view text) {
    unsigned char previous = 0;
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        if (byte < 0x20 || byte == 0x7f) return true;
        if ((previous == 0xc2 && byte <= 0xa0) || (previous == 0xe2 && byte <= 0x81)) return true;
        previous = byte;
    }
    return false;
}

/// Whether the text passes unchanged through the log, a terminal and the option parser.
bool is_safe_to_paste(std::string_view text) {
    constexpr size_t max_bytes = 1000;
    // The parser splits "[a,b]" into a list, and reads "%%" as the end of one.
    const bool is_list = (text.starts_with('[') && text.ends_with(']')) || text == "%%";
    const bool splits_the_line =
        text.find(';') != std::string_view::npos || text.find(": ") != std::string_view::npos;
    return !text.empty() && text.size() <= max_bytes && !is_list && !splits_the_line &&
           base::valid_utf8(text) && !has_invisible_characters(text);
}

std::string shell_word(std::string_view text) {
    const auto is_plain = [](char c) {
        return absl::ascii_isalnum(static_cast<unsigned char>(c)) ||
               absl::StrContains("_-.:=,@/", c);
    };
    std::string word(text);
    if (std::ranges::all_of(word, is_plain)) return word;
    return "'" + absl::StrReplaceAll(word, {{"'", "'\\''"}}) + "'";
}

std::string option_spelling(std::string_view constant) {
    std::string out = absl::AsciiStrToLower(std::string(constant));
    std::ranges::replace(out, '_', '-');
    return out;
}

std::string resource_option(rights::ResourceType type, std::string_view name) {
    if (type == rights::ResourceType::cluster) return "--cluster";
    if (type == rights::ResourceType::user) return "--user-principal=" + shell_word(name);
    return "--" + option_spelling(rights::name(type)) + "=" + shell_word(name);
}

}  // namespace

kafka::Error denial_error(const kafka::Right& right, kafka::ErrorCode code) {
    return {code, fmt::format("Authorization failed: {} on this {} is required",
                              rights::name(right.operation), rights::name(right.on))};
}

std::string describe_decision(const rights::Client& client, const kafka::Right& right,
                              std::string_view name, const rights::Decision& decision) {
    return fmt::format("{} from {}: {} on {}:LITERAL:{} for {}, {}", log_field(client.principal),
                       log_field(client.host), rights::name(right.operation),
                       rights::name(right.on), right.on_any ? "any" : log_field(name),
                       right.api ? kafka::api_of(*right.api).name : "another broker",
                       kafka::printable(rights::to_string(decision)));
}

std::string describe_remedy(const rights::Client& client, const kafka::Right& right,
                            std::string_view name, const rights::Decision& decision) {
    if (decision.reason == rights::Decision::Reason::acl) return "that ACL denies it";
    const auto command = right.on_any
                             ? allow_command(client.principal, right.or_on_cluster,
                                             rights::ResourceType::cluster, rights::kClusterName)
                             : allow_command(client.principal, right.operation, right.on, name);
    if (!command) return "no command is suggested, as a name is a wildcard or unsafe to paste";
    return fmt::format("to allow it: {}", *command);
}

std::optional<std::string> allow_command(std::string_view principal, rights::Operation operation,
                                         rights::ResourceType type, std::string_view name) {
    if (principal == rights::kAnyone || name == rights::kWildcard) return std::nullopt;
    if (!is_safe_to_paste(principal) || !is_safe_to_paste(name)) return std::nullopt;
    return fmt::format("moldau acl allow {} --operation {} {}", shell_word(principal),
                       option_spelling(rights::name(operation)), resource_option(type, name));
}

}  // namespace controller
