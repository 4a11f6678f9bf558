#include "broker/membership/initial_users.h"

#include "common/base/text_file.h"

namespace broker {

namespace {

using InitialPasswords = std::map<std::string, std::string>;

// Each user blocks the active controller for a few milliseconds.
constexpr size_t kMaxInitialUsers = 100;

/// Splits a line into name and password. As in a properties file, the name ends at the first
/// unescaped '=' or ':', or else at the first blank.
std::pair<std::string, std::string> split_user_line(std::string_view line) {
    const bool has_separator = line.find_first_of("=:") != std::string_view::npos;
    const std::string_view separators = has_separator ? "=:" : " \t";
    std::string name;
    size_t at = 0;
    for (; at < line.size() && separators.find(line[at]) == std::string_view::npos; ++at) {
        if (line[at] == '\\' && at + 1 < line.size()) ++at;
        name += line[at];
    }
    const std::string_view password = at < line.size() ? line.substr(at + 1) : "";
    return {std::string(base::trimmed(name)), std::string(base::trimmed(password))};
}

base::Status add_initial_users(const std::string& source, std::string_view text,
                               InitialPasswords& out) {
    const auto lines = base::content_lines(text, "#!");
    if (!lines.ok()) return base::precondition(source + base::message(lines.status()));
    for (const base::TextLine& line : *lines) {
        const auto [name, password] = split_user_line(line.text);
        const std::string at = source + "line " + std::to_string(line.number) + ": ";
        if (name.empty() || password.empty())
            return base::precondition(at + "a name or a password is missing; write NAME=PASSWORD");
        if (!out.emplace(name, password).second)
            return base::precondition(at + "a user for the second time");
        if (out.size() > kMaxInitialUsers)
            return base::precondition(at + "more than " + std::to_string(kMaxInitialUsers) +
                                      " users");
    }
    return base::ok();
}

}  // namespace

base::Result<std::map<std::string, std::string>> read_initial_users(const Settings& settings,
                                                                    bool new_to_its_cluster) {
    InitialPasswords out;
    const auto listed = settings.static_configs.find("initial.users");
    if (listed != settings.static_configs.end())
        RETURN_IF_ERROR(add_initial_users("initial.users: ", listed->second, out));
    const std::string& path = settings.initial_users_file;
    if (path.empty()) return out;
    const auto text = base::read_text_file(path);
    if (!text.ok() && !new_to_its_cluster) return out;
    if (!text.ok())
        return base::precondition("initial.users.file: " + base::message(text.status()));
    InitialPasswords from_file;
    RETURN_IF_ERROR(add_initial_users("initial.users.file=" + path + ": ", *text, from_file));
    from_file.merge(out);
    return from_file;
}

}  // namespace broker
