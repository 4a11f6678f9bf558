#include "services/registry/core/candidate.h"

#include <fmt/format.h>

#include <algorithm>

#include "services/registry/core/annotations.h"
#include "services/registry/core/guid.h"
#include "services/registry/core/settings.h"
#include "services/registry/core/subject.h"

namespace registry {

namespace {

/// A stored text can differ from its canonical form: it was imported, or it was registered without
/// normalization, or it has references that the client has written inline. Finding it takes
/// parsing, which is bounded to the latest versions.
constexpr size_t kMaxEquivalenceVersions = 100;
constexpr size_t kMaxEquivalenceBytes = size_t{2} << 20;

Error missing_reference(const Reference& reference) {
    const std::string version =
        reference.version == kLatest ? "a version" : fmt::format("version {}", reference.version);
    return {ErrorCode::invalid_schema,
            fmt::format("Invalid schema: reference '{}' needs {} of subject '{}', which does not "
                        "exist or is deleted. Register that schema first.",
                        reference.name, version, reference.subject)};
}

/// Replaces kLatest with a number.
std::optional<Error> pin_references(const State& state, std::string_view subject,
                                    std::vector<Reference>& references) {
    for (Reference& reference : references) {
        const auto target = find_referenced_version(
            state, referenced_subject(subject, reference.subject), reference.version);
        if (!target) return missing_reference(reference);
        reference.version = (*target)->number;
    }
    return std::nullopt;
}

/// In Confluent's order, and each once.
std::vector<Reference> normalized(std::vector<Reference> references) {
    std::sort(references.begin(), references.end(), [](const Reference& a, const Reference& b) {
        return std::tie(a.subject, a.version, a.name) < std::tie(b.subject, b.version, b.name);
    });
    references.erase(std::unique(references.begin(), references.end()), references.end());
    return references;
}

bool same_annotations(const Version& version, const Candidate& candidate) {
    return version.schema->annotations == candidate.canonical.annotations &&
           candidate.version_property.value_or(version.number) == version.number;
}

/// Call after the texts or the annotations have changed.
void update_digests(Candidate& candidate) {
    StoredSchema& sent = candidate.as_sent;
    StoredSchema& canonical = candidate.canonical;
    canonical.annotations = sent.annotations = digest_annotations(sent);
    sent.guid = compute_guid(sent);
    const bool is_canonical =
        sent.text == canonical.text && sent.references == canonical.references;
    canonical.guid = is_canonical ? sent.guid : compute_guid(canonical);
}

/// People register a .proto file, and serializers then send its descriptor, or a text printed from
/// that. These are equal only when normalized.
bool ignores_order(const Candidate& candidate) {
    return candidate.normalize || candidate.canonical.type == SchemaType::Protobuf;
}

/// Recognizes the candidate in stored schemas whose text differs.
class Equivalence {
  public:
    Equivalence(const Candidate& candidate, const Limits& limits)
        : limits_(limits),
          normalize_(ignores_order(candidate)),
          text_(normalize_ ? candidate.parsed->normalized_text() : candidate.canonical.text),
          references_(ordered(candidate.canonical.references)) {}

    bool matches(const StoredSchema& stored, const Schema& parsed) const {
        // Without references, the candidate has them inline (Avro) or built in (Protobuf).
        if (!references_.empty() && ordered(stored.references) != references_) return false;
        if (references_.empty() && !stored.references.empty() && stored.type == SchemaType::Avro)
            return matches_inline(parsed.resolved_text());
        return (normalize_ ? parsed.normalized_text() : parsed.canonical_text()) == text_;
    }

  private:
    bool matches_inline(const std::string& resolved) const {
        if (!normalize_) return resolved == text_;
        const auto whole =
            parse_schema(SchemaType::Avro, {resolved, {}, Strictness::Stored}, limits_);
        return whole.ok() && (*whole)->normalized_text() == text_;
    }

    std::vector<Reference> ordered(const std::vector<Reference>& references) const {
        return normalize_ ? normalized(references) : references;
    }

    const Limits& limits_;
    bool normalize_;
    std::string text_;
    std::vector<Reference> references_;
};

struct Match {
    const Version* version = nullptr;
    IndexMatch indexes = IndexMatch::OtherMessage;

