#include "services/registry/core/compatibility.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/contains.h"
#include "services/registry/core/settings.h"

namespace registry {

namespace {

/// For each comparison that the level demands, whether the new schema is the reader.
std::vector<bool> directions(Compatibility level) {
    switch (level) {
        case Compatibility::backward:
        case Compatibility::backward_transitive:
            return {true};
        case Compatibility::forward:
        case Compatibility::forward_transitive:
            return {false};
        case Compatibility::full:
        case Compatibility::full_transitive:
            return {true, false};
        case Compatibility::none:
            break;
    }
    return {};
}

bool is_transitive(Compatibility level) {
    return level == Compatibility::backward_transitive ||
           level == Compatibility::forward_transitive || level == Compatibility::full_transitive;
}

base::Result<Findings> compare_pair(const Schema& proposed, const Schema& old, int32_t number,
                                    const Config& config, Budget& budget) {
    Findings findings;
    for (const bool reader_is_new : directions(*config.compatibility)) {
        const Schema& reader = reader_is_new ? proposed : old;
        const Schema& writer = reader_is_new ? old : proposed;
        ASSIGN_OR_RETURN(const Incompatibilities found,
                         reader.incompatibilities(
                             writer, {reader_is_new, config.lenient.value_or(false)}, budget));
        for (const Incompatibility& one : found) {
            std::string text = fmt::format("against version {}, {}", number, describe(one));
            if (!base::contains(findings, text)) findings.push_back(std::move(text));
        }
    }
    return findings;
}

/// Reports only the first of `versions` that the candidate is incompatible with.
Checked<Findings> compare_with(const Workspace& work, const Candidate& candidate,
                               const Config& config, const std::vector<const Version*>& versions) {
    if (config.compatibility == Compatibility::none) return Findings();
    Budget budget(work.options.max_comparison_steps, &work.cache.time_limit());
    size_t bytes = 0;
    for (const Version* version : versions) {
        // Findings and errors quote the types that the version refers to.
        if (auto error = work.check_references ? work.check_references(*version) : std::nullopt)
            return *error;
        const std::string failure =
            fmt::format("Cannot compare the schema with version {}", version->number);
        const auto old = work.cache.parse(work.state, *version);
        if (!old.ok()) return schema_error(failure, old.status());
        bytes += old->bytes;
        if (bytes > work.options.max_compared_bytes)
            return Error{ErrorCode::too_large,
                         fmt::format("{}: the subject's versions exceed {} bytes together. Delete "
                                     "old versions, or use a level that is not transitive.",
                                     failure, work.options.max_compared_bytes)};
        auto findings =
            compare_pair(*candidate.parsed, *old->schema, version->number, config, budget);
        if (!findings.ok()) return schema_error(failure, findings.status());
        if (!findings->empty()) return *std::move(findings);
    }
    return Findings();
}

}  // namespace

Checked<Findings> compare_with_subject(const Workspace& work, const Candidate& candidate) {
    const Config config = effective_config(work.state, work.options, candidate.subject);
    std::vector<const Version*> versions =
        select_versions(work.state, candidate.subject, Deleted::excluded);
    std::reverse(versions.begin(), versions.end());
    if (!versions.empty() && !is_transitive(*config.compatibility)) versions.resize(1);
    return compare_with(work, candidate, config, versions);
}

Checked<Findings> check_compatibility(const Workspace& work, const Submission& submission,
                                      std::optional<int32_t> number) {
    std::vector<const Version*> versions;
    if (number) {
        const auto version =
            find_version(work.state, submission.subject, *number, Deleted::excluded);
        if (version) versions = {*version};
        else if (*number != kLatest) return version_not_found(submission.subject, *number);
    }
    const auto candidate = parse_candidate(work, submission);
    if (!candidate) return candidate.error();
    if (auto error = check_new_schema(work, *candidate)) return *error;
    if (!number) return compare_with_subject(work, *candidate);
    return compare_with(work, *candidate,
                        effective_config(work.state, work.options, submission.subject), versions);
}

}  // namespace registry
