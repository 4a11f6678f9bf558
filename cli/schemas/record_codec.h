#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "cli/schemas/registry_client.h"
#include "cli/terminal/record_text.h"

namespace cli {

/// The parsed schemas of one context by id, each fetched once.
class SchemasById {
  public:
    SchemasById(RegistryClient client, std::string context)
        : client_(std::move(client)), context_(std::move(context)) {}

    /// Fails if the registry does. An unknown id and a schema that can't be parsed are results.
    base::Status load(int32_t id);
    /// After load().
    const base::Result<registry::SchemaPtr>& at(int32_t id) const { return schemas_.at(id); }
    /// Bounds the memory: it may forget all ids.
    void trim();

  private:
    RegistryClient client_;
    std::string context_;
    std::map<int32_t, base::Result<registry::SchemaPtr>> schemas_;
};

/// Turns the keys and values that start with a schema's id into JSON.
class RecordDecoder {
  public:
    RecordDecoder(SchemasById schemas, bool keys, bool values)
        : schemas_(std::move(schemas)), keys_(keys), values_(values) {}

    /// Fetches the record's schemas. Fails with kFailedPrecondition if the registry does.
    base::Status prepare(const RecordView&);
    /// After prepare(). The record then points into this decoder, until the next call. A key or
    /// value that can't be decoded stays as it is, and the result has the cause.
    base::Status decode(RecordView&);

  private:
    base::Status decode_part(std::optional<std::string_view>& bytes, std::optional<SchemaTag>& tag,
                             std::string& json) const;

    SchemasById schemas_;
    bool keys_;
    bool values_;
    std::string key_json_;
    std::string value_json_;
};

/// The options of `produce` that choose the schema of keys, or of values.
struct SchemaChoice {
    std::string schema;   // "latest", "VERSION" or "id:ID"; empty: none
    std::string subject;  // empty: the topic's
    std::string message;  // of Protobuf; empty: the first
};

/// Encodes the keys, or the values, of one topic from JSON.
class FieldEncoder {
  public:
    /// `part` is "key" or "value". Fetches the chosen schema, if there is one.
    static base::Result<FieldEncoder> open(RegistryClient, const SchemaChoice&,
                                           const std::string& part, const std::string& topic,
                                           const std::string& context);

    /// The chosen schema takes precedence over `tag`; one of them must be set.
    base::Result<std::string> encode(std::string_view json, const std::optional<SchemaTag>& tag);

  private:
    FieldEncoder(SchemasById schemas, std::string part, SchemaTag chosen)
        : schemas_(std::move(schemas)), part_(std::move(part)), chosen_(std::move(chosen)) {}

    SchemasById schemas_;
    std::string part_;
    SchemaTag chosen_;  // id 0: none
};

}  // namespace cli
