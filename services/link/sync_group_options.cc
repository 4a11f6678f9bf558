#include "services/link/sync_group_options.h"

#include <utility>

#include "common/base/option_text.h"
#include "common/config/group_options.h"
#include "common/config/group_settings.h"
#include "common/config/option_rules.h"

namespace links {

namespace {

/// The value as the controller would store it.
base::Result<std::string> stored_group_option(const config::ConfigView& here,
                                              const std::string& name, const std::string& value) {
    const base::Option* const option = config::group_options().find(name);
    if (option == nullptr) return base::invalid("Moldau has no option " + name);
    RETURN_IF_ERROR(config::check_value(*option, value));
    std::string stored = base::normalized(*option, value);
    RETURN_IF_ERROR(config::check_group_config(here, name, stored));
    return stored;
}

}  // namespace

std::vector<kafka::IncrementalAlterConfigsRequest::AlterableConfig> group_option_changes(
    const config::ConfigView& here, const std::string& group, const SourceConfigs& source,
    Notes& left_out) {
    constexpr auto set_for_group = config::ConfigSource::dynamic_group;
    std::vector<kafka::IncrementalAlterConfigsRequest::AlterableConfig> changes;
    for (const auto& row : source) {
        if (row.config_source != static_cast<int8_t>(set_for_group) || !row.value) continue;
        auto wanted = stored_group_option(here, row.name, *row.value);
        if (!wanted.ok()) {
            left_out.add("left out (" + base::message(wanted.status()) + ")", group);
            continue;
        }
        const auto current = here.group(group, row.name);
        if (current.source != set_for_group || current.value != *wanted)
            changes.push_back({.name = row.name, .value = *std::move(wanted)});
    }
    return changes;
}

}  // namespace links
