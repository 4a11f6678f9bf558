#pragma once
#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include "broker/console/json.h"
#include "broker/console/registry_session.h"
#include "broker/network/kafka_client.h"
#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/http/server.h"
#include "common/io/shard.h"
#include "common/kafka/errors.h"
#include "common/kafka_client/call.h"
#include "common/metadata/image.h"

namespace broker::console {

/// Maps both T and base::Result<T> to T.
template <class T>
struct UnwrapResult {
    using type = T;
};
template <class T>
struct UnwrapResult<base::Result<T>> {
    using type = T;
};

/// Sends Kafka requests on behalf of one HTTP request. Used on the monitor's shard; cheap to copy.
class Session {
  public:
    /// `*kafka` becomes null when the broker stops.
    Session(std::shared_ptr<KafkaClient*> kafka, io::Shards& monitor_shards,
            metadata::ImagePtr image, KafkaClient::Caller client_info, RegistrySession schemas)
        : kafka_(std::move(kafka)),
          monitor_shards_(&monitor_shards),
          image_(std::move(image)),
          client_info_(std::move(client_info)),
          schemas_(std::move(schemas)) {}

    const metadata::Image& image() const { return *image_; }
    const RegistrySession& schemas() const { return schemas_; }

    /// Sends calls as the console's user. Their content determines the broker. Responses are
    /// decoded on the thread pool, where alone their records are valid.
    kafka_client::SendCall sender() const;

    /// Sends a request as the console's user. `read` converts the response on the thread pool, and
    /// `done` receives a base::Result of its value on the shard.
    template <class Response, class Request, class Read, class Done>
    void send(const Request& request, kafka::Version version, Read read, Done done) const {
        using Value = typename UnwrapResult<std::invoke_result_t<Read&, const Response&>>::type;
        auto read_reply = [read = std::move(read)](const auto& reply) mutable {
            return read(reply.response);
        };
        send_call(kafka_client::make_converting_call<Response, Value>(
            request, std::move(read_reply), std::move(done), {.versions = {version, version}}));
    }
    /// Passes the response itself to `done`. Only for responses without records.
    template <class Response, class Request, class Done>
    void send(const Request& request, kafka::Version version, Done done) const {
        send<Response>(
            request, version, [](const Response& response) { return response; }, std::move(done));
    }

    /// Replies with `to_http(response)`, which runs on the thread pool, or with 503.
    template <class Response, class Request, class ToHttp>
    void respond(const Request& request, ToHttp to_http, http::Server::Reply reply) const {
        send<Response>(request, Request::api.versions.to, std::move(to_http),
                       [reply = std::move(reply)](base::Result<http::Response> result) mutable {
                           reply(result.ok() ? *std::move(result)
                                             : error_response(503, base::message(result.status())));
                       });
    }

  private:
    void send_call(kafka_client::Call) const;

    std::shared_ptr<KafkaClient*> kafka_;
    io::Shards* monitor_shards_;
    metadata::ImagePtr image_;
    KafkaClient::Caller client_info_;
    RegistrySession schemas_;
};

using Reply = http::Server::Reply;

/// The text to show to the user for a Kafka error.
inline std::string error_text(kafka::ErrorCode code,
                              const std::optional<std::string>& message = {}) {
    return message && !message->empty() ? *message : std::string(kafka::name(code));
}

}  // namespace broker::console
