#include "services/registry/core/schema_cache.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "services/registry/core/subject.h"

namespace registry {

namespace {

/// A parsed schema counts as this large, however small it is.
constexpr size_t kMinParsedBytes = 4 << 10;

/// A high estimate of the longest full name in a Protobuf text. Each declaration holds copies of
/// its own.
size_t full_name_bytes(std::string_view text) {
    constexpr size_t limit = 512;
    size_t word = 0, longest_word = 0, depth = 0, max_depth = 0;
    for (const char c : text) {
        word = absl::ascii_isalnum(c) || c == '_' || c == '.' ? word + 1 : 0;
        if (c == '{') ++depth;
        if (c == '}' && depth > 0) --depth;
        longest_word = std::max(longest_word, word);
        max_depth = std::max(max_depth, depth);
    }
    return std::min(limit, longest_word * (max_depth + 1));
}

/// The memory of a parsed text follows the number of its values or declarations more than its size.
size_t parsed_text_bytes(SchemaType type, std::string_view text) {
    constexpr std::string_view punctuation = "{[,:;=";
    size_t parts = std::ranges::count_if(
        text, [&](char c) { return punctuation.find(c) != std::string_view::npos; });
    if (type != SchemaType::Protobuf) return 4 * text.size() + 160 * parts;
    const bool is_base64 = text.find_first_of("{;") == std::string_view::npos;
    if (is_base64) parts = text.size() / 16;
    return 4 * text.size() + (768 + 3 * full_name_bytes(text)) * parts;
}

/// A schema whose references are being resolved.
struct Referrer {
    std::string_view subject;
    const std::vector<Reference>* references = nullptr;
    ResolvedReference own = {};
    size_t next = 0;
};

}  // namespace

base::Result<std::vector<ResolvedReference>> resolve_references(
    const State& state, std::string_view subject, const std::vector<Reference>& references,
    const Limits& limits) {
    std::vector<ResolvedReference> resolved;
    std::set<std::string_view>
        names;  // the first reference with a name counts; it also ends cycles
    size_t bytes = 0;
    std::vector<Referrer> path = {{subject, &references}};
    while (true) {
        Referrer& referrer = path.back();
        if (referrer.next == referrer.references->size()) {
            if (path.size() == 1) return resolved;
            resolved.push_back(std::move(referrer.own));
            path.pop_back();
            continue;
        }
        const Reference& reference = (*referrer.references)[referrer.next++];
        if (!names.insert(reference.name).second) continue;
        const Version* target =
            state.find(referenced_subject(referrer.subject, reference.subject), reference.version);
        if (!target)
            return base::invalid(
                fmt::format("it refers to version {} of subject '{}', which "
                            "does not exist; register that schema first",
                            reference.version, reference.subject));
        const StoredSchema& schema = *target->schema;
        bytes += schema.text.size();
        if (names.size() > limits.max_references || bytes > limits.max_bytes)
            return base::exhausted(
                fmt::format("its direct and indirect references exceed {} schemas or {} bytes; "
                            "refer to fewer or smaller schemas",
                            limits.max_references, limits.max_bytes));
        path.push_back({target->subject, &schema.references, {reference.name, schema.text}});
    }
}

base::Result<SchemaCache::Parsed> SchemaCache::parse(const State& state, const Version& version) {
    const StoredSchema& stored = *version.schema;
    if (const auto found = by_schema_.find(&stored); found != by_schema_.end()) {
        entries_.splice(entries_.begin(), entries_, found->second);
        return found->second->parsed;
    }
    if (!time_limit_.allows_long_work()) return out_of_time(time_limit_);
    ASSIGN_OR_RETURN(const std::vector<ResolvedReference> references,
                     resolve_references(state, version.subject, stored.references, limits_));
    Parsed parsed{.bytes = stored.text.size(),
                  .memory_bytes = kMinParsedBytes + parsed_text_bytes(stored.type, stored.text)};
    for (const ResolvedReference& reference : references) {
        parsed.bytes += reference.text.size();
        parsed.memory_bytes += parsed_text_bytes(stored.type, reference.text);
    }
    ASSIGN_OR_RETURN(
        parsed.schema,
        parse_schema(stored.type, {stored.text, references, Strictness::Stored}, limits_));
    parsed.memory_bytes += parsed.schema->pattern_bytes();

    entries_.push_front({version.schema, parsed});
    by_schema_[&stored] = entries_.begin();
    bytes_ += parsed.memory_bytes;
    while (bytes_ > max_bytes_ && entries_.size() > 1) {
        bytes_ -= entries_.back().parsed.memory_bytes;
        by_schema_.erase(entries_.back().stored.get());
        entries_.pop_back();
    }
    return parsed;
}

}  // namespace registry
