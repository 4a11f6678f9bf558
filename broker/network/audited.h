#pragma once
#include <algorithm>
#include <limits>
#include <memory>
#include <type_traits>
#include <utility>

#include "broker/audit/changes.h"
#include "broker/network/route.h"
#include "broker/requests/call.h"
#include "common/base/function.h"
#include "common/kafka/header.h"

/// Records changes in the audit trail. This sits between dispatch and the handlers, which requests
/// from the Kafka port, gRPC and the console all pass through.
namespace broker {

/// Adds a request's changes, given its response without the size prefix (empty if there was none).
using DescribeChanges = base::Function<void(base::View response, const audit::ChangeSink&)>;

/// Wraps the sink so that it records the changes, and holds the response back until they are
/// written. `dry_run`: only denials are recorded.
std::shared_ptr<Responder> record_changes(const Call&, const kafka::Api&, bool dry_run,
                                          DescribeChanges, std::shared_ptr<Responder>);

/// Returns the sink, wrapped if the request changes something that the audit trail records.
template <class Response, class Request>
std::shared_ptr<Responder> audited(const Call& call, const Request& request,
                                   std::shared_ptr<Responder> responder) {
    if (!call.local.audit) return responder;
    // Commits by group members are ordinary consumption, not changes.
    if constexpr (std::is_same_v<Request, kafka::OffsetCommitRequest>)
        if (request.generation_id_or_member_epoch >= 0) return responder;
    bool dry_run = false;
    if constexpr (requires { request.validate_only; }) dry_run = request.validate_only;
    Request copy = request;
    if constexpr (std::is_same_v<Request, kafka::DeleteGroupsRequest>)
        if (call.relay)  // each coordinator records its own groups
            std::erase_if(copy.groups_names,
                          [&](const auto& group) { return coordinated_elsewhere(call, group); });
    auto describe = [request = std::move(copy), version = call.version](
                        base::View frame, const audit::ChangeSink& sink) {
        if (frame.empty()) return audit::describe(request, Response(), sink);
        // This is the broker's own response, so no decoding budget applies.
        constexpr kafka::Budget unlimited{std::numeric_limits<size_t>::max()};
        const bool has_header = kafka::read_response_header(frame, Request::api, version).ok();
        const auto response = kafka::decode<Response>(frame, version, unlimited);
        if (has_header && response.ok()) audit::describe(request, *response, sink);
        else audit::describe(request, Response(), sink);
    };
    return record_changes(call, Request::api, dry_run, std::move(describe), std::move(responder));
}

}  // namespace broker
