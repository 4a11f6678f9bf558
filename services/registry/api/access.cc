#include "services/registry/api/access.h"

#include <fmt/format.h>

#include <utility>

#include "services/registry/core/subject.h"
#include "services/registry/core/versions.h"

namespace registry::api {

std::optional<Error> Access::require(rights::Operation operation, std::string_view subject,
                                     std::string_view action) {
    if (allows(operation, subject)) return std::nullopt;
    return deny(operation, subject,
                fmt::format("{} needs the {} permission on subject '{}'.", action,
                            rights::name(operation), subject));
}

std::optional<Error> Access::require_references(std::string_view referrer,
                                                const std::vector<Reference>& references) {
    if (!environment_.allows) return std::nullopt;
    std::vector<std::pair<std::string_view, const std::vector<Reference>*>> pending = {
        {referrer, &references}};
    while (!pending.empty()) {
        const auto [subject, list] = pending.back();
        pending.pop_back();
        for (const Reference& reference : *list) {
            const std::string name = referenced_subject(subject, reference.subject);
            // First, so that a denial doesn't reveal whether the version exists.
            if (auto error = require(rights::Operation::read, name, "A reference of the schema"))
                return error;
            const auto target =
                find_referenced_version(environment_.state, name, reference.version);
            if (target && checked_.insert(*target).second)
                pending.emplace_back((*target)->subject, &(*target)->schema->references);
        }
    }
    return std::nullopt;
}

Error Access::deny(rights::Operation operation, std::string_view subject, std::string message) {
    missing_right_ = Right{Right::Resource::subject, operation, std::string(subject)};
    return {ErrorCode::forbidden, std::move(message)};
}

}  // namespace registry::api
