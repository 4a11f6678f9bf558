#include "services/registry/core/deletion.h"

#include <fmt/format.h>

#include <algorithm>

#include "services/registry/core/records.h"
#include "services/registry/core/settings.h"
#include "services/registry/core/versions.h"

namespace registry {

namespace {

/// A soft-deleted referrer can still be read by id, so it prevents a permanent deletion.
std::optional<Error> check_unreferenced(const State& state, const Version& target, bool permanent,
                                        bool whole_subject) {
    const Version* referrer = state.find_referrer(target, [&](const Version& candidate) {
        if (whole_subject && candidate.subject == target.subject) return false;
        return permanent || !candidate.deleted;
    });
    if (!referrer) return std::nullopt;
    return Error{
        ErrorCode::referenced,
        fmt::format("The schema with id {} has a reference to version {} of subject '{}'. "
                    "Delete that schema {}first.",
                    referrer->id, target.number, target.subject, permanent ? "permanently " : "")};
}

/// `numbers` is sorted. The last version takes the subject's config and mode with it.
std::vector<Record> removal_records(const State& state, const std::string& subject,
                                    const std::vector<int32_t>& numbers) {
    Summary summary = summarize(state, subject);
    std::erase_if(summary.versions, [&](int32_t number) {
        return std::binary_search(numbers.begin(), numbers.end(), number);
    });
    std::vector<Record> records;
    for (const int32_t number : numbers) records.push_back(encode(VersionRemoved{subject, number}));
    if (summary.versions.empty()) {
        if (summary.has_config) records.push_back(encode(ConfigChanged{subject, std::nullopt}));
        if (summary.has_mode) records.push_back(encode(ModeChanged{subject, std::nullopt}));
        summary.has_config = summary.has_mode = false;
    }
    records.insert(records.begin(), encode(summary));
    return records;
}

}  // namespace

Checked<Decision<int32_t>> delete_version(const State& state, const std::string& subject,
                                          int32_t number, bool permanent) {
    if (auto error = check_writable(state, subject)) return *error;
    const bool latest_live = number == kLatest && !permanent;
    const auto found =
        find_version(state, subject, number, latest_live ? Deleted::excluded : Deleted::included);
    if (!found) return found.error();
    Version version = **found;
    if (version.deleted && !permanent)
        return Error{ErrorCode::version_soft_deleted,
                     fmt::format("Version {} of subject '{}' is already soft-deleted. Add "
                                 "permanent=true to delete it permanently.",
                                 version.number, subject)};
    if (!version.deleted && permanent)
        return Error{ErrorCode::version_not_soft_deleted,
                     fmt::format("Version {} of subject '{}' is not soft-deleted. Delete it "
                                 "without permanent=true first.",
                                 version.number, subject)};
    if (auto error = check_unreferenced(state, version, permanent, false)) return *error;
    if (permanent)
        return Decision<int32_t>{version.number, removal_records(state, subject, {version.number})};
    version.deleted = true;
    return Decision<int32_t>{version.number, {encode(version)}};
}

Checked<Decision<std::vector<int32_t>>> delete_subject(const State& state,
                                                       const std::string& subject, bool permanent) {
    if (auto error = check_writable(state, subject)) return *error;
    const std::vector<const Version*> all = state.versions(subject);
    const std::vector<const Version*> live = select_versions(state, subject, Deleted::excluded);
    if (all.empty()) return subject_not_found(subject);
    if (live.empty() && !permanent)
        return Error{ErrorCode::subject_soft_deleted,
                     fmt::format("Subject '{}' is already soft-deleted. Add permanent=true to "
                                 "delete it permanently.",
                                 subject)};
    if (!live.empty() && permanent)
        return Error{ErrorCode::subject_not_soft_deleted,
                     fmt::format("Subject '{}' is not soft-deleted. Delete it without "
                                 "permanent=true first.",
                                 subject)};
    Decision<std::vector<int32_t>> decision;
    for (const Version* version : permanent ? all : live) {
        if (auto error = check_unreferenced(state, *version, permanent, true)) return *error;
        decision.result.push_back(version->number);
    }
    // The record replaces the subject's previous one in compaction, so it must also cover the
    // versions that are already soft-deleted.
    if (permanent) decision.records = removal_records(state, subject, decision.result);
    else decision.records = {encode(SubjectDeleted{subject, all.back()->number})};
    return decision;
}

}  // namespace registry
