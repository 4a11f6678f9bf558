#include "broker/console/subjects.h"

#include <algorithm>
#include <set>
#include <utility>

#include "broker/console/kafka_status.h"
#include "broker/console/parameters.h"
#include "broker/console/text_search.h"
#include "services/registry/remote/diff.h"

namespace broker::console {

namespace {

namespace remote = registry::remote;
using RegistryResponses = RegistrySession::Responses;

constexpr size_t kSubjectsPerPage = 50;

struct SubjectPage {
    std::vector<std::string> names;
    std::set<std::string> deleted;
    bool has_more = false;
};

base::Result<std::vector<std::string>> sorted_subjects(const http::Response& response) {
    ASSIGN_OR_RETURN(const Json json, registry_json(response));
    ASSIGN_OR_RETURN(auto names, remote::read_names(json));
    std::ranges::sort(names);
    return names;
}

/// `lists`: the undeleted subjects, and perhaps all.
base::Result<SubjectPage> select_subjects(const RegistryResponses& lists, const Query& query) {
    ASSIGN_OR_RETURN(const auto live, sorted_subjects(lists.front()));
    ASSIGN_OR_RETURN(const auto all, lists.size() == 1 ? live : sorted_subjects(lists.back()));
    ASSIGN_OR_RETURN(const TextSearch search, TextSearch::compile(text_parameter(query, "find")));
    SubjectPage out;
    for (auto name = std::ranges::upper_bound(all, text_parameter(query, "after"));
         name != all.end(); ++name) {
        if (!search.found_in(*name)) continue;
        out.has_more = out.names.size() == kSubjectsPerPage;
        if (out.has_more) break;
        out.names.push_back(*name);
        if (!std::ranges::binary_search(live, *name)) out.deleted.insert(*name);
    }
    return out;
}

base::Result<remote::RegisteredSchema> schema_in(const http::Response& response) {
    ASSIGN_OR_RETURN(const Json json, registry_json(response));
    return remote::read_schema(json, {});
}

http::Response subject_page_response(const SubjectPage& page, const RegistryResponses& latest) {
    auto rows = Json::array();
    for (size_t i = 0; i < page.names.size(); ++i) {
        Json row{{"subject", page.names[i]},
                 {"deleted", page.deleted.contains(page.names[i])},
                 {"latest", nullptr}};
        if (const auto schema = schema_in(latest[i]); schema.ok())
            row["latest"] = {{"version", schema->name.version},
                             {"id", schema->id},
                             {"type", registry::type_name(schema->type)}};
        rows.push_back(std::move(row));
    }
    return json_response({{"subjects", std::move(rows)},
                          {"next", page.has_more ? Json(page.names.back()) : Json()}});
}

void respond_with_subjects(const RegistrySession& schemas, SubjectPage page, Reply reply) {
    std::vector<std::string> targets;
    for (const std::string& name : page.names) targets.push_back(remote::version_path({name}));
    schemas.get(targets, [schemas, page = std::move(page),
                          reply = std::move(reply)](RegistryResponses latest) mutable {
        schemas.compute(
            [page = std::move(page), latest = std::move(latest)] {
                return subject_page_response(page, latest);
            },
            std::move(reply));
    });
}

struct SubjectSummary {
    std::vector<int32_t> shown;  // the selected version, and the one to compare with, if any
    Json json;
};

base::Result<std::vector<int32_t>> versions_in(const http::Response& response) {
    ASSIGN_OR_RETURN(const Json json, registry_json(response));
    return remote::read_versions(json);
}

/// Null if the user may not see it.
Json setting_in(const http::Response& response, const char* field) {
    const auto json = registry_json(response);
    return json.ok() ? Json(remote::text_field(*json, field)) : Json();
}

/// `found`: all versions, the undeleted ones, the configuration and the mode.
base::Result<SubjectSummary> summarize_subject(const RegistryResponses& found, const Query& query) {
    ASSIGN_OR_RETURN(const auto all, versions_in(found[0]));
    ASSIGN_OR_RETURN(const auto live,
                     found[1].status == 404 ? std::vector<int32_t>() : versions_in(found[1]));
    ASSIGN_OR_RETURN(const auto version, integer_parameter(query, "version", 1, INT32_MAX));
    ASSIGN_OR_RETURN(const auto against, integer_parameter(query, "against", 1, INT32_MAX));
    const auto& preferred = live.empty() ? all : live;
    if (preferred.empty()) return base::not_found("there is no such subject");
    SubjectSummary out;
    out.shown.push_back(static_cast<int32_t>(version.value_or(preferred.back())));
    const auto at = std::ranges::lower_bound(preferred, out.shown.front());
    if (against) out.shown.push_back(static_cast<int32_t>(*against));
    else if (at != preferred.begin()) out.shown.push_back(*std::prev(at));
    auto versions = Json::array();
    for (const int32_t number : all)
        versions.push_back(
            {{"version", number}, {"deleted", !std::ranges::binary_search(live, number)}});
    out.json = {{"versions", std::move(versions)},
                {"compatibility", setting_in(found[2], "compatibilityLevel")},
                {"mode", setting_in(found[3], "mode")}};
    return out;
}

base::Result<Json> with_schemas(Json out, const RegistryResponses& found) {
    ASSIGN_OR_RETURN(const auto schema, schema_in(found.front()));
    auto references = Json::array();
    for (const auto& reference : schema.references) {
        const auto [subject, version] = schema.resolve(reference);
        references.push_back(
            {{"name", reference.name}, {"subject", subject}, {"version", version}});
    }
    out.update({{"version", schema.name.version},
                {"id", schema.id},
                {"type", registry::type_name(schema.type)},
                {"text", remote::readable_text(schema)},
                {"references", std::move(references)},
                {"against", nullptr}});
    if (found.size() == 1) return out;
    ASSIGN_OR_RETURN(const auto other, schema_in(found.back()));
    auto lines = Json::array();
    for (const auto& [mark, text] : remote::diff_schemas(other, schema))
        lines.push_back(mark + text);
    out.update({{"against", other.name.version}, {"lines", std::move(lines)}});
    return out;
}

void respond_with_versions(const RegistrySession& schemas, const std::string& subject,
                           SubjectSummary summary, Reply reply) {
    std::vector<std::string> targets;
    for (const int32_t version : summary.shown)
        targets.push_back(remote::version_path({subject, version}) + "?deleted=true");
    schemas.get(targets, [schemas, json = std::move(summary.json),
                          reply = std::move(reply)](RegistryResponses found) mutable {
        schemas.compute(
            [json = std::move(json), found = std::move(found)] {
                const auto whole = with_schemas(json, found);
                return whole.ok() ? json_response(*whole) : error_response_for(whole.status());
            },
            std::move(reply));
    });
}

}  // namespace

void list_subjects(const Session& session, const Query& query, Reply reply) {
    const auto deleted = switch_parameter(query, "deleted", "show", "hide", false);
    if (!deleted.ok()) return reply(error_response_for(deleted.status()));
    std::vector<std::string> targets{"/subjects"};
    if (*deleted) targets.emplace_back("/subjects?deleted=true");
    const RegistrySession& schemas = session.schemas();
    schemas.get(
        targets, [schemas, query, reply = std::move(reply)](RegistryResponses lists) mutable {
            schemas.compute(
                [lists = std::move(lists), query] { return select_subjects(lists, query); },
                [schemas, reply = std::move(reply)](base::Result<SubjectPage> page) mutable {
                    if (!page.ok()) return reply(error_response_for(page.status()));
                    respond_with_subjects(schemas, *std::move(page), std::move(reply));
                });
        });
}

void describe_subject(const Session& session, const Query& query, Reply reply) {
    const std::string subject = text_parameter(query, "subject");
    if (subject.empty()) return reply(error_response(400, "subject is missing"));
    const std::string versions = remote::subject_path(subject) + "/versions";
    const RegistrySession& schemas = session.schemas();
    schemas.get({versions + "?deleted=true", versions,
                 remote::scope_path("config", subject) + "?defaultToGlobal=true",
                 remote::scope_path("mode", subject) + "?defaultToGlobal=true"},
                [schemas, subject, query,
                 reply = std::move(reply)](const RegistryResponses& found) mutable {
                    auto summary = summarize_subject(found, query);
                    if (!summary.ok()) return reply(error_response_for(summary.status()));
                    respond_with_versions(schemas, subject, *std::move(summary), std::move(reply));
                });
}

}  // namespace broker::console