    bool is_better_than(const Match& other) const {
        return version && (!other.version || indexes < other.indexes);
    }
};

/// `versions` is in descending order.
Match find_equivalent(const Workspace& work, const Candidate& candidate,
                      std::vector<const Version*> versions) {
    if (!candidate.any_annotations)
        std::erase_if(versions, [&](const Version* v) { return !same_annotations(*v, candidate); });
    if (versions.empty()) return {};
    versions.resize(std::min(versions.size(), kMaxEquivalenceVersions));
    const Equivalence equivalence(candidate, work.options.limits);
    Match best;
    size_t bytes = 0;
    for (const Version* version : versions) {
        if (bytes > kMaxEquivalenceBytes || best.indexes == IndexMatch::Same) break;
        const StoredSchema& stored = *version->schema;
        if (stored.type != candidate.canonical.type) continue;
        const auto parsed = work.cache.parse(work.state, *version);
        bytes += parsed.ok() ? parsed->bytes : stored.text.size();
        if (!parsed.ok() || !equivalence.matches(stored, *parsed->schema)) continue;
        const Match match{version, parsed->schema->match_indexes(*candidate.parsed)};
        if (match.is_better_than(best)) best = match;
    }
    return best;
}

Match find_best(const Workspace& work, const Candidate& candidate, Deleted deleted) {
    std::vector<const Version*> versions = select_versions(work.state, candidate.subject, deleted);
    std::reverse(versions.begin(), versions.end());
    for (const StoredSchema* wanted : {&candidate.canonical, &candidate.as_sent}) {
        for (const Version* version : versions) {
            if (same_content(*version->schema, *wanted)) return {version, IndexMatch::Same};
        }
        if (candidate.renumbered) break;
    }
    return find_equivalent(work, candidate, std::move(versions));
}

/// A look-up does not say which message the client will write. It is most often a top-level one, so
/// other indexes are accepted unless they select a wrong type. Serializers look an import up under
/// its path, and write no record with it.
bool is_usable(const Match& match) {
    return match.version && (match.indexes != IndexMatch::OtherMessage ||
                             match.version->subject.ends_with(".proto"));
}

Error conflicting_indexes(const Version& version) {
    return {ErrorCode::schema_not_found,
            fmt::format(
                "Schema not found in subject '{}'. Version {} has the same messages, but a map "
                "before nested messages gives them other indexes there, so their records would be "
                "decoded as a wrong type. Register this schema once (auto.register.schemas=true), "
                "or declare the maps after the nested messages. A serializer that writes only "
                "top-level messages can also set use.latest.version=true.",
                version.subject, version.number)};
}

/// The invalid names of the candidate's subject. An import can bring them in, and renaming them in
/// the next version would be incompatible.
Names inherited_names(const Workspace& work, const Candidate& candidate) {
    Names names;
    if (candidate.parsed->invalid_names().empty()) return names;
    std::vector<const Version*> versions = work.state.versions(candidate.subject);
    std::reverse(versions.begin(), versions.end());
    versions.resize(std::min(versions.size(), kMaxEquivalenceVersions));
    size_t bytes = 0;
    for (const Version* version : versions) {
        if (bytes > kMaxEquivalenceBytes) break;
        const auto parsed = work.cache.parse(work.state, *version);
        bytes += parsed.ok() ? parsed->bytes : version->schema->text.size();
        if (parsed.ok()) names.merge(parsed->schema->invalid_names());
    }
    return names;
}

/// Prefers a version that is not deleted.
Match find_for_look_up(const Workspace& work, const Candidate& candidate, Deleted deleted) {
    const Match live = find_best(work, candidate, Deleted::excluded);
    if (is_usable(live) || deleted == Deleted::excluded) return live;
    const Match among_deleted = find_best(work, candidate, Deleted::only);
    return among_deleted.is_better_than(live) ? among_deleted : live;
}

/// Why a look-up has found nothing.
Error missing_schema(const Workspace& work, Candidate candidate, Deleted deleted) {
    const auto is_annotated = [](const Version* v) { return has_annotations(*v->schema); };
    candidate.any_annotations =
        has_annotations(candidate.canonical) ||
        std::ranges::any_of(work.state.versions(candidate.subject), is_annotated);
    const Version* similar =
        candidate.any_annotations ? find_registered(work, candidate, deleted) : nullptr;
    std::string hint = "Register it";
    if (similar)
        hint = fmt::format(
            "Version {} differs only in its metadata or ruleSet. Send those too, or give the "
            "serializer use.latest.version or use.latest.with.metadata",
            similar->number);
    else if (!ignores_order(candidate))
        hint += ", or add normalize=true if it differs only in its order";
    return {ErrorCode::schema_not_found,
            fmt::format("Schema not found in subject '{}'. {}.", candidate.subject, hint)};
}

}  // namespace

Error schema_error(std::string_view summary, const base::Status& status) {
    return {absl::IsResourceExhausted(status) ? ErrorCode::too_large : ErrorCode::invalid_schema,
            fmt::format("{}: {}", summary, base::message(status))};
}

Checked<Candidate> parse_candidate(const Workspace& work, const Submission& submission) {
    const Limits& limits = work.options.limits;
    Candidate candidate{.subject = submission.subject, .as_sent = submission.content};
    StoredSchema& sent = candidate.as_sent;
    if (auto error = pin_references(work.state, candidate.subject, sent.references)) return *error;
    auto references = resolve_references(work.state, candidate.subject, sent.references, limits);
    if (!references.ok()) return schema_error("Invalid schema", references.status());
    candidate.references = *std::move(references);
    auto parsed =
        parse_schema(sent.type, {sent.text, candidate.references, Strictness::Stored}, limits);
    if (!parsed.ok()) return schema_error("Invalid schema", parsed.status());
    candidate.parsed = *std::move(parsed);
    candidate.version_property = version_property(sent.metadata);

    const Config config = effective_config(work.state, work.options, candidate.subject);
    candidate.normalize = submission.normalize || config.normalize.value_or(false);
    // The stored text must number nested messages as the sender does. Serializers count the entry
    // types that they send, except Java's, which sends a text, when it asks for normalization.
    const bool shifts = candidate.normalize && candidate.parsed->normalizing_changes_indexes();
    candidate.renumbered = shifts && submission.normalize && !candidate.parsed->is_descriptor();
    StoredSchema& canonical = candidate.canonical = sent;
    canonical.text = candidate.normalize && (!shifts || candidate.renumbered)
                         ? candidate.parsed->normalized_text()
                         : candidate.parsed->canonical_text();
    if (candidate.renumbered) {
        auto renumbered = parse_schema(
            sent.type, {canonical.text, candidate.references, Strictness::Stored}, limits);
        if (!renumbered.ok()) return schema_error("Invalid schema", renumbered.status());
        candidate.parsed = *std::move(renumbered);
    }
    if (candidate.normalize) canonical.references = normalized(sent.references);
    update_digests(candidate);
    return candidate;
}

bool inherit_annotations(const State& state, Candidate& candidate) {
    const auto latest = find_version(state, candidate.subject, kLatest, Deleted::excluded);
    if (!latest) return false;
    const StoredSchema& previous = *(*latest)->schema;
    StoredSchema& sent = candidate.as_sent;
    const bool metadata = sent.metadata.empty() && !previous.metadata.empty();
    const bool rules = sent.rule_set.empty() && !previous.rule_set.empty();
    if (!metadata && !rules) return false;
    if (metadata)
        candidate.canonical.metadata = sent.metadata = with_version_property(
            previous.metadata, int64_t{state.highest_version(candidate.subject)} + 1);
    if (rules) candidate.canonical.rule_set = sent.rule_set = previous.rule_set;
    update_digests(candidate);
    return true;
}

std::optional<Error> check_new_schema(const Workspace& work, const Candidate& candidate) {
    const StoredSchema& sent = candidate.as_sent;
    for (const Reference& reference : sent.references) {
        const std::string subject = referenced_subject(candidate.subject, reference.subject);
        if (work.state.find(subject, reference.version)->deleted)
            return missing_reference(reference);
    }
    const SchemaSource source{sent.text, candidate.references, Strictness::New,
                              inherited_names(work, candidate)};
    const auto parsed = parse_schema(sent.type, source, work.options.limits);
    if (!parsed.ok()) return schema_error("Invalid schema", parsed.status());
    return std::nullopt;
}

const Version* find_registered(const Workspace& work, const Candidate& candidate, Deleted deleted) {
    const Match match = find_best(work, candidate, deleted);
    return match.indexes == IndexMatch::Same ? match.version : nullptr;
}

Checked<const Version*> look_up(const Workspace& work, const Submission& submission,
                                Deleted deleted) {
    if (select_versions(work.state, submission.subject, deleted).empty())
        return subject_not_found(submission.subject);
    auto candidate = parse_candidate(work, submission);
    if (!candidate) return candidate.error();
    Match match = find_for_look_up(work, *candidate, deleted);
    if (!is_usable(match) && inherit_annotations(work.state, *candidate)) {
        const Match inherited = find_for_look_up(work, *candidate, deleted);
        if (inherited.is_better_than(match)) match = inherited;
    }
    if (is_usable(match)) return match.version;
    if (match.version) return conflicting_indexes(*match.version);
    return missing_schema(work, *candidate, deleted);
}

}  // namespace registry
