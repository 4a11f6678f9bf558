#pragma once
#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "services/registry/core/model.h"
#include "services/registry/formats/json_text.h"

/// The client's side of the REST API, for this registry and any other that has Confluent's routes.
namespace registry::remote {

struct SubjectVersion {
    std::string subject;
    int32_t version = kLatest;

    auto operator<=>(const SubjectVersion&) const = default;
};
/// "orders-value version 2"
std::string version_text(const SubjectVersion&);

struct RegisteredSchema {
    /// After a look-up by id, the subject may be only the scope of a context.
    SubjectVersion name = {};
    int32_t id = 0;
    SchemaType type = SchemaType::Avro;
    std::string text = {};
    std::vector<Reference> references = {};
    /// JSON with sorted keys; empty if there is none.
    std::string metadata = {};
    std::string rule_set = {};
    bool deleted = false;

    /// The version that one of `references` names, with its context.
    SubjectVersion resolve(const Reference&) const;
};

/// For one segment of a path, or one value of a query.
std::string percent_encoded(std::string_view text);
/// "/subjects/SUBJECT"
std::string subject_path(std::string_view subject);
/// "/subjects/SUBJECT/versions/N"
std::string version_path(const SubjectVersion&);
std::string id_path(int32_t id, std::string_view context);
/// "/config/SCOPE" for "config"; an empty scope is the whole registry.
std::string scope_path(std::string_view resource, std::string_view scope);

/// These fail with kDataLoss if a response does not have the expected form.
base::Result<OrderedJson> parse_response(std::string_view body);
/// `requested` stands in for the subject and version if the response has none.
base::Result<RegisteredSchema> read_schema(const OrderedJson&, const SubjectVersion& requested);
base::Result<std::vector<std::string>> read_names(const OrderedJson&);
base::Result<std::vector<int32_t>> read_versions(const OrderedJson&);
/// Empty, or 0, unless `object` has such a field of that type.
std::string text_field(const OrderedJson& object, const char* name);
int32_t number_field(const OrderedJson& object, const char* name);

/// The body of a registration, look-up or compatibility check. It has an id and a version only if
/// the schema has an id.
OrderedJson request_body(const RegisteredSchema&);
OrderedJson references_json(const RegisteredSchema&);

}  // namespace registry::remote
