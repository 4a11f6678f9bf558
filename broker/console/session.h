#pragma once
#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include "base/function.h"
#include "base/status.h"
#include "broker/console/json.h"
#include "broker/network/kafka_client.h"
#include "io/http/server.h"
#include "io/shard.h"
#include "kafka/errors.h"
#include "kafka/header.h"
#include "metadata/image.h"

namespace broker::console {

using Visitor = KafkaClient::Visitor;

/// What a function finds whose result may be a base::Result of it.
template <class T>
struct Finding {
    using type = T;
};
template <class T>
struct Finding<base::Result<T>> {
    using type = T;
};

/// What one request of a visitor is answered with; on the monitor's shard. Copies are cheap.
class Session {
  public:
    /// `kafka` points to null once the broker stops. `own`: the monitor's.
    Session(std::shared_ptr<KafkaClient*> kafka, io::Shards& own, metadata::ImagePtr image,
            Visitor visitor)
        : kafka_(std::move(kafka)),
          own_(&own),
          image_(std::move(image)),
          visitor_(std::move(visitor)) {}

    const metadata::Image& image() const { return *image_; }

    /// Asks the cluster as the visitor. What `read` makes of the response, beside the shard, is
    /// what `done` is given, on it: base::Result of that.
    template <class Response, class Request, class Read, class Done>
    void ask(const Request& request, kafka::Version version, Read read, Done done) const {
        using Found = typename Finding<std::invoke_result_t<Read&, const Response&>>::type;
        if (*kafka_ == nullptr)
            return done(base::Result<Found>(base::unavailable("the broker is stopping")));
        auto frame = kafka::encode_request(0, "moldau-console", request, version);
        auto answered = [own = own_, version, read = std::move(read),
                         done = std::move(done)](base::Result<base::Bytes> answer) mutable {
            own->block([own, version, read = std::move(read), done = std::move(done),
                        answer = std::move(answer)]() mutable {
                auto found = answer.ok() ? read_answer<Found, Response>(*answer, version, read)
                                         : base::Result<Found>(answer.status());
                own->at(0).post([done = std::move(done), found = std::move(found)]() mutable {
                    done(std::move(found));
                });
            });
        };
        (*kafka_)->ask(visitor_, std::move(frame.bytes), std::move(answered));
    }
    /// The same with the response itself, which has no records.
    template <class Response, class Request, class Done>
    void ask(const Request& request, kafka::Version version, Done done) const {
        ask<Response>(
            request, version, [](const Response& response) { return response; }, std::move(done));
    }

    /// Replies with `to_http(response)`, which runs beside the shard, or with 503.
    template <class Response, class Request, class ToHttp>
    void respond(const Request& request, ToHttp to_http, http::Server::Reply reply) const {
        ask<Response>(
            request, Request::api.versions.to, std::move(to_http),
            [reply = std::move(reply)](base::Result<http::Response> made) mutable {
                reply(made.ok() ? *std::move(made) : refusal(503, base::message(made.status())));
            });
    }

  private:
    template <class Found, class Response, class Read>
    static base::Result<Found> read_answer(base::View bytes, kafka::Version version, Read& read) {
        ASSIGN_OR_RETURN(const Response response, kafka::decode_response<Response>(bytes, version));
        return read(response);
    }

    std::shared_ptr<KafkaClient*> kafka_;
    io::Shards* own_;
    metadata::ImagePtr image_;
    Visitor visitor_;
};

using Reply = http::Server::Reply;

/// What people are told of an error of the protocol.
inline std::string told(kafka::ErrorCode code, const std::optional<std::string>& message = {}) {
    return message && !message->empty() ? *message : std::string(kafka::name(code));
}

}  // namespace broker::console
