#include <fmt/format.h>

#include <algorithm>

#include "services/registry/api/handlers.h"
#include "services/registry/core/annotations.h"
#include "services/registry/core/compatibility.h"
#include "services/registry/core/deletion.h"
#include "services/registry/core/json_reader.h"
#include "services/registry/core/registration.h"

namespace registry::api {

namespace {

/// Members of a registration that would change the schema's tags.
constexpr std::array kUnsupportedMembers = {"schemaTagsToAdd", "schemaTagsToRemove",
                                            "propagateSchemaTags"};

Workspace workspace(const Call& call) {
    CHECK(call.environment.cache);
    Workspace work{call.state, call.environment.options, *call.environment.cache};
    work.check_references = [&call](const Version& version) {
        return call.access.require_references(version.subject, version.schema->references);
    };
    return work;
}

/// Clients send 0 or -1 for "none".
std::optional<int32_t> if_positive(std::optional<int32_t> number) {
    return number > 0 ? number : std::nullopt;
}

/// The text may be empty.
Checked<Submission> read_body(const Call& call) {
    ObjectReader body(call.operation.body);
    const std::string_view type_text = body.text("schemaType").value_or("");
    Submission submission{.subject = call.operation.subject,
                          .content = {.text = std::string(body.text("schema").value_or("")),
                                      .references = body.references(),
                                      .metadata = body.object_text("metadata"),
                                      .rule_set = body.object_text("ruleSet")},
                          .normalize = call.flag("normalize"),
                          .id = if_positive(body.number("id")),
                          .version = if_positive(body.number("version"))};
    if (!body.error().empty())
        return Error{ErrorCode::bad_request,
                     fmt::format(R"(Invalid body: {}. Send {{"schema": "…"}}, with the schema as )"
                                 "a JSON string.",
                                 body.error())};
    for (const char* key : kUnsupportedMembers) {
        if (body.is_set(key))
            return Error{ErrorCode::invalid_schema,
                         fmt::format("'{}' is not supported. Write the tags into the schema or its "
                                     "metadata.",
                                     key)};
    }
    const auto type = type_text.empty() ? SchemaType::Avro : type_named(type_text);
    if (!type)
        return Error{
            ErrorCode::invalid_schema,
            fmt::format("Invalid schemaType '{}'. Use AVRO, PROTOBUF or JSON.", type_text)};
    submission.content.type = *type;
    return submission;
}

std::optional<Error> check_submission(const Call& call, const Submission& submission) {
    if (submission.content.text.empty())
        return Error{ErrorCode::invalid_schema,
                     R"(Empty schema. Send {"schema": "…"}, with the schema as a JSON string.)"};
    const std::vector<Reference>& references = submission.content.references;
    const size_t max_references = call.environment.options.limits.max_references;
    if (references.size() > max_references)
        return Error{ErrorCode::too_large,
                     fmt::format("Invalid schema: it has {} references, and the limit is {}.",
                                 references.size(), max_references)};
    return call.access.require_references(submission.subject, references);
}

Checked<Submission> read_submission(const Call& call) {
    auto submission = read_body(call);
    if (!submission) return submission;
    if (auto error = check_submission(call, *submission)) return *error;
    return submission;
}

/// Annotations without a text are for the schema of the latest version.
std::optional<Error> inherit_text(const Call& call, Submission& submission) {
    StoredSchema& content = submission.content;
    if (!content.text.empty() || !has_annotations(content)) return std::nullopt;
    if (auto error = call.access.require(rights::Operation::read, submission.subject,
                                         "Registering without a schema text"))
        return error;
    const auto latest = find_version(call.state, submission.subject, kLatest, Deleted::excluded);
    if (!latest) return std::nullopt;
    const StoredSchema& previous = *(*latest)->schema;
    content.type = previous.type;
    content.text = previous.text;
    content.references = previous.references;
    return std::nullopt;
}

Checked<Submission> read_registration(const Call& call) {
    auto submission = read_body(call);
    if (!submission) return submission;
    submission->force = call.flag("force");
    // It has the effect of the level NONE.
    if (submission->force) {
        if (auto error = call.access.require(rights::Operation::alter_configs, submission->subject,
                                             "Registering with force=true"))
            return *error;
    }
    if (auto error = inherit_text(call, *submission)) return *error;
    if (auto error = check_submission(call, *submission)) return *error;
    return submission;
}

Checked<const Version*> version_in_path(const Call& call) {
    const auto number = call.version();
    if (!number) return number.error();
    // Java's client resolves a reference to version -1 with deleted=true. It must get the version
    // that a registration pins.
    auto live = find_version(call.state, call.operation.subject, *number, Deleted::excluded);
    if (live || call.deleted() == Deleted::excluded) return live;
    return find_version(call.state, call.operation.subject, *number, Deleted::included);
}

/// Python's client caches the text of a registration's response, and later parses it as a
/// descriptor. So a descriptor, which has no statements, is returned as it was sent.
Checked<std::string> registered_text(const Call& call, const StoredSchema& sent,
                                     const Version& version) {
    const bool is_descriptor =
        sent.type == SchemaType::Protobuf && sent.text.find_first_of(";{") == std::string::npos;
    if (is_descriptor && call.parameter("format").empty()) return sent.text;
    return formatted_text(call, version);
}

Result respond_with_text(const Call& call, const Version& version, const Checked<std::string>& text,
                         std::vector<Record> records = {}) {
    if (!text) return text.error();
    std::string body = version_json(call, version, *text);
    if (records.empty()) return respond(std::move(body), LagTolerance::without_leader);
    return respond(std::move(body), std::move(records));
}

Result respond_with_version(const Call& call, const Version& version) {
    return respond_with_text(call, version, formatted_text(call, version));
}

/// The parameters `key` and `value`, paired in order.
Checked<http::QueryPairs> requested_properties(const Call& call) {
    std::vector<std::string_view> keys;
    std::vector<std::string_view> values;
    for (const auto& [name, text] : call.operation.repeated) {
        if (name == "key") keys.emplace_back(text);
        if (name == "value") values.emplace_back(text);
    }
    if (keys.size() != values.size())
        return Error{ErrorCode::bad_request,
                     "Invalid query. Send key=NAME&value=TEXT for each metadata property."};
    http::QueryPairs properties;
    for (size_t i = 0; i < keys.size(); ++i) properties.emplace_back(keys[i], values[i]);
    // Without repetitions, a comparison takes no more steps than the version has properties.
    std::ranges::sort(properties);
    properties.erase(std::unique(properties.begin(), properties.end()), properties.end());
    return properties;
}

bool has_properties(const StoredSchema& schema, const http::QueryPairs& wanted) {
    if (schema.metadata.empty()) return false;
    ObjectReader properties(ObjectReader(schema.metadata).object_text("properties"));
    return std::ranges::all_of(
        wanted, [&](const auto& pair) { return properties.text(pair.first) == pair.second; });
}

/// The latest such version. Java's client always sends deleted=true, so one that is not deleted is
/// preferred.
Checked<const Version*> version_with_properties(const Call& call, const http::QueryPairs& wanted) {
    const std::string& subject = call.operation.subject;
    std::vector<const Version*> versions = select_versions(call.state, subject, call.deleted());
    if (versions.empty()) return subject_not_found(subject);
    std::ranges::sort(versions, {},
                      [](const Version* v) { return std::pair(v->deleted, -v->number); });
    const size_t max_bytes = call.environment.options.max_compared_bytes;
    size_t bytes = 0;
    for (const Version* version : versions) {
        bytes += version->schema->metadata.size();
        if (bytes > max_bytes)
            return Error{ErrorCode::too_large,
                         fmt::format("The metadata of subject '{}' exceeds {} bytes. Request a "
                                     "version by its number.",
                                     subject, max_bytes)};
        if (has_properties(*version->schema, wanted)) return version;
    }
    return Error{ErrorCode::schema_not_found,
                 fmt::format("No version of subject '{}' has these metadata properties.", subject)};
}

}  // namespace

Result get_version(const Call& call) {
    const auto version = version_in_path(call);
    if (!version) return version.error();
    return respond_with_version(call, **version);
}

Result get_version_text(const Call& call) {
    const auto version = version_in_path(call);
    if (!version) return version.error();
    auto text = formatted_text(call, **version);
    if (!text) return text.error();
    return respond(*std::move(text), LagTolerance::without_leader);
}

Result get_by_metadata(const Call& call) {
    const auto wanted = requested_properties(call);
    if (!wanted) return wanted.error();
    const auto version = version_with_properties(call, *wanted);
    if (!version) return version.error();
    return respond_with_version(call, **version);
}

Result post_version(const Call& call) {
    const auto submission = read_registration(call);
    if (!submission) return submission.error();
    auto decision = register_schema(workspace(call), *submission);
    if (!decision) return decision.error();
    const auto text = registered_text(call, submission->content, decision->result);
    return respond_with_text(call, decision->result, text, std::move(decision->records));
}

Result post_look_up(const Call& call) {
    const auto submission = read_submission(call);
    if (!submission) return submission.error();
    const auto version = look_up(workspace(call), *submission, call.deleted());
    if (!version) return version.error();
    return respond_with_version(call, **version);
}

Result post_compatibility(const Call& call) {
    std::optional<int32_t> number;
    if (!call.operation.item.empty()) {
        const auto parsed = call.version();
        if (!parsed) return parsed.error();
        number = *parsed;
    }
    const auto submission = read_submission(call);
    if (!submission) return submission.error();
    const auto findings = check_compatibility(workspace(call), *submission, number);
    if (!findings) return findings.error();
    ObjectWriter out;
    out.boolean("is_compatible", findings->empty());
    if (call.flag("verbose")) {
        ArrayWriter messages;
        for (const std::string& finding : *findings) messages.text(finding);
        out.json("messages", messages.finish());
    }
    return respond(out.finish());
}

Result remove_version(const Call& call) {
    const auto number = call.version();
    if (!number) return number.error();
    auto decision =
        delete_version(call.state, call.operation.subject, *number, call.flag("permanent"));
    if (!decision) return decision.error();
    return respond(std::to_string(decision->result), std::move(decision->records));
}

Result remove_subject(const Call& call) {
    auto decision = delete_subject(call.state, call.operation.subject, call.flag("permanent"));
    if (!decision) return decision.error();
    ArrayWriter numbers;
    for (const int32_t number : decision->result) numbers.number(number);
    return respond(numbers.finish(), std::move(decision->records));
}

}  // namespace registry::api
