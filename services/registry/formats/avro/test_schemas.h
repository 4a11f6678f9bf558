#pragma once
#include <fmt/core.h>
#include <gmock/gmock.h>

#include <algorithm>

#include "absl/strings/escaping.h"
#include "common/base/check.h"
#include "services/registry/formats/avro/avro.h"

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

inline std::string logical(const std::string& type, const std::string& name) {
    return "{'type':'" + type + "','logicalType':'" + name + "'}";
}

inline std::string decimal(int precision, int scale) {
    return fmt::format("{{'type':'bytes','logicalType':'decimal','precision':{},'scale':{}}}",
                       precision, scale);
}

/// Named F. `attributes` starts with a comma.
inline std::string fixed(int size, const std::string& attributes) {
    return fmt::format("{{'type':'fixed','name':'F','size':{}{}}}", size, attributes);
}

inline std::string fixed_decimal(int size, int precision, int scale) {
    return fixed(
        size, fmt::format(",'logicalType':'decimal','precision':{},'scale':{}", precision, scale));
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

inline base::Bytes from_hex(const std::string& hex) {
    const std::string text = absl::HexStringToBytes(hex);
    const base::View bytes = base::as_bytes(text);
    return {bytes.begin(), bytes.end()};
}

/// The payload in hex, or the error.
inline std::string encoded(const std::string& type, const std::string& value) {
    const auto payload = schema(type)->from_json(json(value), "");
    return payload.ok() ? absl::BytesToHexString(std::string(base::as_text(*payload)))
                        : base::message(payload.status());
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
