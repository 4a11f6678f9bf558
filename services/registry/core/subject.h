#pragma once
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

/// A qualified subject is `name` in the default context and `:.ctx:name` in context `.ctx`.
/// Configs and modes have more scopes: `:.ctx:` is that context, "" is the default context, and
/// kGlobalScope is all contexts.
namespace registry {

inline constexpr std::string_view kDefaultContext = ".";
inline constexpr std::string_view kGlobalScope = ":.__GLOBAL:";
/// With it, the tombstones of a subject with 10,000 versions fit a batch of 16 MiB.
inline constexpr size_t kMaxSubjectBytes = 768;

/// "." or ".ctx".
inline std::string_view context_of(std::string_view subject) {
    if (!subject.starts_with(":.")) return kDefaultContext;
    return subject.substr(1, subject.find(':', 1) - 1);
}

/// Empty unless the scope is a subject.
std::string_view name_in_context(std::string_view scope);

/// `name` in `context`. With an empty name, the scope of the context.
std::string in_context(std::string_view context, std::string_view name);

/// The qualified form of a client's text: `:.:a` is `a`, and `:.ctx` is `:.ctx:`. Nothing if the
/// text is too long, is not UTF-8, has control characters or names the wildcard context.
std::optional<std::string> qualify(std::string_view text);

/// Whether `scope` is the subject itself, its context, or kGlobalScope.
bool is_in_scope(std::string_view subject, std::string_view scope);
/// The prefix of all subjects in the scope. Others may have it too.
inline std::string_view prefix_of_scope(std::string_view scope) {
    return scope == kGlobalScope ? std::string_view() : scope;
}

/// A reference without a context is in the context of the subject that has it.
std::string referenced_subject(std::string_view referrer, std::string_view subject);

}  // namespace registry
