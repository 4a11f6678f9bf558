#pragma once
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "services/registry/formats/schema.h"

namespace registry {

/// Stands for the highest version that is not deleted.
inline constexpr int32_t kLatest = -1;

/// The MD5 of a schema's content, as Confluent computes it. The same in every context and registry.
using Guid = std::array<uint8_t, 16>;

struct Reference {
    std::string name;
    std::string subject;  // as sent; see referenced_subject()
    int32_t version = 0;

    auto operator<=>(const Reference&) const = default;
};

/// The content that an id stands for.
struct StoredSchema {
    SchemaType type = SchemaType::Avro;
    Guid guid = {};
    std::string text;
    std::vector<Reference> references;
    std::string metadata;  // a JSON object, or empty
    std::string rule_set;  // a JSON object, or empty
    /// Equal for equal metadata and rules, apart from `confluent:version`; see annotations.h.
    Guid annotations = {};
};
using StoredSchemaPtr = std::shared_ptr<const StoredSchema>;

/// Whether two schemas are the same, so that they can have one id.
bool same_content(const StoredSchema&, const StoredSchema&);

/// A schema registered under a subject.
struct Version {
    std::string subject;  // qualified; see subject.h
    int32_t number = 0;
    int32_t id = 0;        // unique in the subject's context
    bool deleted = false;  // softly: the id still resolves
    StoredSchemaPtr schema;
};

/// Returns the size of the schema's text, references, metadata and rules.
size_t text_bytes(const StoredSchema&);
/// Estimates of the memory in a State. Versions with one id share their schema.
size_t schema_memory(const StoredSchema&);
size_t version_memory(const Version&);  // without its schema

enum class Compatibility : uint8_t {
    none,
    backward,
    backward_transitive,
    forward,
    forward_transitive,
    full,
    full_transitive,
};
/// Confluent's spelling: "BACKWARD_TRANSITIVE". Parsing ignores case.
std::string_view name(Compatibility);
std::optional<Compatibility> compatibility_named(std::string_view);

enum class Mode : uint8_t {
    read_write,
    read_only,
    read_only_override,  // like read_only; it also overrides the modes of narrower scopes
    import,
};
/// Confluent's spelling: "READWRITE". Parsing ignores case.
std::string_view name(Mode);
std::optional<Mode> mode_named(std::string_view);

/// Configures a subject, a context or the registry. An absent field is inherited.
struct Config {
    std::optional<Compatibility> compatibility;
    std::optional<bool> normalize;
    std::optional<bool> lenient;  // compatibilityPolicy: LENIENT or STRICT

    bool operator==(const Config&) const = default;
};

/// A record of `_schemas`.
struct Record {
    std::string key;
    std::optional<std::string> value;  // absent: a tombstone

    bool operator==(const Record&) const = default;
};

/// The same on every broker, or their verdicts differ.
struct Options {
    Compatibility default_compatibility = Compatibility::backward;
    Limits limits;
    /// All comparisons of one request may take this many steps; see Budget.
    uint64_t max_comparison_steps = 2'000'000;
    /// One request may compare with this many bytes of stored schemas, references included.
    size_t max_compared_bytes = size_t{16} << 20;
    /// Key and value. Must be less than the `max.message.bytes` of `_schemas`.
    size_t max_record_bytes = 1'000'000;
    /// These four count soft-deleted versions too.
    size_t max_versions_per_subject = 10'000;
    size_t max_versions = 1'000'000;
    size_t max_subject_memory_bytes = size_t{32} << 20;  // schema.registry.subject.max.bytes
    size_t max_memory_bytes = size_t{256} << 20;         // schema.registry.max.bytes
    /// Subjects that have a config or a mode, or once had a version or one of these removed.
    size_t max_subject_settings = 1'000'000;
    size_t max_contexts = 1000;
};

}  // namespace registry
