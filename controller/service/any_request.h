#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/status.h"
#include "common/kafka/api.h"
#include "common/kafka/errors.h"
#include "controller/decisions/requester.h"
#include "controller/service/requests.h"
#include "controller/service/service.h"

namespace controller {

struct Verdict;

/// A type-erased request of one of the types in `requests.h`, together with its response. The code
/// that carries it to the active controller and back is thus compiled only once.
///
/// The submitter must not access the response until the request has completed.
class AnyRequest {
  public:
    virtual ~AnyRequest() = default;

    virtual const kafka::Api& api() const = 0;
    /// The request's body, without a header.
    virtual std::string encoded(kafka::Version) const = 0;
    /// Whether `body` decodes to this request.
    virtual bool same_as(std::string_view body, kafka::Version) const = 0;

    /// Decides the request and stores the response. Called only while the service is active.
    virtual Verdict decide(Service::Core&, const Requester&, kafka::Version) = 0;
    virtual std::string encoded_response(kafka::Version) const = 0;
    /// Decodes and stores a response from another node.
    virtual base::Status read_response(std::string_view body, kafka::Version) = 0;
};

/// An AnyRequest whose type is known.
template <class Request>
class KnownRequest : public AnyRequest {
  public:
    explicit KnownRequest(Request r) : request(std::move(r)) {}

    const Request request;
    typename ResponseTo<Request>::type response;
};

template <class Request>
std::shared_ptr<KnownRequest<Request>> any_request(Request);

/// Decodes a request. Fails with `invalid_request` if the body is malformed, and with
/// `unsupported_version` for an API or version that controllers don't handle.
kafka::Outcome<std::shared_ptr<AnyRequest>> read_request(kafka::ApiKey, kafka::Version,
                                                         std::string_view body);

/// Returns a completion callback for Service::submit that passes a
/// `kafka::Outcome<Service::Answered<Response>>` to `reply`.
template <class Request, class Reply>
auto make_completion(std::shared_ptr<KnownRequest<Request>> request, Reply reply) {
    return [request = std::move(request), reply = std::move(reply)](const kafka::Error& error,
                                                                    int64_t index) mutable {
        using Answered = Service::Answered<typename ResponseTo<Request>::type>;
        using Outcome = kafka::Outcome<Answered>;
        reply(error.code == kafka::ErrorCode::none
                  ? Outcome(Answered{std::move(request->response), index})
                  : Outcome(error));
    };
}

}  // namespace controller
