#pragma once
#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#include "broker/requests/call.h"
#include "common/base/function.h"
#include "controller/service/any_request.h"
#include "controller/service/authorization.h"
#include "controller/service/refusals.h"

namespace broker::handlers {

using controller::refused;
using controller::set_error;

/// This broker's check of a request before it is forwarded to the controller.
class BrokerCheck final : public controller::RightsCheck {
  public:
    explicit BrokerCheck(const Call& call)
        : RightsCheck(*call.local.image, call.principal->name), call_(call) {}

    bool may(const kafka::Right&, std::string_view name) const override;
    /// Also refuses to create, grow or delete an internal topic.
    std::optional<kafka::Error> why_refused(const kafka::Right&, std::string_view name) override;

  private:
    const Call& call_;
};

/// How long the client waits, where it says so.
template <class Request>
std::chrono::milliseconds patience(const Request& request) {
    constexpr std::chrono::milliseconds most{60'000};
    if constexpr (requires { request.timeout_ms; })
        if (request.timeout_ms > 0)
            return std::min(most, std::chrono::milliseconds(request.timeout_ms));
    return std::chrono::milliseconds(10'000);
}

/// Calls `done` once the call's image has everything that was committed before now, or with why it
/// does not.
void when_metadata_is_current(const CallPtr&, base::InstantMs deadline,
                              base::Function<void(const kafka::Error&)> done);

/// Sends a request to the controller. `done` runs on the call's shard: with OK once what it changed
/// is in effect on this broker, or when its time is over (it was decided then, and this broker acts
/// by it later); or with why it was not decided. `version` and `for_client`: as below.
void take_to_controller(const CallPtr&, std::shared_ptr<controller::AnyRequest>,
                        std::chrono::milliseconds patience,
                        base::Function<void(const kafka::Error&)> done,
                        std::optional<kafka::Version> version, bool for_client);

/// The same for one of a known kind: `done` gets the response, which has the error if there is one.
/// `version`: of a request that is the client's own.
/// `for_client`: the controller checks the client's rights and quota; if not, this broker needs it,
/// whatever it was asked for.
template <class Request, class Done>
void ask_controller(const CallPtr& call, Request request, Done done,
                    std::optional<kafka::Version> version = std::nullopt, bool for_client = true) {
    const auto timeout = patience(request);
    auto asked = controller::any_request(std::move(request));
    take_to_controller(
        call, asked, timeout,
        [asked, done = std::move(done)](const kafka::Error& error) mutable {
            if (error.code != kafka::ErrorCode::none) return done(refused(asked->request, error));
            done(std::move(asked->response));
        },
        version, for_client);
}

/// Replies with `denial` if there is one, and otherwise with the controller's response.
template <class Request, class Response>
void forward_unless_denied(const CallPtr& call, Request request, Reply<Response> reply,
                           const std::optional<kafka::Error>& denial) {
    if (denial) return reply(refused(request, *denial));
    ask_controller(
        call, std::move(request),
        [reply = std::move(reply)](Response response) mutable { reply(response); }, call->version);
}

}  // namespace broker::handlers
