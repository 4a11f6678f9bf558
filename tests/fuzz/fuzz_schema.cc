// Any schema is either parsed or rejected with a message, and so is any record of it. An input is
// a letter for the type (A, P or J) and four parts with NULs between them: a schema, a second
// schema, a record as JSON, and a payload.
#include <algorithm>
#include <array>

#include "common/base/check.h"
#include "common/base/utf8.h"
#include "services/registry/formats/schema.h"

namespace {

using namespace registry;

constexpr Limits kFuzzLimits{.max_bytes = size_t{64} << 10};

bool succeeded(const base::Status& status) {
    const bool is_expected = absl::IsInvalidArgument(status) || absl::IsResourceExhausted(status) ||
                             absl::IsFailedPrecondition(status);
    CHECK(status.ok() || (is_expected && !status.message().empty())) << status;
    return status.ok();
}

/// Registering the text that the registry returns must not make a new version.
void check_texts(const Schema& schema, std::span<const ResolvedReference> references) {
    for (const auto form : {&Schema::canonical_text, &Schema::normalized_text}) {
        const std::string text = (schema.*form)();
        const auto again = parse_schema(schema.type(), {text, references, Strictness::Stored});
        CHECK(again.ok()) << text << again.status();
        CHECK(((**again).*form)() == text) << text;
    }
    CHECK(!schema.resolved_text().empty());
    for (const std::string& warning : schema.warnings()) CHECK(!warning.empty());
}

/// Protobuf has a second parser, for descriptors, whose nested messages may have other indexes.
void check_serialized_text(const Schema& schema, std::span<const ResolvedReference> references) {
    const std::string text = schema.serialized_text();
    const auto again = parse_schema(schema.type(), {text, references, Strictness::Stored});
    if (succeeded(again.status()) && (*again)->normalized_text() == schema.normalized_text())
        (*again)->match_indexes(schema);
}

void check_comparison(const Schema& reader, const Schema& writer, const CompareOptions& options) {
    Budget budget(100'000);
    const auto found = reader.incompatibilities(writer, options, budget);
    if (!succeeded(found.status())) return;
    CHECK(found->size() <= kMaxIncompatibilities);
    for (const Incompatibility& one : *found) CHECK(!one.cause.empty() && !one.remedy.empty());
}

void check_payload(const Schema& schema, base::View payload) {
    succeeded(schema.validate(payload));
    succeeded(schema.record_name(payload).status());
    if (const auto text = schema.to_json(payload); succeeded(text.status())) {
        CHECK(base::valid_utf8(*text) && text->find('\n') == std::string::npos) << *text;
    }
}

/// Random bytes seldom get far in a decoder, so it also gets the encoder's, as does `other`'s.
void check_records(const Schema& schema, const SchemaPtr& other, std::string_view json,
                   base::View payload) {
    check_payload(schema, payload);
    const auto encoded = schema.from_json(json, "");
    if (!succeeded(encoded.status())) return;
    const base::Status valid = schema.validate(*encoded);
    CHECK(valid.ok() || absl::IsResourceExhausted(valid)) << valid;
    check_payload(schema, *encoded);
    if (other) check_payload(*other, *encoded);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    if (size == 0) return 0;
    const SchemaType type = data[0] == 'A'   ? SchemaType::Avro
                            : data[0] == 'P' ? SchemaType::Protobuf
                                             : SchemaType::Json;
    std::string_view rest(reinterpret_cast<const char*>(data) + 1, size - 1);
    std::array<std::string_view, 3> parts;
    for (std::string_view& part : parts) {
        part = rest.substr(0, rest.find('\0'));
        rest.remove_prefix(std::min(part.size() + 1, rest.size()));
    }

    // If the schema is invalid alone, it may be valid with the second one as the reference "other".
    std::vector<ResolvedReference> references;
    auto schema = parse_schema(type, {parts[0]}, kFuzzLimits);
    if (!succeeded(schema.status())) {
        references.push_back({"other", std::string(parts[1])});
        schema = parse_schema(type, {parts[0], references}, kFuzzLimits);
    }
    const auto stored = parse_schema(type, {parts[1], {}, Strictness::Stored}, kFuzzLimits);
    if (succeeded(schema.status())) {
        check_texts(**schema, references);
        if (type == SchemaType::Protobuf) check_serialized_text(**schema, references);
        check_records(**schema, stored.value_or(nullptr), parts[2], base::as_bytes(rest));
    }
    if (!succeeded(stored.status())) return 0;
    check_records(**stored, schema.value_or(nullptr), parts[2], base::as_bytes(rest));
    if (!schema.ok()) return 0;
    check_comparison(**schema, **stored, {.reader_is_new = true});
    check_comparison(**stored, **schema, {.reader_is_new = false});
    if (type == SchemaType::Json) check_comparison(**schema, **stored, {.lenient = true});
    return 0;
}
