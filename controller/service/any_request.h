#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/status.h"
#include "controller/decisions/requester.h"
#include "controller/service/requests.h"
#include "controller/service/service.h"
#include "kafka/api.h"
#include "kafka/errors.h"

namespace controller {

struct Verdict;

/// A request of one of the kinds that `requests.h` lists, with the response to it. What takes it to
/// the active controller and back need not know which kind it is, and is compiled once for all.
///
/// Whoever has it decided touches the response only once that is answered.
class AnyRequest {
  public:
    virtual ~AnyRequest() = default;

    virtual const kafka::Api& api() const = 0;
    /// Without its header.
    virtual std::string encoded(kafka::Version) const = 0;
    /// Whether `body` is the same request.
    virtual bool same_as(std::string_view body, kafka::Version) const = 0;

    /// What the service is to do about it, while it is active; the response is kept.
    virtual Verdict decide(Service::Core&, const Requester&, kafka::Version) = 0;
    virtual std::string encoded_response(kafka::Version) const = 0;
    /// As another node has encoded it.
    virtual base::Status read_response(std::string_view body, kafka::Version) = 0;
};

/// The same where the kind is known.
template <class Request>
class KnownRequest : public AnyRequest {
  public:
    explicit KnownRequest(Request r) : request(std::move(r)) {}

    const Request request;
    typename ResponseTo<Request>::type response;
};

template <class Request>
std::shared_ptr<KnownRequest<Request>> any_request(Request);

/// An encoded request. 42 if the bytes are none of that kind, 35 for a kind or version that is not
/// decided here.
kafka::Outcome<std::shared_ptr<AnyRequest>> read_request(kafka::ApiKey, kafka::Version,
                                                         std::string_view body);

/// What gives `reply` a kafka::Outcome<Service::Answered<Response>> once it is called, as
/// Service::submit does.
template <class Request, class Reply>
auto answer_with(std::shared_ptr<KnownRequest<Request>> request, Reply reply) {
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
