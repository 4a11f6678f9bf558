#include "services/registry/core/records.h"

#include <algorithm>
#include <boost/json/monotonic_resource.hpp>

#include "absl/strings/escaping.h"
#include "services/registry/core/annotations.h"
#include "services/registry/core/guid.h"
#include "services/registry/core/json_reader.h"
#include "services/registry/core/subject.h"

namespace registry {

namespace {

constexpr std::string_view kSummaryKeyType = "MOLDAU_SUMMARY";

/// The registry's own config and mode have no subject.
ObjectWriter& write_scope(ObjectWriter& out, std::string_view scope) {
    return scope.empty() ? out : out.text("subject", scope);
}

std::string scope_key(std::string_view type, std::string_view scope) {
    ObjectWriter key;
    return write_scope(key.text("keytype", type), scope).number("magic", 0).finish();
}

std::string version_key(std::string_view subject, int32_t number) {
    ObjectWriter key;
    key.text("keytype", "SCHEMA").text("subject", subject).number("version", number);
    return key.number("magic", 1).finish();
}

/// The value's `md5` if it has one: Confluent hashes sensitive metadata before it encrypts it.
Guid stored_guid(ObjectReader& value, const StoredSchema& schema) {
    const std::optional<std::string_view> md5 = value.text("md5");
    std::string bytes;
    Guid guid = {};
    if (!md5 || !absl::Base64Unescape(std::string(*md5), &bytes) || bytes.size() != guid.size())
        return compute_guid(schema);
    std::copy(bytes.begin(), bytes.end(), guid.begin());
    return guid;
}

Version read_version(ObjectReader& value, std::string subject, int32_t number) {
    const auto type = type_named(value.text("schemaType").value_or("AVRO"));
    const auto text = value.text("schema");
    const int32_t id = value.number("id").value_or(-1);
    if (!type) value.fail("its schemaType is unknown");
    if (!text || id < 0) value.fail(R"(it needs a "schema" and an "id")");
    StoredSchema schema{.type = type.value_or(SchemaType::Avro),
                        .text = std::string(text.value_or("")),
                        .references = value.references(),
                        .metadata = value.object_text("metadata"),
                        .rule_set = value.object_text("ruleSet")};
    schema.guid = stored_guid(value, schema);
    schema.annotations = digest_annotations(schema);
    return {std::move(subject), number, id, value.boolean("deleted").value_or(false),
            std::make_shared<const StoredSchema>(std::move(schema))};
}

Config read_config(ObjectReader& value) {
    Config config{.normalize = value.boolean("normalize")};
    if (const auto level = value.text("compatibilityLevel")) {
        config.compatibility = compatibility_named(*level);
        if (!config.compatibility) value.fail("its compatibilityLevel is unknown");
    }
    if (const auto policy = value.text("compatibilityPolicy")) config.lenient = policy == "LENIENT";
    return config;
}

std::optional<Mode> read_mode(ObjectReader& value) {
    const std::optional<Mode> mode = mode_named(value.text("mode").value_or(""));
    if (!mode) value.fail("its mode is unknown");
    return mode;
}

Summary read_summary(ObjectReader& value, std::string scope) {
    Summary summary{std::move(scope),
                    value.number("highestVersion").value_or(0),
                    value.number("highestId").value_or(0),
                    value.numbers("versions"),
                    value.boolean("hasConfig").value_or(false),
                    value.boolean("hasMode").value_or(false)};
    std::sort(summary.versions.begin(), summary.versions.end());
    return summary;
}

/// `value` is null for a tombstone. Nothing if the key type is unknown.
std::optional<Change> read_change(ObjectReader& key, ObjectReader* value) {
    const std::string_view type = key.text("keytype").value_or("");
    std::string scope(key.text("subject").value_or(""));
    if (type == "SCHEMA") {
        const int32_t number = key.number("version").value_or(0);
        if (number < 1 || name_in_context(scope).empty())
            key.fail(R"(it needs a "subject" and a "version")");
        if (!value) return VersionRemoved{std::move(scope), number};
        return read_version(*value, std::move(scope), number);
    }
    if (type == "CONFIG")
        return ConfigChanged{std::move(scope),
                             value ? std::optional(read_config(*value)) : std::nullopt};
    if (type == "MODE")
        return ModeChanged{std::move(scope), value ? read_mode(*value) : std::nullopt};
    if (!value) return std::nullopt;
    if (type == "DELETE_SUBJECT")
        return SubjectDeleted{std::move(scope), value->number("version").value_or(0)};
    if (type == "CLEAR_SUBJECT") return ScopeCleared{std::move(scope)};
    if (type == kSummaryKeyType) return read_summary(*value, std::move(scope));
    return std::nullopt;
}

}  // namespace

base::Result<Change> decode_record(std::string_view key_text,
                                   std::optional<std::string_view> value_text) {
    std::array<unsigned char, 8192> buffer;  // most records need no more, and so no allocation
    boost::json::monotonic_resource memory(buffer.data(), buffer.size());
    ObjectReader key(key_text, &memory);
    std::optional<ObjectReader> value;
    if (value_text) value.emplace(*value_text, &memory);
    std::optional<Change> change = read_change(key, value ? &*value : nullptr);
    if (!key.error().empty()) return base::data_loss("the key is malformed: " + key.error());
    if (!change) return Change();
    if (value && !value->error().empty())
        return base::data_loss("the value is malformed: " + value->error());
    return *std::move(change);
}

void write_attributes(ObjectWriter& out, const StoredSchema& schema) {
    if (schema.type != SchemaType::Avro) out.text("schemaType", type_name(schema.type));
    if (!schema.references.empty()) {
        ArrayWriter list;
        for (const Reference& reference : schema.references) {
            ObjectWriter item;
            item.text("name", reference.name).text("subject", reference.subject);
            list.json(item.number("version", reference.version).finish());
        }
        out.json("references", list.finish());
    }
    if (!schema.metadata.empty()) out.json("metadata", schema.metadata);
    if (!schema.rule_set.empty()) out.json("ruleSet", schema.rule_set);
}

void write_config(ObjectWriter& out, const Config& config, std::string_view level_key) {
    if (config.normalize) out.boolean("normalize", *config.normalize);
    if (config.compatibility) out.text(level_key, name(*config.compatibility));
    if (config.lenient) out.text("compatibilityPolicy", *config.lenient ? "LENIENT" : "STRICT");
}

Record encode(const Version& version) {
    const StoredSchema& schema = *version.schema;
    ObjectWriter value;
    value.text("subject", version.subject).number("version", version.number);
    value.number("id", version.id);
    if (has_annotations(schema))
        value.text("md5", absl::Base64Escape(std::string(schema.guid.begin(), schema.guid.end())));
    write_attributes(value, schema);
    value.text("schema", schema.text).boolean("deleted", version.deleted);
    return {version_key(version.subject, version.number), value.finish()};
}

Record encode(const VersionRemoved& removed) {
    return {version_key(removed.subject, removed.number), std::nullopt};
}

Record encode(const ConfigChanged& change) {
    Record record{scope_key("CONFIG", change.scope), std::nullopt};
    if (change.config) {
        ObjectWriter value;
        write_config(write_scope(value, change.scope), *change.config, "compatibilityLevel");
        record.value = value.finish();
    }
    return record;
}

Record encode(const ModeChanged& change) {
    Record record{scope_key("MODE", change.scope), std::nullopt};
    if (change.mode) {
        ObjectWriter value;
        record.value = write_scope(value, change.scope).text("mode", name(*change.mode)).finish();
    }
    return record;
}

Record encode(const SubjectDeleted& deleted) {
    ObjectWriter value;
    value.text("subject", deleted.subject).number("version", deleted.through);
    return {scope_key("DELETE_SUBJECT", deleted.subject), value.finish()};
}

Record encode(const Summary& summary) {
    ArrayWriter versions;
    for (const int32_t number : summary.versions) versions.number(number);
    ObjectWriter value;
    write_scope(value, summary.scope).number("highestVersion", summary.highest_version);
    value.number("highestId", summary.highest_id).json("versions", versions.finish());
    value.boolean("hasConfig", summary.has_config).boolean("hasMode", summary.has_mode);
    return {scope_key(kSummaryKeyType, summary.scope), value.finish()};
}

Record encode_context(std::string_view context) {
    ObjectWriter key;
    key.text("keytype", "CONTEXT").text("tenant", "default").text("context", context);
    ObjectWriter value;
    value.text("tenant", "default").text("context", context);
    return {key.number("magic", 0).finish(), value.finish()};
}

}  // namespace registry
