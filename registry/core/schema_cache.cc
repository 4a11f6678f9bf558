#include "registry/core/schema_cache.h"

#include <fmt/format.h>

#include <set>
#include <utility>

#include "registry/core/subject.h"

namespace registry {

namespace {

/// Counts for each entry, so that many tiny schemas can't fill memory either.
constexpr size_t kCacheEntryBytes = 256;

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
    ASSIGN_OR_RETURN(const std::vector<ResolvedReference> references,
                     resolve_references(state, version.subject, stored.references, limits_));
    Parsed parsed{.bytes = stored.text.size()};
    for (const ResolvedReference& reference : references) parsed.bytes += reference.text.size();
    ASSIGN_OR_RETURN(
        parsed.schema,
        parse_schema(stored.type, {stored.text, references, Strictness::Stored}, limits_));

    entries_.push_front({version.schema, parsed});
    by_schema_[&stored] = entries_.begin();
    bytes_ += parsed.bytes + kCacheEntryBytes;
    while (bytes_ > max_bytes_) {
        bytes_ -= entries_.back().parsed.bytes + kCacheEntryBytes;
        by_schema_.erase(entries_.back().stored.get());
        entries_.pop_back();
    }
    return parsed;
}

}  // namespace registry
