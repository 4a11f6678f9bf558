#include "services/registry/core/model.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "services/registry/core/subject.h"

namespace registry {

namespace {

// In the order of the enums.
constexpr std::array<std::string_view, 7> kCompatibilityNames = {
    "NONE", "BACKWARD",       "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE",
    "FULL", "FULL_TRANSITIVE"};
constexpr std::array<std::string_view, 4> kModeNames = {"READWRITE", "READONLY",
                                                        "READONLY_OVERRIDE", "IMPORT"};

/// The allocations and index entries besides the texts.
constexpr size_t kSchemaOverhead = 256;
constexpr size_t kVersionOverhead = 256;
constexpr size_t kReferenceOverhead = 128;

template <class Enum, size_t N>
std::optional<Enum> enum_named(const std::array<std::string_view, N>& names,
                               std::string_view text) {
    const auto found =
        std::find(names.begin(), names.end(), absl::AsciiStrToUpper(std::string(text)));
    if (found == names.end()) return std::nullopt;
    return static_cast<Enum>(found - names.begin());
}

}  // namespace

bool same_content(const StoredSchema& a, const StoredSchema& b) {
    // The GUID stands for metadata and rules, whose text can differ in the order of keys.
    return a.guid == b.guid && a.type == b.type && a.text == b.text && a.references == b.references;
}

size_t text_bytes(const StoredSchema& schema) {
    size_t bytes = schema.text.size() + schema.metadata.size() + schema.rule_set.size();
    for (const Reference& reference : schema.references)
        bytes += sizeof reference + reference.name.size() + reference.subject.size();
    return bytes;
}

size_t schema_memory(const StoredSchema& schema) { return kSchemaOverhead + text_bytes(schema); }

size_t version_memory(const Version& version) {
    size_t bytes = kVersionOverhead + version.subject.size();
    // The index of references has each target's name with its context.
    for (const Reference& reference : version.schema->references)
        bytes += kReferenceOverhead + context_of(version.subject).size() + reference.subject.size();
    return bytes;
}

std::string_view name(Compatibility level) {
    return kCompatibilityNames.at(static_cast<size_t>(level));
}

std::optional<Compatibility> compatibility_named(std::string_view text) {
    return enum_named<Compatibility>(kCompatibilityNames, text);
}

std::string_view name(Mode mode) { return kModeNames.at(static_cast<size_t>(mode)); }

std::optional<Mode> mode_named(std::string_view text) { return enum_named<Mode>(kModeNames, text); }

}  // namespace registry
