#pragma once
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/handlers/gather.h"
#include "broker/requests/rights.h"

/// Helpers that put authorization errors into responses.
namespace broker::handlers {

/// Replies with the error and returns true if there is one.
template <class Response>
bool reply_if_error(const std::optional<kafka::Error>& why, Reply<Response>& reply) {
    if (!why) return false;
    Response response;
    response.error_code = why->code;
    if constexpr (requires { response.error_message; }) response.error_message = why->message;
    reply(response);
    return true;
}

/// Replies with the authorization error and returns true if the client lacks the right.
template <class Response>
bool reply_if_denied(const Call& call, const kafka::Right& right, std::string_view name,
                     Reply<Response>& reply) {
    return reply_if_error(authorization_error(call, right, name), reply);
}

/// Removes the names that the client is not authorized for, and returns a response row for each.
template <class Row>
std::vector<Row> remove_denied(const Call& call, const kafka::Right& right,
                               std::vector<std::string>& names, std::string Row::*name_of) {
    std::vector<Row> out;
    std::erase_if(names, [&](const std::string& name) {
        const auto code = authorize(call, right, name);
        if (code == kafka::ErrorCode::none) return false;
        Row& row = out.emplace_back();
        row.*name_of = name;
        row.error_code = code;
        return true;
    });
    return out;
}

/// Wraps `reply` so that the rows of denied resources are appended to the response.
template <class Response, class Row>
Reply<Response> with_denied_rows(std::vector<Row> denied, std::vector<Row> Response::*rows,
                                 Reply<Response> reply) {
    if (denied.empty()) return reply;
    return Reply<Response>(std::make_shared<PartFromHere<Response>>(
        [denied = std::move(denied), rows, reply = std::move(reply)](Response response) mutable {
            std::move(denied.begin(), denied.end(), std::back_inserter(response.*rows));
            reply(response);
        }));
}

}  // namespace broker::handlers
