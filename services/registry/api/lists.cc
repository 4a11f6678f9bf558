#include <set>

#include "services/registry/api/handlers.h"
#include "services/registry/core/subject.h"

namespace registry::api {

namespace {

constexpr std::string_view kAllContexts = ":*:";
/// Confluent's limit for a page of schemas.
constexpr int32_t kMaxSchemasPerPage = 1000;
/// A page ends early once it is larger.
constexpr size_t kMaxPageBytes = size_t{16} << 20;

/// Visits the selected versions of the subjects with a prefix on which the user has a right, in
/// order, until `visit` returns true. The prefix is in one context, unless it starts with `:*:`.
void visit_versions(const Call& call, std::string_view prefix, rights::Operation right,
                    State::Predicate visit) {
    const bool everywhere = prefix.starts_with(kAllContexts);
    const std::string_view start =
        everywhere ? prefix.substr(kAllContexts.size()) : name_in_context(prefix);
    const std::string_view context = context_of(prefix);
    const Deleted deleted = call.deleted();
    std::string_view checked;  // the last subject, and the verdict on it
    bool allowed = false;
    call.state.find_by_prefix(everywhere ? "" : in_context(context, start), [&](const Version& v) {
        if (!is_selected(v, deleted)) return false;
        if (v.subject != checked) {
            checked = v.subject;
            allowed = (everywhere || context_of(v.subject) == context) &&
                      name_in_context(v.subject).starts_with(start) &&
                      call.access.allows(right, v.subject);
        }
        return allowed && visit(v);
    });
}

}  // namespace

Result list_contexts(const Call& call) {
    const auto is_visible = [&](const Version& version) {
        return call.access.allows(rights::Operation::describe, version.subject);
    };
    Page page(call);
    for (const std::string& context : call.state.contexts()) {
        if (!context.starts_with(call.parameter("contextPrefix"))) continue;
        if (context != kDefaultContext &&
            !call.state.find_by_prefix(in_context(context, ""), is_visible))
            continue;
        if (page.next()) page.items().text(context);
    }
    return respond(page.items().finish());
}

Result list_subjects(const Call& call) {
    const std::string_view prefix = call.operation.query.contains("subjectPrefix")
                                        ? call.parameter("subjectPrefix")
                                        : kAllContexts;
    const bool deleted_only = call.deleted() == Deleted::only;
    Page page(call);
    std::string_view previous;
    visit_versions(call, prefix, rights::Operation::describe, [&](const Version& version) {
        if (version.subject == previous) return false;
        previous = version.subject;
        if (deleted_only && !select_versions(call.state, previous, Deleted::excluded).empty())
            return false;
        if (page.next()) page.items().text(previous);
        return page.full();
    });
    return respond(page.items().finish());
}

Result list_schemas(const Call& call) {
    const bool latest_only = call.flag("latestOnly");
    Page page(call, kMaxSchemasPerPage);
    std::string_view previous;
    const auto add = [&](const Version& version) {
        if (latest_only && version.subject == previous) return false;
        previous = version.subject;
        if (!page.next()) return page.full();
        const Version& row =
            latest_only ? *select_versions(call.state, previous, call.deleted()).back() : version;
        // Without `format`: it would parse a thousand schemas, each with all its references.
        page.items().json(version_json(call, row, row.schema->text));
        return page.items().bytes() > kMaxPageBytes;
    };
    visit_versions(call, call.parameter("subjectPrefix"), rights::Operation::read, add);
    return respond(page.items().finish());
}

Result list_versions(const Call& call) {
    const std::string& subject = call.operation.subject;
    const std::vector<const Version*> versions =
        select_versions(call.state, subject, call.deleted());
    if (versions.empty()) return subject_not_found(subject);
    Page page(call);
    for (const Version* version : versions) {
        if (page.next()) page.items().number(version->number);
    }
    return respond(page.items().finish());
}

Result list_referrers(const Call& call) {
    const auto number = call.version();
    if (!number) return number.error();
    const auto target = find_referenced_version(call.state, call.operation.subject, *number);
    if (!target) return target.error();
    std::set<int32_t> ids;
    call.state.find_referrer(**target, [&](const Version& referrer) {
        if (!referrer.deleted && call.access.allows(rights::Operation::describe, referrer.subject))
            ids.insert(referrer.id);
        return false;
    });
    Page page(call);
    for (const int32_t id : ids) {
        if (page.next()) page.items().number(id);
    }
    return respond(page.items().finish());
}

}  // namespace registry::api
