#pragma once
#include <functional>
#include <string>

#include "services/registry/remote/resources.h"

namespace registry::remote {

using FetchVersion = std::function<base::Result<RegisteredSchema>(const SubjectVersion&)>;

/// Parses a schema as a stored one, after fetching its direct and indirect references.
base::Result<SchemaPtr> load_schema(const RegisteredSchema& root, const FetchVersion& fetch);

/// A key or value as JSON, with what is needed to encode it again.
struct DecodedField {
    std::string json;
    std::string message;  // the full name of a Protobuf message; empty in other formats
};
base::Result<DecodedField> decode_field(const Schema&, base::View payload);

}  // namespace registry::remote
