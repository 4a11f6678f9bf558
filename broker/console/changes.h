#pragma once
#include <cstdint>
#include <string>
#include <utility>

#include "broker/console/body.h"
#include "broker/console/kafka_status.h"
#include "broker/console/session.h"

/// What the routes that change topics, users and ACLs have in common.
namespace broker::console {

/// For the controller, which then answers before the console gives up.
inline constexpr int32_t kChangeTimeoutMs = 8000;

/// For a change that was sent, and may have been applied.
inline http::Response unknown_outcome(const std::string& why) {
    return refusal(503, "the change may or may not have been applied: " + why);
}

/// The outcome of a request for one resource, from the rows of its response.
template <class Rows>
http::Response change_outcome(const Rows& rows) {
    if (rows.empty()) return unknown_outcome("the response has no result");
    const auto& row = rows.front();
    if (row.error_code == kafka::ErrorCode::none) return answer(Json::object());
    if (row.error_code == kafka::ErrorCode::request_timed_out)
        return unknown_outcome("no controller has confirmed it in time");
    return refusal_for(row.error_code, row.error_message);
}

/// Sends, as the visitor, the request that `build` makes of the posted JSON, and replies with
/// `outcome(response)`.
template <class Response, class Request, class Outcome>
void submit_change(const Session& session, const std::string& posted,
                   base::Result<Request> (*build)(const Body&), Outcome outcome, Reply reply) {
    const auto body = Body::parse(posted);
    const auto request = body.ok() ? build(*body) : base::Result<Request>(body.status());
    if (!request.ok()) return reply(refusal(400, base::message(request.status())));
    session.ask<Response>(
        *request, Request::api.versions.to,
        [outcome, reply = std::move(reply)](const base::Result<Response>& response) mutable {
            reply(response.ok() ? outcome(*response)
                                : unknown_outcome(base::message(response.status())));
        });
}

}  // namespace broker::console
