#include "services/registry/core/guid.h"

#include <openssl/evp.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "common/base/check.h"
#include "services/registry/core/json_reader.h"

namespace registry {

namespace {

using JsonValue = boost::json::value;

/// Appends the strings in a value. Confluent keeps maps and lists of tags sorted, so their order in
/// the request doesn't count.
void append_sorted(std::string& out, const JsonValue* value) {
    if (!value || value->is_null()) return;
    if (value->is_string()) {
        out.append(value->get_string().data(), value->get_string().size());
    } else if (value->is_object()) {
        std::map<std::string_view, const JsonValue*> members;
        for (const auto& member : value->get_object()) members[member.key()] = &member.value();
        for (const auto& [key, member] : members) append_sorted(out.append(key), member);
    } else if (value->is_array()) {
        std::set<std::string> items;
        for (const JsonValue& item : value->get_array()) {
            std::string text;
            append_sorted(text, &item);
            items.insert(std::move(text));
        }
        for (const std::string& item : items) out += item;
    } else {
        out += boost::json::serialize(*value);
    }
}

/// Both were serialized by ObjectReader::object_text(), so they parse.
void append_metadata(std::string& out, std::string_view text) {
    const JsonValue metadata = boost::json::parse(text);
    for (const char* key : {"tags", "properties", "sensitive"})
        append_sorted(out, find_member(metadata, key));
}

void append_rules(std::string& out, std::string_view text) {
    const JsonValue rule_set = boost::json::parse(text);
    for (const char* kind : {"migrationRules", "domainRules", "encodingRules"}) {
        const JsonValue* rules = find_member(rule_set, kind);
        if (!rules || !rules->is_array()) continue;
        for (const JsonValue& rule : rules->get_array()) {
            for (const char* key : {"name", "doc", "kind", "mode", "type", "tags", "params", "expr",
                                    "onSuccess", "onFailure"})
                append_sorted(out, find_member(rule, key));
            const JsonValue* disabled = find_member(rule, "disabled");
            if (disabled && disabled->is_bool() && disabled->get_bool()) out += '\1';
        }
    }
}

Guid md5_of(std::string_view bytes) {
    // Fetched once, as a fetch takes longer than hashing a schema. MD5 only names content here, so
    // it is wanted also where FIPS is the default.
    static const EVP_MD* const md5 = EVP_MD_fetch(nullptr, "MD5", "-fips");
    Guid digest = {};
    CHECK(md5 && EVP_Digest(bytes.data(), bytes.size(), digest.data(), nullptr, md5, nullptr) == 1)
        << "OpenSSL has no MD5";
    return digest;
}

constexpr std::array<size_t, 4> kDashPositions = {8, 13, 18, 23};

}  // namespace

Guid compute_guid(const StoredSchema& schema) {
    std::string bytes = schema.text;
    for (const Reference& reference : schema.references) {
        bytes.append(reference.name).append(reference.subject);
        for (const int shift : {24, 16, 8, 0})
            bytes += static_cast<char>(reference.version >> shift);
    }
    if (!schema.metadata.empty()) append_metadata(bytes += '\1', schema.metadata);
    if (!schema.rule_set.empty()) append_rules(bytes += '\1', schema.rule_set);
    return md5_of(bytes);
}

std::string guid_text(const Guid& guid) {
    std::string text = absl::BytesToHexString(std::string(guid.begin(), guid.end()));
    for (const size_t position : kDashPositions) text.insert(position, 1, '-');
    return text;
}

std::optional<Guid> parse_guid(std::string_view text) {
    std::string digits(text);
    std::erase(digits, '-');
    Guid guid = {};
    if (digits.size() != 2 * guid.size() ||
        !std::all_of(digits.begin(), digits.end(), absl::ascii_isxdigit))
        return std::nullopt;
    const std::string bytes = absl::HexStringToBytes(digits);
    std::copy(bytes.begin(), bytes.end(), guid.begin());
    return guid;
}

}  // namespace registry
