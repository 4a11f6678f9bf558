#include "services/registry/core/registration.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <limits>

#include "services/registry/core/compatibility.h"
#include "services/registry/core/records.h"
#include "services/registry/core/settings.h"
#include "services/registry/core/subject.h"

namespace registry {

namespace {

using Registered = Checked<Decision<Version>>;

Error limit_reached(std::string_view owner, size_t limit, std::string_view unit) {
    return {ErrorCode::not_permitted,
            fmt::format("{} has reached its limit of {} {}. Permanently delete those that no "
                        "record uses.",
                        owner, limit, unit)};
}

/// Counts a shared schema for each of its versions, so that deleting another subject's version
/// changes nothing.
std::optional<Error> check_subject_memory(const Workspace& work, const Version& added) {
    size_t bytes = version_memory(added) + schema_memory(*added.schema);
    for (const Version* version : work.state.versions(added.subject))
        bytes += version_memory(*version) + schema_memory(*version->schema);
    if (bytes <= work.options.max_subject_memory_bytes) return std::nullopt;
    return Error{ErrorCode::not_permitted,
                 fmt::format("Subject '{}' has reached its limit of {} bytes. Permanently delete "
                             "versions that no record uses, or raise "
                             "schema.registry.subject.max.bytes.",
                             added.subject, work.options.max_subject_memory_bytes)};
}

std::optional<Error> check_capacity(const Workspace& work, const Version& version,
                                    const Record& record) {
    const Options& options = work.options;
    const State::Counts counts = work.state.counts();
    const size_t bytes = record.key.size() + record.value->size();
    const size_t versions = work.state.versions(version.subject).size();
    if (bytes > options.max_record_bytes)
        return Error{ErrorCode::too_large,
                     fmt::format("The schema takes {} bytes to store, and the limit is {}. Shorten "
                                 "it, or move parts into referenced schemas.",
                                 bytes, options.max_record_bytes)};
    if (versions >= options.max_versions_per_subject)
        return limit_reached("The subject", options.max_versions_per_subject, "versions");
    if (counts.versions >= options.max_versions)
        return limit_reached("The registry", options.max_versions, "versions");
    if (auto error = check_subject_memory(work, version)) return error;
    const size_t memory = version_memory(version) + schema_memory(*version.schema);
    if (auto error = check_memory(work.state, options, memory)) return error;
    // Deleting a subject leaves Settings behind, and must not fail. So the limit applies here.
    return versions == 0 ? check_settings_limit(work.state, options, version.subject)
                         : std::nullopt;
}

Registered store(const Workspace& work, Version version) {
    Record record = encode(version);
    if (auto error = check_capacity(work, version, record)) return *error;
    std::vector<Record> records;
    const std::string_view context = context_of(version.subject);
    if (context != kDefaultContext && work.state.highest_id(context) == 0) {
        if (work.state.contexts().size() >= work.options.max_contexts)
            return Error{ErrorCode::not_permitted,
                         fmt::format("The registry has reached its limit of {} contexts. Use an "
                                     "existing one.",
                                     work.options.max_contexts)};
        records.push_back(encode_context(context));
    }
    records.push_back(std::move(record));
    return Decision<Version>{std::move(version), std::move(records)};
}

Checked<int32_t> successor(int32_t highest, std::string_view unit, std::string_view remedy) {
    if (highest < std::numeric_limits<int32_t>::max()) return highest + 1;
    return Error{ErrorCode::not_permitted,
                 fmt::format("No {} is left after {}. Use another {}.", unit, highest, remedy)};
}

Checked<int32_t> next_version(const State& state, std::string_view subject) {
    return successor(state.highest_version(subject), "version", "subject");
}

/// A version in the context whose id the candidate can share, or null.
const Version* find_twin(const Workspace& work, const Candidate& candidate) {
    const std::string_view context = context_of(candidate.subject);
    const Version* deleted = find_registered(work, candidate, Deleted::only);
    // Only the candidate's own references are known not to be deleted.
    if (deleted && deleted->schema->references == candidate.canonical.references) return deleted;
    const auto find = [&](const StoredSchema& wanted) {
        return work.state.find_by_guid(wanted.guid, [&](const Version& version) {
            return context_of(version.subject) == context && same_content(*version.schema, wanted);
        });
    };
    const Version* twin = find(candidate.canonical);
    // An imported text is stored as it was sent.
    return twin || candidate.normalize ? twin : find(candidate.as_sent);
}

Error incompatible(const Workspace& work, std::string_view subject, const Findings& findings) {
    const Config config = effective_config(work.state, work.options, subject);
    return {ErrorCode::incompatible,
            fmt::format("The schema is incompatible with subject '{}' at level {}: {}.", subject,
                        name(*config.compatibility), fmt::join(findings, ". Also "))};
}

Registered add_version(const Workspace& work, const Candidate& candidate,
                       const Submission& submission) {
    const std::optional<int32_t> requested = submission.version;
    if (auto error = check_new_schema(work, candidate)) return *error;
    const auto number = next_version(work.state, candidate.subject);
    if (!number) return number.error();
    if (requested && *requested != *number)
        return Error{ErrorCode::invalid_schema,
                     fmt::format("The next version of subject '{}' is {}, not {}. Send that "
                                 "version, or none.",
                                 candidate.subject, *number, *requested)};
    if (!submission.force) {
        const auto findings = compare_with_subject(work, candidate);
        if (!findings) return findings.error();
        if (!findings->empty()) return incompatible(work, candidate.subject, *findings);
    }
    if (const Version* twin = find_twin(work, candidate))
        return store(work, {candidate.subject, *number, twin->id, false, twin->schema});
    const auto id =
        successor(work.state.highest_id(context_of(candidate.subject)), "id", "context");
    if (!id) return id.error();
    return store(work, {candidate.subject, *number, *id, false,
                        std::make_shared<const StoredSchema>(candidate.canonical)});
}

Registered import_version(const Workspace& work, const Candidate& candidate, int32_t id,
                          int32_t number) {
    const Version* owner = work.state.find_by_id(context_of(candidate.subject), id,
                                                 [](const Version&) { return true; });
    if (owner && !same_content(*owner->schema, candidate.as_sent) &&
        !same_content(*owner->schema, candidate.canonical))
        return Error{ErrorCode::not_permitted,
                     fmt::format("Id {} already belongs to another schema. Import into an empty "
                                 "context instead.",
                                 id)};
    Version version{
        candidate.subject, number, id, false,
        owner ? owner->schema : std::make_shared<const StoredSchema>(candidate.as_sent)};
    const Version* existing = work.state.find(candidate.subject, number);
    if (!existing) return store(work, std::move(version));
    if (existing->id != id)
        return Error{ErrorCode::not_permitted,
                     fmt::format("Version {} of subject '{}' already has id {}. Import into an "
                                 "empty context instead.",
                                 number, candidate.subject, existing->id)};
    if (!existing->deleted) return Decision<Version>{version};
    return Decision<Version>{version, {encode(version)}};  // undoes the soft deletion
}

}  // namespace

Checked<Decision<Version>> register_schema(const Workspace& work, const Submission& submission) {
    const std::string& subject = submission.subject;
    auto candidate = parse_candidate(work, submission);
    if (!candidate) return candidate.error();
    const bool importing = effective_mode(work.state, subject) == Mode::import;
    // The source may have the same schema in several versions of a subject.
    if (importing && submission.id && submission.version)
        return import_version(work, *candidate, *submission.id, *submission.version);

    const Version* existing = find_registered(work, *candidate, Deleted::excluded);
    if (!existing && !importing && inherit_annotations(work.state, *candidate))
        existing = find_registered(work, *candidate, Deleted::excluded);
    if (existing && submission.id.value_or(existing->id) == existing->id)
        return Decision<Version>{*existing};
    if (auto error = check_writable(work.state, subject)) return *error;
    if (importing != submission.id.has_value())
        return Error{
            ErrorCode::not_permitted,
            fmt::format("Subject '{}' is {}.", subject,
                        importing ? "in import mode. Send an id, or set the mode to READWRITE"
                                  : "not in import mode. Send no id, or set the mode to IMPORT")};
    if (!importing) return add_version(work, *candidate, submission);
    if (existing)
        return Error{ErrorCode::id_mismatch,
                     fmt::format("Subject '{}' already has this schema with id {}. Send that id, "
                                 "or a version to add it again.",
                                 subject, existing->id)};
    const auto number = next_version(work.state, subject);
    if (!number) return number.error();
    return import_version(work, *candidate, *submission.id, *number);
}

}  // namespace registry
