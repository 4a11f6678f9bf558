#pragma once
#include <gmock/gmock.h>

#include <algorithm>

#include "base/check.h"
#include "registry/formats/avro/avro.h"

/// For tests, which write JSON with single quotes.
namespace registry::avro::test {

inline std::string json(std::string text) {
    std::replace(text.begin(), text.end(), '\'', '"');
    return text;
}

inline std::string record(const std::string& fields, const std::string& name = "R") {
    return "{'type':'record','name':'" + name + "','fields':[" + fields + "]}";
}

/// A record whose only field is `f`.
inline std::string with_field(const std::string& type, const std::string& attributes = "") {
    return record("{'name':'f','type':" + type + attributes + "}");
}

inline base::Result<SchemaPtr> try_parse(const std::string& text,
                                         const std::vector<std::string>& references = {},
                                         Strictness strictness = Strictness::New) {
    std::vector<ResolvedReference> resolved;
    for (const std::string& reference : references) resolved.push_back({"shared", json(reference)});
    return parse_avro({json(text), resolved, strictness}, {});
}

inline SchemaPtr schema(const std::string& text, const std::vector<std::string>& references = {}) {
    auto parsed = try_parse(text, references);
    CHECK(parsed.ok()) << parsed.status();
    return *parsed;
}

/// Records T0 to T`last`, each with two fields of the one before, so that T`last` has 2^`last`
/// leaves. Their definitions don't nest.
inline std::string doubling_records(int last, const std::string& leaf_fields) {
    std::string text = record(leaf_fields, "T0");
    for (int i = 1; i <= last; ++i) {
        const std::string type = "'type':'T" + std::to_string(i - 1) + "'}";
        std::string fields = "{'name':'a'," + type;
        fields.append(",{'name':'b',").append(type);
        text += "," + record(fields, "T" + std::to_string(i));
    }
    return text;
}

inline testing::Matcher<base::Status> is_error(absl::StatusCode code, const std::string& part) {
    return testing::AllOf(testing::Property(&base::Status::code, code),
                          testing::ResultOf(base::message, testing::HasSubstr(json(part))));
}
inline testing::Matcher<base::Status> is_invalid(const std::string& part) {
    return is_error(absl::StatusCode::kInvalidArgument, part);
}
inline testing::Matcher<base::Status> exceeds(const std::string& part) {
    return is_error(absl::StatusCode::kResourceExhausted, part);
}

}  // namespace registry::avro::test
