#pragma once
#include <algorithm>
#include <limits>
#include <memory>
#include <type_traits>
#include <utility>

#include "base/function.h"
#include "broker/audit/changes.h"
#include "broker/network/route.h"
#include "broker/requests/call.h"
#include "kafka/header.h"

/// Where changes enter the audit trail: between dispatch and the handlers, which requests of the
/// Kafka port, of gRPC and of the console all pass.
namespace broker {

/// Adds the changes of a request, given its response without the size; empty: there was none.
using DescribeChanges = base::Function<void(base::View response, const audit::ChangeSink&)>;

/// Records the changes when the response passes, and holds it back until they are written.
/// `dry_run`: only denials are recorded.
std::shared_ptr<Answers> record_changes(const Call&, const kafka::Api&, bool dry_run,
                                        DescribeChanges, std::shared_ptr<Answers>);

/// `answers`, wrapped if the request changes something that the audit trail records.
template <class Response, class Request>
std::shared_ptr<Answers> audited(const Call& call, const Request& request,
                                 std::shared_ptr<Answers> answers) {
    if (!call.local.audit) return answers;
    // The commits of a group's members are consumption.
    if constexpr (std::is_same_v<Request, kafka::OffsetCommitRequest>)
        if (request.generation_id_or_member_epoch >= 0) return answers;
    bool dry_run = false;
    if constexpr (requires { request.validate_only; }) dry_run = request.validate_only;
    Request kept = request;
    if constexpr (std::is_same_v<Request, kafka::DeleteGroupsRequest>)
        if (call.relay)  // each coordinator records its own groups
            std::erase_if(kept.groups_names,
                          [&](const auto& group) { return coordinated_elsewhere(call, group); });
    auto describe = [request = std::move(kept), version = call.version](
                        base::View frame, const audit::ChangeSink& sink) {
        if (frame.empty()) return audit::describe(request, Response(), sink);
        // Our own response: no budget must keep it from being read.
        constexpr kafka::Budget unlimited{std::numeric_limits<size_t>::max()};
        const bool has_header = kafka::read_response_header(frame, Request::api, version).ok();
        const auto response = kafka::decode<Response>(frame, version, unlimited);
        if (has_header && response.ok()) audit::describe(request, *response, sink);
        else audit::describe(request, Response(), sink);
    };
    return record_changes(call, Request::api, dry_run, std::move(describe), std::move(answers));
}

}  // namespace broker
