#include "cli/terminal/secret_arguments.h"

#include <algorithm>
#include <string_view>

#include "common/config/broker_options.h"

namespace cli {
namespace {

/// Also with a prefix: listener.name.external.plain.sasl.jaas.config.
bool is_secret_option(std::string_view key) {
    if (key.ends_with("password") || key.ends_with("secret")) return true;
    for (;;) {
        const base::Option* option = config::broker_options().find(key);
        if (option != nullptr) return option->type == base::OptionType::password;
        const size_t dot = key.find('.');
        if (dot == std::string_view::npos) return false;
        key.remove_prefix(dot + 1);
    }
}

bool is_url_with_credentials(std::string_view value) {
    return value.find('@', value.find("://")) != std::string_view::npos;
}

}  // namespace

void hide_secret_arguments(std::span<char* const> arguments) {
    constexpr std::string_view joined_option = "--set=";
    for (char* argument : arguments) {
        if (std::string_view(argument).starts_with(joined_option)) argument += joined_option.size();
        const std::string_view text = argument;
        const size_t equals = text.find('=');
        if (equals == std::string_view::npos) continue;
        const std::string_view value = text.substr(equals + 1);
        if (is_secret_option(text.substr(0, equals)) || is_url_with_credentials(value))
            std::fill_n(argument + equals + 1, value.size(), '*');
    }
}

}  // namespace cli
