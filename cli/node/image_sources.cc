#include "cli/node/image_sources.h"

#include <algorithm>
#include <filesystem>

#include "absl/strings/ascii.h"
#include "common/base/contains.h"
#include "common/base/options.h"
#include "common/base/text_file.h"
#include "common/config/environment.h"
#include "common/config/listener_key.h"
#include "common/config/listeners.h"

namespace cli {

ImageSources::ImageSources(config::ConfigSources& sources, std::string root)
    : sources_(sources), root_(std::move(root)) {
    if (const auto properties = config::parse_properties(sources.file_text); properties.ok())
        for (const auto& property : *properties) options_[property.key] = property.value;
    for (const auto& setting : config::settings_in(sources.environment))
        options_[setting.key] = setting.value;
    for (const auto& [key, value] : sources.set) options_[key] = value;
    find_listeners();
    normalize_listener_keys();
}

void ImageSources::find_listeners() {
    std::map<std::string, std::string> protocols;
    const std::string map = option("listener.security.protocol.map").value_or("");
    for (const std::string& entry : base::split_list(absl::AsciiStrToUpper(map)))
        protocols[entry.substr(0, entry.find(':'))] = entry.substr(entry.find(':') + 1);
    const auto controllers =
        config::listener_names(option("controller.listener.names").value_or("CONTROLLER"));
    const std::string listed =
        option("listeners").value_or(option("advertised.listeners").value_or(""));
    for (const std::string& name : config::listener_names(listed)) {
        const auto protocol = config::protocol(protocols.try_emplace(name, name).first->second);
        listeners_.push_back({absl::AsciiStrToLower(name),
                              protocol.value_or(config::Protocol::plaintext),
                              base::contains(controllers, name)});
    }
}

/// Variables can't spell the names of listeners and mechanisms exactly.
void ImageSources::normalize_listener_keys() {
    std::vector<std::string> names;
    names.reserve(listeners_.size());
    for (const Listener& listener : listeners_) names.push_back(listener.name);
    std::map<std::string, std::string> normalized;
    for (const auto& [key, value] : options_) {
        if (!key.starts_with(config::kListenerPrefix)) continue;
        if (const auto parsed = config::parse_listener_key(key, names); parsed.ok())
            normalized[parsed->text()] = value;
    }
    options_.merge(normalized);
}

std::optional<std::string> ImageSources::option(const std::string& key) const {
    const auto found = options_.find(key);
    if (found == options_.end() || base::trimmed(found->second).empty()) return std::nullopt;
    return std::string(base::trimmed(found->second));
}

void ImageSources::set(const std::string& key, const std::string& value) {
    std::string name = "KAFKA_" + absl::AsciiStrToUpper(key);
    std::ranges::replace(name, '.', '_');
    sources_.environment[name] = value;
    options_[key] = value;
}

void ImageSources::set_default(const std::string& key, const std::string& value) {
    if (!option(key)) set(key, value);
}

std::optional<std::string> ImageSources::variable(const std::string& name) const {
    const auto found = sources_.environment.find(name);
    if (found == sources_.environment.end() || base::trimmed(found->second).empty())
        return std::nullopt;
    return std::string(base::trimmed(found->second));
}

base::Result<std::optional<std::string>> ImageSources::consume(const std::string& name) {
    const auto value = variable(name);
    const auto file = variable(name + "_FILE");
    sources_.environment.erase(name);
    sources_.environment.erase(name + "_FILE");
    if (value || !file) return value;
    auto line = base::read_first_line(*file);
    if (!line.ok()) return base::precondition(name + "_FILE: " + base::message(line.status()));
    return std::optional(*std::move(line));
}

std::optional<std::string> ImageSources::bitnami_file(const std::string& name) const {
    for (const char* directory :
         {"/bitnami/kafka/config/", "/opt/bitnami/kafka/config/", "/opt/bitnami/kafka/conf/"}) {
        std::error_code error;
        if (std::string found = path(directory + name); std::filesystem::exists(found, error))
            return found;
    }
    return std::nullopt;
}

}  // namespace cli
