#include "services/registry/core/settings.h"

#include <fmt/format.h>

#include "services/registry/core/subject.h"

namespace registry {

namespace {

/// Half the `max.message.bytes` of `_schemas`.
constexpr size_t kMaxModeRemovalBytes = size_t{8} << 20;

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

/// The scope whose mode applies to `scope`.
std::string mode_source(const State& state, std::string_view scope) {
    const std::string context = context_scope(scope);
    for (const std::string_view wider :
         {kGlobalScope, std::string_view(), std::string_view(context)}) {
        if (own_mode(state, wider) == Mode::read_only_override) return std::string(wider);
    }
    if (own_mode(state, scope)) return std::string(scope);
    return own_mode(state, context) ? context : std::string(kGlobalScope);
}

/// Returns their size.
size_t add_mode_removal(const State& state, const std::string& scope,
                        std::vector<Record>& records) {
    Summary summary = summarize(state, scope);
    summary.has_mode = false;
    size_t bytes = 0;
    for (const Record& record : {encode(summary), encode(ModeChanged{scope, std::nullopt})}) {
        bytes += record.key.size() + (record.value ? record.value->size() : 0);
        records.push_back(record);
    }
    return bytes;
}

}  // namespace

std::string describe_scope(std::string_view scope) {
    if (scope.empty()) return "the default context";
    if (scope == kGlobalScope) return fmt::format("the global scope '{}'", scope);
    if (name_in_context(scope).empty()) return fmt::format("context '{}'", context_of(scope));
    return fmt::format("subject '{}'", scope);
}

Config effective_config(const State& state, const Options& options, std::string_view scope) {
    const Config global =
        overlay(own_config(state, kGlobalScope), {.compatibility = options.default_compatibility});
    const Config inherited = overlay(own_config(state, context_scope(scope)), global);
    return overlay(own_config(state, scope), inherited);
}

Mode effective_mode(const State& state, std::string_view scope) {
    return own_mode(state, mode_source(state, scope)).value_or(Mode::read_write);
}

std::optional<Error> check_writable(const State& state, std::string_view scope) {
    const Mode mode = effective_mode(state, scope);
    if (mode != Mode::read_only && mode != Mode::read_only_override) return std::nullopt;
    return Error{
        ErrorCode::not_permitted,
        fmt::format("Nothing was changed: {} is in read-only mode ({}). Set the mode of "
                    "{} to READWRITE first.",
                    describe_scope(scope), name(mode), describe_scope(mode_source(state, scope)))};
}

std::optional<Error> check_memory(const State& state, const Options& options, size_t bytes) {
    if (state.counts().memory_bytes + bytes <= options.max_memory_bytes) return std::nullopt;
    return Error{ErrorCode::not_permitted,
                 fmt::format("The registry has reached its limit of {} bytes. Permanently delete "
                             "versions that no record uses, or raise schema.registry.max.bytes.",
                             options.max_memory_bytes)};
}

std::optional<Error> check_settings_limit(const State& state, const Options& options,
                                          std::string_view scope) {
    // The widest scopes are exempt, so that a full registry can still be made read-only.
    if (scope.empty() || scope == kGlobalScope || state.settings(scope)) return std::nullopt;
    if (state.counts().settings < options.max_subject_settings)
        return check_memory(state, options, scope.size());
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
        state.find_by_prefix(prefix_of_scope(scope), is_live))
        return Error{ErrorCode::not_permitted,
                     fmt::format("Cannot import into {}, which already has schemas. Add "
                                 "force=true to import next to them.",
                                 describe_scope(scope))};
    if (auto error = check_settings_limit(state, options, scope)) return *error;
    return Decision<Mode>{mode, {encode(ModeChanged{scope, mode})}};
}

Checked<Decision<std::optional<Mode>>> delete_mode(const State& state, const std::string& scope,
                                                   bool recursive) {
    Decision<std::optional<Mode>> decision{own_mode(state, scope)};
    const bool has_subjects = recursive && name_in_context(scope).empty();
    if (decision.result) add_mode_removal(state, scope, decision.records);
    else if (scope.empty()) decision.result = Mode::read_write;
    else if (!has_subjects)
        return Error{ErrorCode::subject_not_found,
                     fmt::format("There is no mode to delete for {}.", describe_scope(scope))};
    if (!has_subjects) return decision;
    size_t bytes = 0;
    for (const Settings* settings : state.settings_by_prefix(prefix_of_scope(scope))) {
        const std::string& subject = settings->scope;
        if (!settings->mode || name_in_context(subject).empty() || !is_in_scope(subject, scope))
            continue;
        bytes += add_mode_removal(state, subject, decision.records);
        if (bytes > kMaxModeRemovalBytes)
            return Error{ErrorCode::too_large,
                         fmt::format("Nothing was changed: too many subjects in {} have a mode for "
                                     "one request. Delete their modes one by one.",
                                     describe_scope(scope))};
    }
    return decision;
}

}  // namespace registry
