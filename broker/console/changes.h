#pragma once
#include <cstdint>
#include <string>
#include <utility>

#include "broker/console/body.h"
#include "broker/console/kafka_status.h"
#include "broker/console/session.h"

/// Code shared by the routes that change topics, users and ACLs.
namespace broker::console {

/// The controller's timeout, chosen so that it responds before the console's request times out.
inline constexpr int32_t kChangeTimeoutMs = 8000;

/// The response for a change that was sent, and may have been applied.
inline http::Response unknown_outcome(const std::string& reason) {
    return error_response(503, "the change may or may not have been applied: " + reason);
}

/// The outcome of a request for one resource, from the rows of its response.
template <class Rows>
http::Response change_outcome(const Rows& rows) {
    if (rows.empty()) return unknown_outcome("the response has no result");
    const auto& row = rows.front();
    if (row.error_code == kafka::ErrorCode::none) return json_response(Json::object());
    if (row.error_code == kafka::ErrorCode::request_timed_out)
        return unknown_outcome("no controller has confirmed it in time");
    return error_response_for(row.error_code, row.error_message);
}

/// Builds a request from the posted JSON, sends it as the console's user, and replies with
/// `outcome(response)`.
template <class Response, class Request, class Outcome>
void submit_change(const Session& session, const std::string& posted,
                   base::Result<Request> (*build)(const Body&), Outcome outcome, Reply reply) {
    const auto body = Body::parse(posted);
    const auto request = body.ok() ? build(*body) : base::Result<Request>(body.status());
    if (!request.ok()) return reply(error_response(400, base::message(request.status())));
    session.send<Response>(
        *request, Request::api.versions.to,
        [outcome, reply = std::move(reply)](const base::Result<Response>& response) mutable {
            reply(response.ok() ? outcome(*response)
                                : unknown_outcome(base::message(response.status())));
        });
}

}  // namespace broker::console
