#include "services/registry/api/api.h"

#include <fmt/format.h>

#include "absl/strings/match.h"
#include "common/base/check.h"
#include "common/base/utf8.h"
#include "common/io/http/target.h"
#include "services/registry/api/handlers.h"
#include "services/registry/core/subject.h"

namespace registry::api {

struct Route {
    http::Method method;
    /// `{subject}` is a subject; `{scope}` may also be a context.
    std::string_view pattern;
    std::string_view name;
    Result (*handler)(const Call&);
    Right::Resource resource;
    rights::Operation right;
    Consistency consistency;
    bool slow;
};

namespace {

/// Messages quote parts of requests.
constexpr size_t kMaxMessageBytes = size_t{32} << 10;

/// Confluent's parameters that have no effect here. Ignoring one would give a wrong result.
constexpr std::array kUnsupportedParameters = {"findTags", "ruleType"};

Result get_root(const Call&) { return respond("{}"); }

Result get_types(const Call&) { return respond(R"(["JSON","PROTOBUF","AVRO"])"); }

Result get_cluster_id(const Call& call) {
    ObjectWriter clusters;
    clusters.text("kafka-cluster", call.environment.cluster_id);
    clusters.text("schema-registry-cluster", "schema-registry");
    ObjectWriter scope;
    scope.json("path", "[]").json("clusters", clusters.finish());
    return respond(ObjectWriter().json("scope", scope.finish()).finish());
}

Result get_server_version(const Call& call) {
    ObjectWriter out;
    return respond(
        out.text("version", call.environment.version).text("commitId", "unknown").finish());
}

std::vector<Route> all_routes() {
    using enum http::Method;
    using Op = rights::Operation;
    constexpr auto anyone = Right::Resource::none;
    constexpr auto subject = Right::Resource::subject;
    constexpr auto global = Right::Resource::registry;
    constexpr auto constant = Consistency::none;
    constexpr auto cached = Consistency::cached;
    constexpr auto current = Consistency::current;
    constexpr auto writes = Consistency::write;
    constexpr bool slow = true;
    constexpr bool fast = false;
    // clang-format off
    return {
        {get,  "/schemas/ids/{item}",          "get_id",          get_schema_by_id,   anyone, Op::read,     cached,   fast},
        {get,  "/schemas/ids/{item}/schema",   "get_id",          get_text_by_id,     anyone, Op::read,     cached,   fast},
        {get,  "/schemas/ids/{item}/subjects", "list_id_uses",    get_subjects_by_id, anyone, Op::read,     current,  slow},
        {get,  "/schemas/ids/{item}/versions", "list_id_uses",    get_versions_by_id, anyone, Op::read,     current,  slow},
        {get,  "/schemas/guids/{item}",        "get_guid",        get_schema_by_guid, anyone, Op::read,     cached,   fast},
        {get,  "/schemas/types",               "info",            get_types,          anyone, Op::describe, constant, fast},
        {get,  "/schemas",                     "list_schemas",    list_schemas,       anyone, Op::read,     current,  slow},
        {get,  "/subjects",                    "list_subjects",   list_subjects,      anyone, Op::describe, current,  slow},
        {get,  "/contexts",                    "list_contexts",   list_contexts,      anyone, Op::describe, current,  slow},
        {get,  "/",                            "info",            get_root,           anyone, Op::describe, constant, fast},
        {get,  "/v1/metadata/id",              "info",            get_cluster_id,     anyone, Op::describe, constant, fast},
        {get,  "/v1/metadata/version",         "info",            get_server_version, anyone, Op::describe, constant, fast},

        {post, "/subjects/{subject}",                              "look_up",        post_look_up,       subject, Op::read,     current, slow},
        {del,  "/subjects/{subject}",                              "delete_subject", remove_subject,     subject, Op::remove,   writes,  slow},
        {get,  "/subjects/{subject}/versions",                     "list_versions",  list_versions,      subject, Op::describe, current, fast},
        {post, "/subjects/{subject}/versions",                     "register",       post_version,       subject, Op::write,    writes,  slow},
        {get,  "/subjects/{subject}/versions/{item}",              "get_version",    get_version,        subject, Op::read,     current, fast},
        {del,  "/subjects/{subject}/versions/{item}",              "delete_version", remove_version,     subject, Op::remove,   writes,  slow},
        {get,  "/subjects/{subject}/versions/{item}/schema",       "get_version",    get_version_text,   subject, Op::read,     current, fast},
        {get,  "/subjects/{subject}/versions/{item}/referencedby", "list_referrers", list_referrers,     subject, Op::read,     current, slow},
        {get,  "/subjects/{subject}/metadata",                     "get_version",    get_by_metadata,    subject, Op::read,     current, slow},
        {post, "/compatibility/subjects/{subject}/versions",        "check",         post_compatibility, subject, Op::read,     current, slow},
        {post, "/compatibility/subjects/{subject}/versions/{item}", "check",         post_compatibility, subject, Op::read,     current, slow},

        {get,  "/config",         "get_config",    get_config,    global,  Op::describe_configs, current, fast},
        {put,  "/config",         "set_config",    put_config,    global,  Op::alter_configs,    writes,  slow},
        {del,  "/config",         "delete_config", remove_config, global,  Op::alter_configs,    writes,  slow},
        {get,  "/config/{scope}", "get_config",    get_config,    subject, Op::describe_configs, current, fast},
        {put,  "/config/{scope}", "set_config",    put_config,    subject, Op::alter_configs,    writes,  slow},
        {del,  "/config/{scope}", "delete_config", remove_config, subject, Op::alter_configs,    writes,  slow},
        // Changing any mode takes the global right: an import chooses ids for the whole context.
        {get,  "/mode",           "get_mode",      get_mode,      global,  Op::describe_configs, current, fast},
        {put,  "/mode",           "set_mode",      put_mode,      global,  Op::alter_configs,    writes,  slow},
        {del,  "/mode",           "delete_mode",   remove_mode,   global,  Op::alter_configs,    writes,  slow},
        {get,  "/mode/{scope}",   "get_mode",      get_mode,      subject, Op::describe_configs, current, fast},
        {put,  "/mode/{scope}",   "set_mode",      put_mode,      global,  Op::alter_configs,    writes,  slow},
        {del,  "/mode/{scope}",   "delete_mode",   remove_mode,   global,  Op::alter_configs,    writes,  slow},
    };
    // clang-format on
}

Response failure(const Error& error) {
    return error_response(static_cast<int>(error.code), error.message);
}

/// The target's path, still encoded, so that `a%2Fb` is one segment. Base URLs often end in a
/// slash.
std::string_view encoded_path(std::string_view target) {
    std::string_view path = target.substr(0, target.find_first_of("?#"));
    while (path.starts_with("//")) path.remove_prefix(1);
    while (path.size() > 1 && path.ends_with('/')) path.remove_suffix(1);
    return path;
}

/// The whole target has been decoded before, so this can't fail.
std::string decoded_segment(std::string_view segment) {
    return http::percent_decode(segment).value_or("");
}

/// A client can have `/contexts/.ctx` in its base URL. Removes that from the path, and returns the
/// context.
std::string take_context(std::string_view& path) {
    constexpr std::string_view prefix = "/contexts/";
    const size_t end = path.find('/', prefix.size());
    if (!path.starts_with(prefix) || end == std::string_view::npos)
        return std::string(kDefaultContext);
    std::string context = decoded_segment(path.substr(prefix.size(), end - prefix.size()));
    path.remove_prefix(end);
    std::erase(context, ':');
    return context.starts_with('.') ? context : '.' + context;
}

/// Sets the operation's subject, and moves the subjects in its query into `context`.
std::optional<Error> set_subject(Operation& operation, http::PathParameters& parameters,
                                 const std::string& context) {
    const auto placed = [&](const std::string& text) {
        return text.starts_with(":.") ? text : in_context(context, text);
    };
    if (context != kDefaultContext) {
        for (const char* name : {"subject", "subjectPrefix"}) {
            std::string& value = operation.query[name];
            value = placed(value.starts_with(":*:") ? value.substr(3) : value);
        }
    }
    const bool needs_name = parameters.contains("subject");
    const std::optional<std::string> subject =
        qualify(placed(decoded_segment(parameters[needs_name ? "subject" : "scope"])));
    if (!subject || (needs_name && name_in_context(*subject).empty()))
        return Error{ErrorCode::invalid_subject,
                     fmt::format("Invalid subject. Use NAME or :.CONTEXT:NAME, in UTF-8 without "
                                 "control characters, with at most {} bytes.",
                                 kMaxSubjectBytes)};
    operation.subject = *subject;
    return std::nullopt;
}

/// It replaces any result, because a search that was cut short may have missed a version.
Error too_slow(const base::TimeLimit& time) {
    return {
        ErrorCode::too_large,
        fmt::format("The request takes more than {:g} s of CPU time. Simplify the schema, delete "
                    "old versions, or use a level that is not transitive.",
                    time.seconds())};
}

}  // namespace

Response error_response(int error_code, std::string_view message) {
    int status = error_code;
    while (status >= 1000) status /= 10;
    ObjectWriter out;
    out.number("error_code", error_code);
    out.text("message", base::utf8_prefix(base::to_utf8(message), kMaxMessageBytes));
    return {status, out.finish(), error_code};
}

Response denial_response(Right missing, std::string_view message) {
    Response response = error_response(static_cast<int>(ErrorCode::forbidden), message);
    response.missing_right = std::move(missing);
    return response;
}

base::Expected<Operation, Response> route(http::Method method, std::string_view target,
                                          std::string body) {
    static const http::Router<Route> router("", all_routes());
    std::optional<http::Target> parsed = http::parse_target(target);
    if (!parsed)
        return failure({ErrorCode::bad_request, "Invalid URL. Write a % in a subject as %25."});
    std::string_view path = encoded_path(target);
    const std::string context = take_context(path);
    auto match = router.find(method, path);
    if (!match.route && match.allow.empty())
        return failure({ErrorCode::not_found, "HTTP 404 Not Found"});
    if (!match.route) {
        Response response = failure({ErrorCode::method_not_allowed, "HTTP 405 Method Not Allowed"});
        response.allow = std::move(match.allow);
        return response;
    }

    const Route& found = *match.route;
    Operation operation{.name = found.name,
                        .right = {found.resource, found.right},
                        .consistency = found.consistency,
                        .slow = found.slow,
                        .route = &found,
                        .item = decoded_segment(match.parameters["item"]),
                        .query = std::move(parsed->query),
                        .body = std::move(body)};
    if (auto error = set_subject(operation, match.parameters, context)) return failure(*error);
    if (found.resource == Right::Resource::subject) {
        if (name_in_context(operation.subject).empty())
            operation.right.resource = Right::Resource::registry;
        else operation.right.subject = operation.subject;
    }
    if (found.handler == get_by_metadata)
        operation.repeated = http::parse_query(target).value_or(http::QueryPairs());
    if (const auto format = operation.query.find("format"); format != operation.query.end())
        operation.slow |= format->second == "resolved" || format->second == "serialized";
    if (const auto max_id = operation.query.find("fetchMaxId");
        max_id != operation.query.end() && found.consistency == Consistency::cached &&
        absl::EqualsIgnoreCase(max_id->second, "true"))
        operation.consistency = Consistency::current;
    return operation;
}

Outcome run(const Operation& operation, const Environment& environment) {
    Access access(environment);
    const Call call(operation, environment, access);
    for (const char* name : kUnsupportedParameters) {
        if (call.parameter(name).empty()) continue;
        return {failure({ErrorCode::bad_request,
                         fmt::format("The parameter '{}' is not supported. Leave it out.", name)})};
    }
    Result result = operation.route->handler(call);
    if (environment.cache && environment.cache->time_limit().exceeded())
        return {failure(too_slow(environment.cache->time_limit()))};
    if (result) return *std::move(result);
    const Error& error = result.error();
    const std::optional<Right> missing = access.missing_right();
    CHECK(missing.has_value() == (error.code == ErrorCode::forbidden)) << error.message;
    return {missing ? denial_response(*missing, error.message) : failure(error)};
}

}  // namespace registry::api
