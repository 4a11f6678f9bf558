#include "services/registry/core/settings.h"

#include <fmt/format.h>

#include "absl/strings/ascii.h"
#include "services/registry/api/handlers.h"
#include "services/registry/core/json_reader.h"

namespace registry::api {

namespace {

/// Confluent's settings that have no effect here. Accepting one would promise that effect.
constexpr std::array kUnsupportedSettings = {
    "alias",           "aliasForDeks",     "compatibilityGroup",
    "defaultMetadata", "overrideMetadata", "defaultRuleSet",
    "overrideRuleSet", "validateFields",   "validateRules"};

Checked<Config> read_config(const Call& call) {
    ObjectReader body(call.operation.body);
    Config config{.normalize = body.boolean("normalize")};
    const auto level = body.text("compatibility");
    const std::optional<bool> validates = body.boolean("validateNewSchemas");
    const std::string policy =
        absl::AsciiStrToUpper(std::string(body.text("compatibilityPolicy").value_or("")));
    if (!body.error().empty())
        return Error{ErrorCode::bad_request,
                     fmt::format(R"(Invalid body: {}. Send {{"compatibility": "FULL"}}, or )"
                                 "another level.",
                                 body.error())};
    for (const char* key : kUnsupportedSettings) {
        if (body.is_set(key))
            return Error{ErrorCode::invalid_config,
                         fmt::format("The setting '{}' is not supported. Leave it out.", key)};
    }
    if (validates == false)
        return Error{ErrorCode::invalid_config,
                     "New schemas are always validated, so validateNewSchemas can't be false. "
                     "Register an invalid schema in the mode IMPORT."};
    if (!policy.empty()) config.lenient = policy == "LENIENT";
    if (config.lenient == false && policy != "STRICT")
        return Error{ErrorCode::invalid_config,
                     "Invalid compatibilityPolicy. Use STRICT or LENIENT."};
    if (level) config.compatibility = compatibility_named(*level);
    if ((level && !config.compatibility) || (config == Config() && !validates))
        return Error{ErrorCode::invalid_config,
                     R"(Invalid compatibility level. Set "compatibility" to NONE, BACKWARD, )"
                     "FORWARD, FULL, BACKWARD_TRANSITIVE, FORWARD_TRANSITIVE or FULL_TRANSITIVE."};
    return config;
}

/// PUT calls the level `compatibility`; GET and DELETE call it `compatibilityLevel`.
Result respond_with_config(Checked<Decision<Config>> decision, std::string_view level_key) {
    if (!decision) return decision.error();
    ObjectWriter out;
    write_config(out, decision->result, level_key);
    return respond(out.finish(), std::move(decision->records));
}

Result respond_with_mode(Checked<Decision<Mode>> decision) {
    if (!decision) return decision.error();
    return respond(ObjectWriter().text("mode", name(decision->result)).finish(),
                   std::move(decision->records));
}

bool may_inherit(const Call& call) {
    return call.operation.subject.empty() || call.flag("defaultToGlobal");
}

Error not_set(ErrorCode code, std::string_view setting, std::string_view scope) {
    return {code, fmt::format("No {0} is set for {1}. Add defaultToGlobal=true for the {0} that "
                              "it inherits.",
                              setting, describe_scope(scope))};
}

}  // namespace

Result get_config(const Call& call) {
    const std::string& scope = call.operation.subject;
    const Settings* own = call.state.settings(scope);
    if (!may_inherit(call) && !(own && own->config))
        return not_set(ErrorCode::no_subject_config, "config", scope);
    Config config = effective_config(call.state, call.environment.options, scope);
    // Our own parameter. Other clients need a level in every response.
    if (call.flag("ownOnly") && !may_inherit(call) && own) config = own->config.value_or(Config());
    return respond_with_config(Decision<Config>{config}, "compatibilityLevel");
}

Result put_config(const Call& call) {
    const auto change = read_config(call);
    if (!change) return change.error();
    return respond_with_config(
        update_config(call.state, call.environment.options, call.operation.subject, *change),
        "compatibility");
}

Result remove_config(const Call& call) {
    return respond_with_config(
        delete_config(call.state, call.environment.options, call.operation.subject),
        "compatibilityLevel");
}

Result get_mode(const Call& call) {
    const std::string& scope = call.operation.subject;
    const Settings* own = call.state.settings(scope);
    if (may_inherit(call))
        return respond_with_mode(Decision<Mode>{effective_mode(call.state, scope)});
    if (own && own->mode) return respond_with_mode(Decision<Mode>{*own->mode});
    return not_set(ErrorCode::no_subject_mode, "mode", scope);
}

Result put_mode(const Call& call) {
    ObjectReader body(call.operation.body);
    const std::optional<Mode> mode = mode_named(body.text("mode").value_or(""));
    if (!body.error().empty())
        return Error{
            ErrorCode::bad_request,
            fmt::format(R"(Invalid body: {}. Send {{"mode": "READWRITE"}}, or another mode.)",
                        body.error())};
    if (!mode)
        return Error{
            ErrorCode::invalid_mode,
            R"(Invalid mode. Set "mode" to READWRITE, READONLY, READONLY_OVERRIDE or IMPORT.)"};
    return respond_with_mode(update_mode(call.state, call.environment.options,
                                         call.operation.subject, *mode, call.flag("force")));
}

Result remove_mode(const Call& call) {
    auto decision = delete_mode(call.state, call.operation.subject, call.flag("recursive"));
    if (!decision) return decision.error();
    ObjectWriter out;
    if (const std::optional<Mode> mode = decision->result) out.text("mode", name(*mode));
    return respond(out.finish(), std::move(decision->records));
}

}  // namespace registry::api
