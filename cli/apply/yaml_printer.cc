#include <yaml.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "absl/strings/ascii.h"
#include "cli/apply/yaml.h"
#include "common/base/check.h"

namespace cli::yaml {
namespace {

yaml_scalar_style_t string_style(const std::string& text) {
    static const std::set<std::string> keywords{"y",   "n",    "yes",   "no",  "on",
                                                "off", "true", "false", "null"};
    if (text.find('\n') != std::string::npos) return YAML_LITERAL_SCALAR_STYLE;
    const bool is_word =
        absl::ascii_isalpha(text[0]) && !keywords.contains(absl::AsciiStrToLower(text));
    return is_word ? YAML_ANY_SCALAR_STYLE : YAML_SINGLE_QUOTED_SCALAR_STYLE;
}

/// Returns the node's index in the document.
base::Result<int> add_node(yaml_document_t& document, const Json& value) {
    if (value.is_primitive()) {
        const std::string text = value.is_string() ? value.get<std::string>() : value.dump();
        const int scalar = yaml_document_add_scalar(
            &document, nullptr, reinterpret_cast<const yaml_char_t*>(text.data()),
            static_cast<int>(text.size()),
            value.is_string() ? string_style(text) : YAML_PLAIN_SCALAR_STYLE);
        if (scalar != 0) return scalar;
        return base::precondition("can't write '" + text + "' as YAML, because it is not UTF-8");
    }
    if (value.is_array()) {
        const bool is_flat = value.empty() || value.front().is_primitive();
        const int list = yaml_document_add_sequence(
            &document, nullptr, is_flat ? YAML_FLOW_SEQUENCE_STYLE : YAML_BLOCK_SEQUENCE_STYLE);
        for (const Json& item : value) {
            ASSIGN_OR_RETURN(const int child, add_node(document, item));
            CHECK(yaml_document_append_sequence_item(&document, list, child) == 1);
        }
        return list;
    }
    const int map = yaml_document_add_mapping(&document, nullptr, YAML_BLOCK_MAPPING_STYLE);
    for (const auto& entry : value.items()) {
        ASSIGN_OR_RETURN(const int key, add_node(document, entry.key()));
        ASSIGN_OR_RETURN(const int child, add_node(document, entry.value()));
        CHECK(yaml_document_append_mapping_pair(&document, map, key, child) == 1);
    }
    return map;
}

int append_output(void* text, unsigned char* bytes, size_t size) {
    static_cast<std::string*>(text)->append(reinterpret_cast<const char*>(bytes), size);
    return 1;
}

}  // namespace

base::Result<std::string> print(const Json& value) {
    yaml_document_t document;
    CHECK(yaml_document_initialize(&document, nullptr, nullptr, nullptr, 1, 1) == 1);
    if (const auto root = add_node(document, value); !root.ok()) {
        yaml_document_delete(&document);
        return root.status();
    }
    std::string out;
    yaml_emitter_t emitter;
    CHECK(yaml_emitter_initialize(&emitter) == 1);
    yaml_emitter_set_output(&emitter, append_output, &out);
    yaml_emitter_set_unicode(&emitter, 1);
    yaml_emitter_set_width(&emitter, -1);
    CHECK(yaml_emitter_dump(&emitter, &document) == 1);  // deletes the document
    yaml_emitter_delete(&emitter);
    return out;
}

}  // namespace cli::yaml
