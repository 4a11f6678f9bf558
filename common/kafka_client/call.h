// A request and its response. Calls fail with these codes, and with a message that names the broker
// and may end with a remedy on a second line:
//
//   kUnavailable         the broker is unknown or unreachable, or the connection broke
//   kDeadlineExceeded    it did not respond in time
//   kUnauthenticated     the TLS handshake or the login was rejected
//   kUnimplemented       it supports none of the versions of the request
//   kFailedPrecondition  it belongs to another cluster than Settings::cluster_id
//   kDataLoss            its response is malformed or too large, or it is not a Kafka broker
//   kResourceExhausted   10,000 calls already wait for this connection
//
// Error codes inside a response are left to the caller. Operations report them by response_error().
#pragma once
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include <functional>
#include <optional>
#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/kafka/wire.h"

namespace kafka_client {

struct CallOptions {
    /// The newest version in this range that both sides support is used. Fields that it lacks are
    /// left out, so a request may carry both forms, such as a topic's name and its id.
    kafka::Versions versions = {};
    /// Added to Settings::request_timeout, for a request that waits at the broker (max_wait_ms).
    std::chrono::milliseconds wait{0};
    /// A broker handles one request of a connection at a time, so a Cluster has one connection per
    /// broker and lane. Give requests that wait a lane other than 0.
    int lane = 0;
};

/// The bytes of a response after its header. Copies share them.
struct Body {
    std::shared_ptr<std::byte[]> memory;
    base::MutableView bytes;
    kafka::Version version = 0;

    /// Makes a part of `bytes`, such as a partition's records, writable in place.
    base::MutableView writable(base::View part) const {
        return part.empty()
                   ? base::MutableView()
                   : bytes.subspan(static_cast<size_t>(part.data() - bytes.data()), part.size());
    }
};

template <class Response>
struct Reply {
    Response response;  // its records are views into `body`
    Body body;
};

template <class Response>
using Callback = base::Function<void(base::Result<Reply<Response>>)>;

/// A call without the types of its messages. See make_call().
struct Call {
    const kafka::Api* api = nullptr;
    CallOptions options;
    /// Writes the request after `headroom` bytes.
    base::Function<kafka::Encoded(kafka::Version, size_t headroom) const> encode;
    /// Decodes and keeps the response, and returns its throttle_time_ms.
    base::Function<base::Result<int32_t>(Body)> decode;
    /// Called once; with OK only after `decode` has succeeded.
    base::Function<void(base::Status)> done;
};

/// As the target of a call: a connected broker, or else each known and bootstrap broker in turn
/// until one responds. The request may be sent more than once.
inline constexpr base::BrokerId any_broker{-1};

/// Sends a call to a broker. The operations of offsets.h and groups.h need nothing else, so
/// commands, the console and links share them. It may complete the call inline.
using SendCall = std::function<void(base::BrokerId, Call)>;

/// `read` converts the Reply to a Value where it is decoded, which may be on another thread. `done`
/// receives a base::Result<Value>.
template <class Response, class Value, class Request, class Read, class Done>
Call make_converting_call(Request request, Read read, Done done, const CallOptions& options = {}) {
    static_assert(Request::api.key == Response::api.key);
    auto value = std::make_shared<base::Result<Value>>();
    Call call{.api = &Request::api, .options = options};
    call.encode = [request = std::move(request)](kafka::Version version, size_t headroom) {
        return kafka::encode(request, version, headroom);
    };
    call.decode = [value, read = std::move(read)](Body body) mutable -> base::Result<int32_t> {
        ASSIGN_OR_RETURN(auto response, kafka::decode<Response>(body.bytes, body.version));
        int32_t throttle_time_ms = 0;
        if constexpr (requires { response.throttle_time_ms; })
            throttle_time_ms = response.throttle_time_ms;
        *value = read(Reply<Response>{std::move(response), std::move(body)});
        return throttle_time_ms;
    };
    call.done = [value, done = std::move(done)](const base::Status& status) mutable {
        if (!status.ok()) *value = status;
        done(std::move(*value));
    };
    return call;
}

template <class Response, class Request>
Call make_call(Request request, Callback<Response> done, const CallOptions& options = {}) {
    return make_converting_call<Response, Reply<Response>>(std::move(request), std::identity(),
                                                           std::move(done), options);
}

/// An error code in a response as a status with the text "NAME (message)", or OK if there is none.
base::Status response_error(kafka::ErrorCode, const std::optional<std::string>& message = {});
/// The inverse of response_error(). The code is `none` for all other statuses.
kafka::Error kafka_error(const base::Status&);

}  // namespace kafka_client
