#pragma once
#include <fmt/core.h>
#include <gmock/gmock.h>

#include <algorithm>
#include <string>
#include <vector>

#include "services/registry/formats/json/json_schema.h"

/// The texts of these tests have ' in place of ".
namespace registry::json_schema {

inline std::string requoted(std::string text) {
    std::replace(text.begin(), text.end(), '\'', '"');
    return text;
}

inline std::string in_draft(std::string_view draft, const std::string& keywords) {
    return fmt::format("{{'$schema':'https://json-schema.org/{}/schema',{}}}", draft, keywords);
}
inline std::string in_2020(const std::string& keywords) {
    return in_draft("draft/2020-12", keywords);
}

inline base::Result<SchemaPtr> try_parse(const std::string& text,
                                         std::vector<ResolvedReference> references = {},
                                         Strictness strictness = Strictness::New) {
    for (ResolvedReference& reference : references) reference.text = requoted(reference.text);
    return parse_json_schema({requoted(text), references, strictness}, {});
}

inline SchemaPtr parsed(const std::string& text, std::vector<ResolvedReference> references = {},
                        Strictness strictness = Strictness::New) {
    const base::Result<SchemaPtr> schema = try_parse(text, std::move(references), strictness);
    EXPECT_TRUE(schema.ok()) << text << ": " << schema.status();
    return schema.ok() ? *schema : *try_parse("false");
}

/// Empty if the record is valid.
inline std::string violation(const SchemaPtr& schema, const std::string& record) {
    return base::message(schema->validate(base::as_bytes(requoted(record))));
}

/// `count` texts separated by commas, in which {0} is the number of each and {1} the next.
inline std::string repeated(size_t count, std::string_view format) {
    std::string text;
    for (size_t i = 0; i < count; ++i)
        text += (i == 0 ? "" : ",") + fmt::format(fmt::runtime(format), i, i + 1);
    return text;
}

}  // namespace registry::json_schema
