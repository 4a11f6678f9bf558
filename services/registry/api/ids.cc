#include <fmt/format.h>

#include <set>

#include "services/registry/api/handlers.h"
#include "services/registry/core/guid.h"
#include "services/registry/core/json_reader.h"
#include "services/registry/core/subject.h"

namespace registry::api {

namespace {

/// `denied` is a version that has the schema, but that the user may not read; null if there is
/// none.
Error unavailable(const Call& call, const Version* denied) {
    if (!denied)
        return {ErrorCode::schema_not_found,
                fmt::format("Schema {} not found.", call.operation.item)};
    return call.access.deny(
        rights::Operation::read, denied->subject,
        fmt::format("Reading schema {} needs the READ permission on a subject that has it.",
                    call.operation.item));
}

/// Sets `denied` to the first version for which it returns false.
bool may_read(const Call& call, const Version& version, const Version*& denied) {
    if (call.access.allows(rights::Operation::read, version.subject)) return true;
    if (!denied) denied = &version;
    return false;
}

/// Deserializers send the topic's subject with an id. If that has no context, the same name in
/// another context also counts.
const Version* find_by_subject(const State& state, std::string_view subject, int32_t id) {
    if (name_in_context(subject).empty()) return nullptr;
    const Version* version = state.find_in_subject(subject, id);
    if (version || context_of(subject) != kDefaultContext) return version;
    for (const std::string& context : state.contexts()) {
        version = state.find_in_subject(in_context(context, subject), id);
        if (version) break;
    }
    return version;
}

/// An id that the request's subject lacks is found through another subject or context. But the
/// subject, or its namesake in any context, may have got that id since, for another schema.
LagTolerance lag_tolerance(const Call& call, int32_t id) {
    if (call.flag("fetchMaxId")) return LagTolerance::never;
    const std::string subject = qualify(call.parameter("subject")).value_or("");
    if (subject.empty() || context_of(subject) != kDefaultContext ||
        call.state.find_in_subject(subject, id))
        return LagTolerance::always;
    // Consumers of a copied topic send such subjects, and must not stop where nobody uses contexts.
    return call.state.contexts().size() == 1 ? LagTolerance::without_leader : LagTolerance::never;
}

/// A version that has the id in the path, and that the user may read.
Checked<const Version*> find_readable(const Call& call) {
    const std::optional<int32_t> id = parse_number(call.operation.item);
    if (!id) return unavailable(call, nullptr);
    const std::string subject = qualify(call.parameter("subject")).value_or("");
    const Version* denied = nullptr;
    const auto is_readable = [&](const Version& v) { return may_read(call, v, denied); };
    const Version* version = find_by_subject(call.state, subject, *id);
    if (version && is_readable(*version)) return version;
    const std::string_view context = context_of(version ? version->subject : subject);
    version = call.state.find_by_id(context, *id, is_readable);
    if (version) return version;
    return unavailable(call, denied);
}

/// The subjects and versions that have the id in the path, and that the user may see.
Checked<std::set<std::pair<std::string_view, int32_t>>> find_uses(const Call& call) {
    const auto found = find_readable(call);
    if (!found) return found.error();
    std::set<std::pair<std::string_view, int32_t>> uses;
    const Deleted deleted = call.deleted();
    call.state.find_by_id(context_of((*found)->subject), (*found)->id, [&](const Version& version) {
        if (is_selected(version, deleted) &&
            call.access.allows(rights::Operation::describe, version.subject))
            uses.emplace(version.subject, version.number);
        return false;
    });
    return uses;
}

}  // namespace

Result get_schema_by_id(const Call& call) {
    const auto found = find_readable(call);
    if (!found) return found.error();
    const Version& version = **found;
    const auto text = formatted_text(call, version);
    if (!text) return text.error();
    ObjectWriter out;
    if (name_in_context(call.parameter("subject")) == name_in_context(version.subject))
        out.text("subject", version.subject).number("version", version.number);
    write_schema(call, out, version, *text, context_of(call.parameter("subject")));
    if (call.flag("fetchMaxId"))
        out.number("maxId", call.state.highest_id(context_of(version.subject)));
    return respond(out.finish(), lag_tolerance(call, version.id));
}

Result get_text_by_id(const Call& call) {
    const auto found = find_readable(call);
    if (!found) return found.error();
    auto text = formatted_text(call, **found);
    if (!text) return text.error();
    return respond(*std::move(text), lag_tolerance(call, (*found)->id));
}

Result get_subjects_by_id(const Call& call) {
    const auto uses = find_uses(call);
    if (!uses) return uses.error();
    Page page(call);
    std::string_view previous;
    for (const auto& [subject, number] : *uses) {
        if (subject != previous && page.next()) page.items().text(subject);
        previous = subject;
    }
    return respond(page.items().finish());
}

Result get_versions_by_id(const Call& call) {
    const auto uses = find_uses(call);
    if (!uses) return uses.error();
    Page page(call);
    for (const auto& [subject, number] : *uses) {
        if (page.next())
            page.items().json(
                ObjectWriter().text("subject", subject).number("version", number).finish());
    }
    return respond(page.items().finish());
}

Result get_schema_by_guid(const Call& call) {
    const std::optional<Guid> guid = parse_guid(call.operation.item);
    if (!guid) return unavailable(call, nullptr);
    const Version* denied = nullptr;
    const Version* version =
        call.state.find_by_guid(*guid, [&](const Version& v) { return may_read(call, v, denied); });
    if (!version) return unavailable(call, denied);
    const auto text = formatted_text(call, *version);
    if (!text) return text.error();
    ObjectWriter out;
    write_schema(call, out, *version, *text, context_of(call.parameter("subject")));
    return respond(out.finish(), LagTolerance::always);
}

}  // namespace registry::api
