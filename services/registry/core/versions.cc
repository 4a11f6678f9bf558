#include "services/registry/core/versions.h"

#include <fmt/format.h>

namespace registry {

std::vector<const Version*> select_versions(const State& state, std::string_view subject,
                                            Deleted deleted) {
    std::vector<const Version*> versions = state.versions(subject);
    std::erase_if(versions, [&](const Version* v) { return !is_selected(*v, deleted); });
    return versions;
}

Checked<const Version*> find_version(const State& state, std::string_view subject, int32_t number,
                                     Deleted deleted) {
    const Version* version = state.find(subject, number);
    if (version && is_selected(*version, deleted)) return version;
    const std::vector<const Version*> versions = select_versions(state, subject, deleted);
    if (versions.empty()) return subject_not_found(subject);
    if (number == kLatest) return versions.back();
    return version_not_found(subject, number);
}

Checked<const Version*> find_referenced_version(const State& state, std::string_view subject,
                                                int32_t number) {
    return find_version(state, subject, number,
                        number == kLatest ? Deleted::excluded : Deleted::included);
}

Error subject_not_found(std::string_view subject) {
    return {ErrorCode::subject_not_found, fmt::format("Subject '{}' not found.", subject)};
}

Error version_not_found(std::string_view subject, int32_t number) {
    return {ErrorCode::version_not_found,
            fmt::format("Version {} not found in subject '{}'.", number, subject)};
}

}  // namespace registry
