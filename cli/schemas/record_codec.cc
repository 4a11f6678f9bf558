#include "cli/schemas/record_codec.h"

#include <fmt/core.h>

#include <nlohmann/json.hpp>
#include <utility>

#include "cli/schemas/schema_file.h"
#include "cli/terminal/shell_quote.h"
#include "services/registry/core/subject.h"
#include "services/registry/formats/frame.h"
#include "services/registry/remote/loader.h"

namespace cli {
namespace {

/// No registry gives the id 0, with which small 64-bit integers start.
std::optional<registry::Framed> frame_of(const std::optional<std::string_view>& bytes) {
    const auto frame = bytes ? registry::read_frame(base::as_bytes(*bytes)) : std::nullopt;
    return frame && frame->schema_id > 0 ? frame : std::nullopt;
}

base::Result<int32_t> find_chosen_id(RegistryClient& client, const SchemaChoice& choice,
                                     const std::string& part, const std::string& subject) {
    const bool is_id = choice.schema.starts_with("id:");
    const auto number = parse_version(choice.schema.substr(is_id ? 3 : 0));
    if (!number || (is_id && *number == registry::kLatest))
        return base::invalid("--" + part + "-schema " + choice.schema +
                             " is not latest, a version such as 2, or an id such as id:7");
    if (is_id) return *number;
    const auto found = client.version({subject, *number}, Deleted::excluded);
    if (found.ok()) return found->id;
    if (!absl::IsNotFound(found.status())) return found.status();
    return base::not_found(base::message(found.status()) +
                           "\nTo register a schema: moldau schema register " +
                           shell_quoted(subject) + " FILE");
}

}  // namespace

base::Status SchemasById::load(int32_t id) {
    if (schemas_.contains(id)) return base::ok();
    const auto registered = client_.schema_with_id(id, context_);
    auto schema = registered.ok() ? client_.parse(*registered) : registered.status();
    const base::Status& status = schema.status();
    if (!status.ok() && !absl::IsNotFound(status) && !absl::IsInvalidArgument(status) &&
        !absl::IsResourceExhausted(status))
        return status;
    schemas_.emplace(id, std::move(schema));
    return base::ok();
}

void SchemasById::trim() {
    constexpr size_t max_schemas = 1000;
    if (schemas_.size() > max_schemas) schemas_.clear();
}

base::Status RecordDecoder::prepare(const RecordView& record) {
    schemas_.trim();
    for (const auto& frame : {keys_ ? frame_of(record.key) : std::nullopt,
                              values_ ? frame_of(record.value) : std::nullopt}) {
        const base::Status status = frame ? schemas_.load(frame->schema_id) : base::ok();
        if (status.ok()) continue;
        return with_exit_code(exit_code(status), base::precondition(fmt::format(
                                                     "can't fetch schema {}: {}", frame->schema_id,
                                                     base::message(status))));
    }
    return base::ok();
}

base::Status RecordDecoder::decode(RecordView& record) {
    const auto key = keys_ ? decode_part(record.key, record.key_schema, key_json_) : base::ok();
    const auto value =
        values_ ? decode_part(record.value, record.value_schema, value_json_) : base::ok();
    if (key.ok() && value.ok()) return base::ok();
    return base::precondition(fmt::format(
        "can't decode the {} at offset {} of {}-{} {}", value.ok() ? "key" : "value", record.offset,
        record.topic, record.partition, base::message(value.ok() ? key : value)));
}

base::Status RecordDecoder::decode_part(std::optional<std::string_view>& bytes,
                                        std::optional<SchemaTag>& tag, std::string& json) const {
    const auto frame = frame_of(bytes);
    if (!frame) return base::ok();
    const auto& schema = schemas_.at(frame->schema_id);
    auto decoded =
        schema.ok() ? registry::remote::decode_field(**schema, frame->payload) : schema.status();
    if (!decoded.ok())
        return base::precondition(
            fmt::format("with schema {}: {}", frame->schema_id, base::message(decoded.status())));
    json = std::move(decoded->json);
    bytes = json;
    tag = SchemaTag{frame->schema_id, std::move(decoded->message)};
    return base::ok();
}

base::Result<FieldEncoder> FieldEncoder::open(RegistryClient client, const SchemaChoice& choice,
                                              const std::string& part, const std::string& topic,
                                              const std::string& context) {
    const std::string subject =
        registry::referenced_subject(registry::in_context(context, ""),
                                     choice.subject.empty() ? topic + "-" + part : choice.subject);
    SchemaTag chosen{0, choice.message};
    if (!choice.schema.empty()) {
        ASSIGN_OR_RETURN(chosen.id, find_chosen_id(client, choice, part, subject));
    }
    SchemasById schemas(std::move(client), std::string(registry::context_of(subject)));
    if (chosen.id > 0) {
        RETURN_IF_ERROR(schemas.load(chosen.id));
        ASSIGN_OR_RETURN(const registry::SchemaPtr schema, schemas.at(chosen.id));
        if (!choice.message.empty() && schema->type() != registry::SchemaType::Protobuf)
            return base::invalid(fmt::format("--{}-message is for Protobuf, but schema {} is {}",
                                             part, chosen.id, registry::type_name(schema->type())));
    }
    return FieldEncoder(std::move(schemas), part, std::move(chosen));
}

base::Result<std::string> FieldEncoder::encode(std::string_view json,
                                               const std::optional<SchemaTag>& tag) {
    SchemaTag used = tag.value_or(chosen_);
    if (chosen_.id > 0) used.id = chosen_.id;
    if (!chosen_.message.empty()) used.message = chosen_.message;
    schemas_.trim();
    RETURN_IF_ERROR(schemas_.load(used.id));
    const auto& schema = schemas_.at(used.id);
    const auto payload = schema.ok() ? (*schema)->from_json(json, used.message) : schema.status();
    if (payload.ok()) return std::string(base::as_text(registry::with_frame(used.id, *payload)));
    const char* remedy =
        Json::accept(json) ? ""
                           : "\nWrite JSON on one line, as jq -c does. A string needs its quotes.";
    return base::precondition(fmt::format("can't encode the {} with schema {}: {}{}", part_,
                                          used.id, base::message(payload.status()), remedy));
}

}  // namespace cli
