#include "services/registry/core/subject.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "common/base/utf8.h"

namespace registry {

std::string_view name_in_context(std::string_view scope) {
    if (!scope.starts_with(":.")) return scope;
    const size_t colon = scope.find(':', 1);
    return colon == std::string_view::npos ? std::string_view() : scope.substr(colon + 1);
}

std::string in_context(std::string_view context, std::string_view name) {
    if (context == kDefaultContext) return std::string(name);
    return std::string(":").append(context).append(":").append(name);
}

std::optional<std::string> qualify(std::string_view text) {
    const std::string_view name = name_in_context(text);
    // Without its prefix, `:.::.a:b` would be read as a subject of another context.
    if (name.starts_with(":.") || name.starts_with(":*:")) return std::nullopt;
    std::string subject = in_context(context_of(text), name);
    if (subject.size() > kMaxSubjectBytes || !base::valid_utf8(subject) ||
        std::any_of(subject.begin(), subject.end(), absl::ascii_iscntrl))
        return std::nullopt;
    return subject;
}

bool is_in_scope(std::string_view subject, std::string_view scope) {
    if (!name_in_context(scope).empty()) return subject == scope;
    return scope == kGlobalScope || context_of(subject) == context_of(scope);
}

std::string referenced_subject(std::string_view referrer, std::string_view subject) {
    return in_context(context_of(subject.starts_with(":.") ? subject : referrer),
                      name_in_context(subject));
}

}  // namespace registry
