#pragma once
#include "broker/requests/call.h"
#include "common/kafka/messages/sync_link.h"
#include "common/metadata/link.h"

/// Records a link's changes of topics, ACLs and quotas in the audit trail.
namespace broker::linking {

/// Records those that the call's image has, under the names of the requests by which a client would
/// have made them. `before`: the image when the request was sent.
void audit_applied_changes(const Call&, const metadata::Image& before, const metadata::Link&,
                           const kafka::SyncLinkRequest&);

/// Records that changes may have been applied which the call's image lacks.
void audit_unconfirmed_changes(const Call&, const metadata::Link&, const kafka::SyncLinkRequest&);

}  // namespace broker::linking
