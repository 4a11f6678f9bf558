#include "broker/link/sync/auditing.h"

#include <string>
#include <utility>

#include "broker/audit/changes.h"
#include "broker/requests/auditing.h"
#include "services/link/applied_topics.h"
#include "services/link/sync_rights.h"

namespace broker::linking {

namespace {

template <class Request>
void audit_as(const Call& call, const Request& request, kafka::ApiKey api = Request::api.key) {
    const auto record = [&call, api](audit::Change change) {
        record_audit_event(call.local, {.client = audit_client(call),
                                        .operation = std::string(kafka::api_of(api).name),
                                        .resource_type = std::move(change.resource_type),
                                        .resource = std::move(change.resource),
                                        .details = std::move(change.details)});
    };
    audit::describe(request, {}, audit::ChangeSink{*call.local.image, record});
}

void audit_rights(const Call& call, const kafka::SyncLinkRequest& applied) {
    audit_as(call, kafka::CreateAclsRequest{.creations = applied.added_acls});
    audit_as(call, kafka::CreateAclsRequest{.creations = applied.removed_acls},
             kafka::ApiKey::delete_acls);
    kafka::AlterClientQuotasRequest quotas;
    for (const auto& row : applied.quotas)
        quotas.entries.push_back({row.entity, {{row.key, row.value, row.remove}}});
    audit_as(call, quotas);
}

/// The part of the sync whose changes the request has; empty if it has none.
std::string changed_part(const kafka::SyncLinkRequest& request) {
    if (!request.topics.empty()) return "topics";
    if (!request.added_acls.empty() || !request.removed_acls.empty()) return "acls";
    return request.quotas.empty() ? "" : "quotas";
}

}  // namespace

void audit_applied_changes(const Call& call, const metadata::Image& before,
                           const metadata::Link& link, const kafka::SyncLinkRequest& request) {
    if (changed_part(request).empty()) return;
    const metadata::Image& after = *call.local.image;
    const auto topics = links::applied_topics(before, after, link, request.topics);
    audit_as(call, topics.created);
    audit_as(call, topics.grown);
    audit_as(call, topics.altered);
    audit_rights(call, links::applied_rights(after, link, request));
}

void audit_unconfirmed_changes(const Call& call, const metadata::Link& link,
                               const kafka::SyncLinkRequest& request) {
    const std::string part = changed_part(request);
    if (part.empty()) return;
    record_audit_event(call.local, {.client = audit_client(call),
                                    .operation = "SyncLink",
                                    .resource_type = "link",
                                    .resource = link.name,
                                    .outcome = audit::Outcome::unknown,
                                    .details = {{"part", part}}});
}

}  // namespace broker::linking
