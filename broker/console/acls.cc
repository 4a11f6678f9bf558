#include "broker/console/acls.h"

#include <algorithm>
#include <string_view>
#include <tuple>
#include <vector>

#include "broker/console/changes.h"
#include "broker/console/text_search.h"
#include "common/kafka/messages/create_acls.h"
#include "common/kafka/messages/delete_acls.h"
#include "common/kafka/messages/describe_acls.h"
#include "common/security/rights/acl.h"

namespace broker::console {

namespace {

constexpr size_t kMaxListedAcls = 500;

std::vector<rights::Acl> matching_acls(const kafka::DescribeAclsResponse& response,
                                       const TextSearch& search) {
    std::vector<rights::Acl> acls;
    for (const auto& resource : response.resources)
        for (const auto& entry : resource.acls)
            if (search.found_in(entry.principal) || search.found_in(resource.resource_name))
                acls.push_back(
                    {{rights::ResourceType{resource.resource_type}, resource.resource_name,
                      rights::PatternType{resource.pattern_type}},
                     entry.principal,
                     entry.host,
                     rights::Operation{entry.operation},
                     rights::Permission{entry.permission_type}});
    std::ranges::sort(acls, [](const auto& a, const auto& b) {
        return std::tie(a.principal, a) < std::tie(b.principal, b);
    });
    return acls;
}

http::Response acls_response(const kafka::DescribeAclsResponse& response,
                             const TextSearch& search) {
    if (response.error_code != kafka::ErrorCode::none)
        return error_response_for(response.error_code, response.error_message);
    const auto acls = matching_acls(response, search);
    auto rows = Json::array();
    for (const auto& acl : acls) {
        if (rows.size() == kMaxListedAcls) break;
        rows.push_back({{"principal", acl.principal},
                        {"host", acl.host},
                        {"permission", std::string(rights::name(acl.permission))},
                        {"operation", std::string(rights::name(acl.operation))},
                        {"resource_type", std::string(rights::name(acl.pattern.type))},
                        {"resource", acl.pattern.name},
                        {"pattern_type", std::string(rights::name(acl.pattern.kind))}});
    }
    return json_response({{"acls", std::move(rows)}, {"total", acls.size()}});
}

template <class Code>
base::Result<Code> posted_code(const Body& body, const char* field,
                               std::optional<Code> (*parse)(std::string_view)) {
    ASSIGN_OR_RETURN(const auto name, body.text(field));
    if (const auto code = parse(name)) return *code;
    return base::invalid(std::string("unknown ") + field + " '" + name + "'");
}

base::Result<rights::Acl> posted_acl(const Body& body) {
    rights::Acl acl;
    ASSIGN_OR_RETURN(acl.principal, body.text("principal"));
    ASSIGN_OR_RETURN(acl.host, body.text("host"));
    ASSIGN_OR_RETURN(acl.permission, posted_code(body, "permission", rights::permission));
    ASSIGN_OR_RETURN(acl.operation, posted_code(body, "operation", rights::operation));
    ASSIGN_OR_RETURN(acl.pattern.type, posted_code(body, "resource_type", rights::resource_type));
    ASSIGN_OR_RETURN(acl.pattern.name, body.text("resource"));
    ASSIGN_OR_RETURN(acl.pattern.kind, posted_code(body, "pattern_type", rights::pattern_type));
    // Rejects ANY and MATCH too, with which a deletion would match other ACLs.
    if (const auto reason = rights::validation_error(acl); !reason.empty())
        return base::invalid(reason);
    return acl;
}

/// CreateAcls rows and DeleteAcls filters have the same fields.
template <class Row>
Row acl_row(const rights::Acl& acl) {
    return {static_cast<int8_t>(acl.pattern.type),
            acl.pattern.name,
            static_cast<int8_t>(acl.pattern.kind),
            acl.principal,
            acl.host,
            static_cast<int8_t>(acl.operation),
            static_cast<int8_t>(acl.permission)};
}

base::Result<kafka::CreateAclsRequest> create_acl_request(const Body& body) {
    ASSIGN_OR_RETURN(const auto acl, posted_acl(body));
    return kafka::CreateAclsRequest{{acl_row<kafka::CreateAclsRequest::AclCreation>(acl)}};
}

base::Result<kafka::DeleteAclsRequest> delete_acl_request(const Body& body) {
    ASSIGN_OR_RETURN(const auto acl, posted_acl(body));
    return kafka::DeleteAclsRequest{{acl_row<kafka::DeleteAclsRequest::DeleteAclsFilter>(acl)}};
}

http::Response acl_deletion_outcome(const kafka::DeleteAclsResponse& response) {
    auto outcome = change_outcome(response.filter_results);
    if (outcome.status != 200) return outcome;
    const auto& deleted = response.filter_results.front().matching_acls;
    return deleted.empty() ? error_response(404, "there is no such ACL") : change_outcome(deleted);
}

}  // namespace

void list_acls(const Session& session, const Query& query, Reply reply) {
    const auto search = TextSearch::compile(text_parameter(query, "find"));
    if (!search.ok()) return reply(error_response_for(search.status()));
    constexpr int8_t any = 1;
    const kafka::DescribeAclsRequest request{.resource_type_filter = any,
                                             .resource_name_filter = std::nullopt,
                                             .pattern_type_filter = any,
                                             .principal_filter = std::nullopt,
                                             .host_filter = std::nullopt,
                                             .operation = any,
                                             .permission_type = any};
    // The type `any` excludes subjects.
    auto of_subjects = request;
    of_subjects.resource_type_filter = static_cast<int8_t>(rights::ResourceType::subject);
    session.send<kafka::DescribeAclsResponse>(
        of_subjects, kafka::DescribeAclsRequest::api.versions.to,
        [session, request, search = *search,
         reply = std::move(reply)](base::Result<kafka::DescribeAclsResponse> subjects) mutable {
            if (!subjects.ok()) return reply(error_response(503, base::message(subjects.status())));
            if (subjects->error_code != kafka::ErrorCode::none)
                return reply(acls_response(*subjects, search));
            session.respond<kafka::DescribeAclsResponse>(
                request,
                [search, more = std::move(subjects->resources)](kafka::DescribeAclsResponse all) {
                    all.resources.insert(all.resources.end(), more.begin(), more.end());
                    return acls_response(all, search);
                },
                std::move(reply));
        });
}

void create_acl(const Session& session, const std::string& posted, Reply reply) {
    submit_change<kafka::CreateAclsResponse>(
        session, posted, create_acl_request,
        [](const auto& response) { return change_outcome(response.results); }, std::move(reply));
}

void delete_acl(const Session& session, const std::string& posted, Reply reply) {
    submit_change<kafka::DeleteAclsResponse>(session, posted, delete_acl_request,
                                             acl_deletion_outcome, std::move(reply));
}

}  // namespace broker::console
