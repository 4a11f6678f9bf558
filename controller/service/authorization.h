#pragma once
#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/kafka/rights.h"
#include "common/metadata/image.h"
#include "common/security/rights/authorizer.h"
#include "controller/decisions/requester.h"
#include "controller/service/refusals.h"
#include "controller/service/requests.h"

/// Authorization of requests to the controller. The broker checks a request before forwarding it,
/// and the active controller checks it again against the state that it decides on. See decision 31.
namespace controller {

/// Checks the rights of one client against one metadata image.
class RightsCheck {
  public:
    RightsCheck(const metadata::Image& image, std::string_view principal)
        : image_(image), principal_(principal) {}
    virtual ~RightsCheck() = default;

    const metadata::Image& image() const { return image_; }
    std::string_view principal() const { return principal_; }

    /// Whether the client has the right. A negative result is not recorded as a denial.
    virtual bool may(const kafka::Right&, std::string_view name) const = 0;
    /// The error for the client; nullopt if it has the right.
    virtual std::optional<kafka::Error> why_refused(const kafka::Right&, std::string_view name) = 0;

  private:
    const metadata::Image& image_;
    std::string_view principal_;
};

/// The active controller's check of a forwarded request.
class ControllerCheck final : public RightsCheck {
  public:
    /// `fallback` applies if the broker is too old to send its own settings.
    ControllerCheck(const metadata::Image&, const Requester&,
                    const std::optional<rights::Authorizer::Settings>& fallback);

    bool may(const kafka::Right&, std::string_view name) const override;
    std::optional<kafka::Error> why_refused(const kafka::Right&, std::string_view name) override;

    /// For the log; empty if nothing was denied.
    const std::string& first_denial() const { return first_denial_; }

  private:
    rights::Client client_;
    std::optional<rights::Authorizer> authorizer_;  // nullopt: everything is allowed
    std::string first_denial_;
};

// Requests that are authorized per resource. Each function removes the denied resources from the
// request, and returns the response for them.

kafka::CreateTopicsResponse take_refused(RightsCheck&, kafka::CreateTopicsRequest&);
kafka::CreatePartitionsResponse take_refused(RightsCheck&, kafka::CreatePartitionsRequest&);
/// A topic id that is not in the image stays in the request, so the image must be current.
kafka::DeleteTopicsResponse take_refused(RightsCheck&, kafka::DeleteTopicsRequest&);
kafka::AlterConfigsResponse take_refused(RightsCheck&, kafka::AlterConfigsRequest&);
kafka::IncrementalAlterConfigsResponse take_refused(RightsCheck&,
                                                    kafka::IncrementalAlterConfigsRequest&);

template <class Request>
concept AuthorizedPerResource = requires(RightsCheck& check, Request& request) {
    take_refused(check, request);
};

/// The per-resource results of a response to such a request.
template <class Response>
auto& resource_results(Response& response) {
    if constexpr (requires { response.topics; }) return response.topics;
    else if constexpr (requires { response.results; }) return response.results;
    else return response.responses;
}

template <class Response>
void add_results(Response& to, Response part) {
    std::ranges::move(resource_results(part), std::back_inserter(resource_results(to)));
}

/// Moves each row for which `error_of(row)` returns an error from the request to the response.
template <class Request, class Row, class ErrorOf, class Response>
void take_refused_rows(Request& request, std::vector<Row> Request::*rows, ErrorOf error_of,
                       Response& response) {
    std::erase_if(request.*rows, [&](const Row& row) {
        const std::optional<kafka::Error> error = error_of(row);
        if (!error) return false;
        Request alone;
        (alone.*rows).push_back(row);
        add_results(response, controller::refused(alone, *error));
        return true;
    });
}

// Requests that are authorized as a whole.

/// The API's only row in kafka::api_rights. An API without a row is reserved for nodes. An API that
/// needs a right to a named resource does not compile until it has an overload in this file.
consteval kafka::Right right_of_whole_request(kafka::ApiKey api) {
    kafka::Right found = kafka::row::on_cluster(rights::Operation::cluster_action);
    int rows = 0;
    for (const auto& row : kafka::api_rights) {
        if (row.api != api) continue;
        found = row.right;
        ++rows;
    }
    if (rows > 1 || (found.on != rights::ResourceType::cluster && found != kafka::Right{}))
        throw "the request must be authorized per resource";
    found.api = api;
    return found;
}

template <class Request>
std::optional<kafka::Error> why_unauthorized(RightsCheck& check, const Request&) {
    constexpr kafka::Right right = right_of_whole_request(Request::api.key);
    if (right.operation == rights::Operation{}) return std::nullopt;
    return check.why_refused(right, rights::kClusterName);
}
std::optional<kafka::Error> why_unauthorized(RightsCheck&,
                                             const kafka::CreateDelegationTokenRequest&);

}  // namespace controller
