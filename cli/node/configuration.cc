#include "cli/node/configuration.h"

#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "cli/client/access.h"
#include "cli/node/image_sources.h"
#include "cli/terminal/option_units.h"
#include "common/base/text_file.h"
#include "common/config/broker_options.h"
#include "common/config/environment.h"
#include "common/io/host.h"

namespace cli {

namespace {

/// What a file holds instead of a variable: editors and `echo` end it with a newline.
base::Result<std::string> read_value(const std::string& path) {
    ASSIGN_OR_RETURN(std::string text, base::read_text_file(path));
    while (text.ends_with('\n') || text.ends_with('\r')) text.pop_back();
    return text;
}

/// Puts what files hold into the variables that it is meant for.
base::Status read_values(config::Environment& environment) {
    for (const auto& [file, variable] : config::values_in_files(environment)) {
        if (environment.contains(variable))
            return base::invalid(
                absl::StrCat(file, ": ", variable, " is set too; take one of them away"));
        auto value = read_value(environment.at(file));
        if (!value.ok()) return base::not_found(file + ": " + base::message(value.status()));
        environment.erase(file);
        environment.emplace(variable, *std::move(value));
    }
    return base::ok();
}

base::Status add_settings_from(const std::string& path, config::ConfigSources& sources) {
    ASSIGN_OR_RETURN(const std::string text, base::read_text_file(path));
    const auto properties = config::parse_properties(text);
    if (!properties.ok()) return base::invalid(path + " " + base::message(properties.status()));
    for (const auto& property : *properties) sources.set.emplace_back(property.key, property.value);
    return base::ok();
}

}  // namespace

config::Environment environment_variables() {
    config::Environment out;
    for (char** one = environ; *one != nullptr; ++one) {
        const std::string_view text = *one;
        const size_t equals = text.find('=');
        if (equals != std::string_view::npos)
            out.emplace(text.substr(0, equals), text.substr(equals + 1));
    }
    // They tell the other commands where to connect, and how. What is an option of nodes too is
    // theirs here.
    out.erase("MOLDAU_BROKERS");
    out.erase("MOLDAU_COMMAND_CONFIG");
    out.erase("MOLDAU_PROFILE");
    out.erase("MOLDAU_IMAGE");  // for the compose files
    for (const auto& [option, variable] : access_variables)
        if (config::broker_options().find(option) == nullptr) out.erase(variable);
    return out;
}

base::Result<std::pair<std::string, std::string>> parse_set_argument(const std::string& argument) {
    const size_t equals = argument.find('=');
    if (equals == std::string::npos || equals == 0)
        return base::invalid("--set " + argument.substr(0, argument.find_first_of("=: ")) +
                             ": it must be KEY=VALUE");
    const std::string key = argument.substr(0, equals);
    return std::pair(key, without_unit(key, argument.substr(equals + 1)));
}

base::Result<config::ConfigSources> Configuration::sources() const {
    config::ConfigSources out;
    out.file_name = file;
    if (!file.empty()) {
        ASSIGN_OR_RETURN(out.file_text, base::read_text_file(file));
    }
    out.environment = environment_variables();
    out.environment.insert_or_assign(config::kHostName, io::host_name());
    RETURN_IF_ERROR(read_values(out.environment));
    for (const std::string& one : set) {
        ASSIGN_OR_RETURN(auto setting, parse_set_argument(one));
        out.set.push_back(std::move(setting));
    }
    if (!set_from.empty()) RETURN_IF_ERROR(add_settings_from(set_from, out));
    ImageSources image(out, "");
    RETURN_IF_ERROR(apply_image_tls(image));
    RETURN_IF_ERROR(apply_image_users(image));
    return out;
}

base::Result<config::ServerProperties> Configuration::read() const {
    ASSIGN_OR_RETURN(const auto from, sources());
    return config::read_server_properties(from);
}

}  // namespace cli
