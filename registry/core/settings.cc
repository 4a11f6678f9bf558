#include "registry/core/settings.h"

#include <fmt/format.h>

#include "registry/core/subject.h"

namespace registry {

namespace {

Config own_config(const State& state, std::string_view scope) {
    const Settings* settings = state.settings(scope);
    return settings ? settings->config.value_or(Config()) : Config();
}

std::optional<Mode> own_mode(const State& state, std::string_view scope) {
    const Settings* settings = state.settings(scope);
    return settings ? settings->mode : std::nullopt;
}

Config overlay(Config config, const Config& fallback) {
    if (!config.compatibility) config.compatibility = fallback.compatibility;
    if (!config.normalize) config.normalize = fallback.normalize;
    if (!config.lenient) config.lenient = fallback.lenient;
    return config;
}

std::string context_scope(std::string_view scope) { return in_context(context_of(scope), ""); }

}  // namespace

std::string describe_scope(std::string_view scope) {
    if (scope.empty()) return "the registry";
    if (name_in_context(scope).empty()) return fmt::format("context '{}'", context_of(scope));
    return fmt::format("subject '{}'", scope);
}

Config effective_config(const State& state, const Options& options, std::string_view scope) {
    const Config inherited = overlay(own_config(state, context_scope(scope)),
                                     {.compatibility = options.default_compatibility});
    return overlay(own_config(state, scope), inherited);
}

Mode effective_mode(const State& state, std::string_view scope) {
    const Mode inherited = own_mode(state, context_scope(scope)).value_or(Mode::read_write);
    if (inherited == Mode::read_only_override || own_mode(state, "") == Mode::read_only_override)
        return Mode::read_only_override;
    return own_mode(state, scope).value_or(inherited);
}

std::optional<Error> check_writable(const State& state, std::string_view scope) {
    const Mode mode = effective_mode(state, scope);
    if (mode != Mode::read_only && mode != Mode::read_only_override) return std::nullopt;
    return Error{ErrorCode::not_permitted,
                 fmt::format("Nothing was changed: {} is in read-only mode ({}). Set the mode to "
                             "READWRITE first.",
                             describe_scope(scope), name(mode))};
}

std::optional<Error> check_settings_limit(const State& state, const Options& options,
                                          std::string_view scope) {
    // The registry's own settings are exempt, so that a full registry can still be made read-only.
    if (scope.empty() || state.settings(scope) ||
        state.counts().settings < options.max_subject_settings)
        return std::nullopt;
    return Error{ErrorCode::not_permitted,
                 fmt::format("The registry keeps the settings and deletions of {} subjects, which "
                             "is its limit. Use an existing subject.",
                             options.max_subject_settings)};
}

Summary summarize(const State& state, const std::string& scope) {
    const Settings* settings = state.settings(scope);
    Summary summary{.scope = scope,
                    .highest_version = state.highest_version(scope),
                    .highest_id = state.highest_id(context_of(scope)),
                    .has_config = settings && settings->config,
                    .has_mode = settings && settings->mode};
    for (const Version* version : state.versions(scope))
        summary.versions.push_back(version->number);
    return summary;
}

Checked<Decision<Config>> update_config(const State& state, const Options& options,
                                        const std::string& scope, const Config& change) {
    if (auto error = check_writable(state, scope)) return *error;
    const Config before = own_config(state, scope);
    const Config after = overlay(change, before);
    if (after == before) return Decision<Config>{change};
    if (auto error = check_settings_limit(state, options, scope)) return *error;
    return Decision<Config>{change, {encode(ConfigChanged{scope, after})}};
}

Checked<Decision<Config>> delete_config(const State& state, const Options& options,
                                        const std::string& scope) {
    if (auto error = check_writable(state, scope)) return *error;
    Decision<Config> decision{effective_config(state, options, scope)};
    Summary summary = summarize(state, scope);
    if (!summary.has_config) {
        if (scope.empty()) return decision;
        return Error{ErrorCode::subject_not_found,
                     fmt::format("There is no config to delete for {}.", describe_scope(scope))};
    }
    summary.has_config = false;
    decision.records = {encode(summary), encode(ConfigChanged{scope, std::nullopt})};
    return decision;
}

Checked<Decision<Mode>> update_mode(const State& state, const Options& options,
                                    const std::string& scope, Mode mode, bool force) {
    if (own_mode(state, scope) == mode) return Decision<Mode>{mode};
    const auto is_live = [&](const Version& version) {
        return !version.deleted && is_in_scope(version.subject, scope);
    };
    if (mode == Mode::import && !force && effective_mode(state, scope) != Mode::import &&
        state.find_by_prefix(scope, is_live))
        return Error{ErrorCode::not_permitted,
                     fmt::format("Cannot import into {}, which already has schemas. Add "
                                 "force=true to import next to them.",
                                 describe_scope(scope))};
    if (auto error = check_settings_limit(state, options, scope)) return *error;
    return Decision<Mode>{mode, {encode(ModeChanged{scope, mode})}};
}

Checked<Decision<Mode>> delete_mode(const State& state, const std::string& scope) {
    const std::optional<Mode> mode = own_mode(state, scope);
    if (!mode) {
        if (scope.empty()) return Decision<Mode>{Mode::read_write};
        return Error{ErrorCode::subject_not_found,
                     fmt::format("There is no mode to delete for {}.", describe_scope(scope))};
    }
    Summary summary = summarize(state, scope);
    summary.has_mode = false;
    return Decision<Mode>{*mode, {encode(summary), encode(ModeChanged{scope, std::nullopt})}};
}

}  // namespace registry
