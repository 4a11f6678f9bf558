#pragma once
#include <algorithm>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "cli/client/access.h"
#include "cli/client/socket.h"
#include "cli/terminal/common.h"
#include "common/base/backoff.h"
#include "common/base/bytes.h"
#include "common/base/status.h"
#include "common/kafka/errors.h"
#include "common/kafka/header.h"
#include "common/kafka/messages/api_versions.h"
#include "common/kafka/messages/metadata.h"
#include "common/kafka/wire.h"
#include "common/kafka_client/connection.h"

namespace cli {

/// A broker's answer `code` as a status that says `what` failed and why. kAborted if trying again
/// may help (see KafkaClient::retry), kFailedPrecondition otherwise.
base::Status failure(kafka::ErrorCode code, const std::optional<std::string>& message,
                     const std::string& what);
/// failure(), or OK if there is no error.
base::Status check_error(kafka::ErrorCode code, const std::string& what);
/// The same for a response without an error message. A denial names `right`, such as "DESCRIBE on
/// this TOPIC".
base::Status check_access(kafka::ErrorCode code, const std::string& what, const char* right);
/// check_error() for a response, or a part of one, that has an error message.
template <class Response>
base::Status check_error(const Response& response, const std::string& what) {
    if (response.error_code == kafka::ErrorCode::none) return base::ok();
    return failure(response.error_code, response.error_message, what);
}

/// check_error() for the status of an operation of common/kafka_client/. A failed call stays as it
/// is.
base::Status check_operation(const base::Status&, const std::string& what);

/// Runs an operation of common/kafka_client/ on a Connection::sender(), and returns what it passes
/// to its callback.
template <class Value, class Operation, class... Arguments>
Value run_operation(Operation operation, const Arguments&... arguments) {
    Value out;
    operation(arguments..., [&out](Value value) { out = std::move(value); });
    return out;
}

/// A blocking kafka_client::Connection, whose event loop runs while a call waits.
class Connection {
  public:
    static constexpr kafka::Version no_limit = std::numeric_limits<kafka::Version>::max();

    /// Called now and then while a response is overdue. An error ends the wait.
    using Watch = std::function<base::Status()>;

    /// Connects, and logs in if `access` has credentials.
    static base::Result<std::unique_ptr<Connection>> open(const Endpoint& to, const Access& access,
                                                          Deadline deadline);
    /// Turns an unused connection into a socket, for a caller that writes its own frames.
    static Socket into_socket(std::unique_ptr<Connection>);

    const Endpoint& peer() const { return peer_; }
    bool serves(kafka::ApiKey key) const { return connection_->serves(key); }

    /// Sends `request` in the newest version that both sides know, at most `newest` (a caller that
    /// fills only the fields of older versions says so here), and waits for its answer.
    template <class Response, class Request>
    base::Result<Response> call(const Request& request, Deadline deadline,
                                kafka::Version newest = no_limit, const Watch& watch = {}) {
        base::Bytes body;
        return call_into<Response>(body, request, deadline, newest, watch);
    }
    /// The same for a response with records, which are views into `body`.
    template <class Response, class Request>
    base::Result<Response> call_into(base::Bytes& body, const Request& request, Deadline deadline,
                                     kafka::Version newest = no_limit, const Watch& watch = {}) {
        ASSIGN_OR_RETURN(const kafka::Version version, pick(Request::api, {.to = newest}));
        ASSIGN_OR_RETURN(body, exchange(Request::api, version,
                                        kafka::encode(request, version).bytes, deadline, watch));
        auto response = kafka::decode<Response>(body, version);
        if (!response.ok()) return unreadable(response.status());
        return *std::move(response);
    }
    /// Sends calls to this broker, whichever they name, and completes them inline.
    kafka_client::SendCall sender(Deadline, Watch = {});

  private:
    base::Status complete(kafka_client::Call&, Deadline, const Watch&);
    Connection(std::unique_ptr<io::CallerShard> loop, Endpoint peer)
        : loop_(std::move(loop)), peer_(std::move(peer)) {}
    base::Result<kafka::Version> pick(const kafka::Api& api, kafka::Versions) const;
    /// Sends an encoded request, and returns the encoded response. Neither has a header.
    base::Result<base::Bytes> exchange(const kafka::Api&, kafka::Version, base::Bytes request,
                                       Deadline deadline, const Watch&);
    base::Status wait(const base::Function<bool() const>& is_done, Deadline, const Watch&);
    base::Status unreadable(const base::Status& cause) const;

    std::unique_ptr<io::CallerShard> loop_;
    std::unique_ptr<kafka_client::Connection> connection_;
    Endpoint peer_;
};

/// Whom a broker coordinates, numbered as FindCoordinator has it.
enum class Coordinated : int8_t { group = 0, transactional_id = 1 };

/// A cluster, as an admin command sees it: finds leaders and coordinators, connects as needed, and
/// tries again what may be tried again. Everything ends at one deadline.
class KafkaClient {
  public:
    /// kUnavailable: none of the bootstrap brokers can be reached.
    static base::Result<KafkaClient> connect(const std::string& bootstrap, const Access& access,
                                             Deadline deadline);
    /// As the command's options say.
    static base::Result<KafkaClient> connect(const Common& common, Deadline deadline);
    static base::Result<KafkaClient> connect(const Common& common) {
        return connect(common, common.deadline());
    }

    /// Topics named, or all without a list. Doesn't create topics. Topics' own errors are left to
    /// the caller.
    base::Result<kafka::MetadataResponse> metadata(
        const std::optional<std::vector<std::string>>& topics);
    /// The partitions of one topic, once each has a leader. kNotFound: there is no such topic.
    base::Result<kafka::MetadataResponse::MetadataResponseTopic> topic(const std::string& name);

    /// One of the bootstrap brokers; one that is silent does not keep it from the next for long.
    /// Prefers those that have a session with the controller, whose metadata is current.
    base::Result<Connection*> any();
    /// Waits for an unresponsive broker only until the cluster fences it, then fails with kAborted.
    base::Result<Connection*> broker(int32_t id);
    base::Result<Connection*> broker(int32_t id, Deadline connected_by);
    /// The broker that the metadata names as controller; any() if there is none or it hangs.
    base::Result<Connection*> controller();
    base::Result<Connection*> coordinator(const std::string& key,
                                          Coordinated what = Coordinated::group);

    /// Sends `request` to the broker that one of the functions above found, or returns their error.
    /// Fails with kAborted if the cluster fences that broker before it responds.
    template <class Response, class Request>
    base::Result<Response> call(const base::Result<Connection*>& to, const Request& request,
                                kafka::Version newest = Connection::no_limit) {
        RETURN_IF_ERROR(to.status());
        return (*to)->call<Response>(request, deadline_, newest,
                                     [&] { return check_in_service((*to)->peer()); });
    }
    /// Sends `request` to any broker.
    template <class Response, class Request>
    base::Result<Response> call(const Request& request) {
        return call<Response>(any(), request);
    }

    /// Like call(), for the operations of common/kafka_client/.
    kafka_client::SendCall sender(Connection& to) {
        return to.sender(deadline_, [this, &to] { return check_in_service(to.peer()); });
    }

    /// So that none is used again on which an answer is still to come.
    void disconnect() {
        any_ = nullptr;
        connections_.clear();
    }

    Deadline deadline() const { return deadline_; }
    /// For commands that run without a limit, and bound each step.
    void set_deadline(Deadline deadline) { deadline_ = deadline; }
    /// The deadline for a step that must not take longer than `timeout`.
    Deadline deadline_within(std::chrono::milliseconds timeout) const {
        return std::min(deadline_, std::chrono::steady_clock::now() + timeout);
    }
    /// How long a broker may take for a request, as requests tell it.
    int32_t request_timeout_ms() const;

    /// Calls `attempt` until it succeeds, fails for good, or the deadline passes
    /// (kDeadlineExceeded, with the last reason). What may pass: kAborted, and connections that
    /// broke.
    template <class Attempt>
    auto retry(Attempt attempt) -> decltype(attempt()) {
        constexpr base::Backoff backoff{.initial_ms = 50, .max_ms = 1000};
        for (int64_t retries = 0;; ++retries) {
            auto result = attempt();
            const base::Status status = status_of(result);
            if (status.ok() || !(absl::IsAborted(status) || absl::IsUnavailable(status)))
                return result;
            const std::chrono::milliseconds pause(backoff.delay_ms(retries));
            if (std::chrono::steady_clock::now() + pause >= deadline_) return gave_up(status);
            disconnect();
            std::this_thread::sleep_for(pause);
        }
    }

  private:
    KafkaClient(std::vector<Endpoint> bootstrap, Access access, Deadline deadline)
        : bootstrap_(std::move(bootstrap)), access_(std::move(access)), deadline_(deadline) {}
    base::Result<Connection*> connection(const Endpoint& to, Deadline deadline);
    base::Result<Connection*> first_reachable();
    /// Replaces `any_` if it has lost its session and another bootstrap broker has one. Returns
    /// whether it did.
    bool replace_stale_broker();
    /// kAborted if another broker no longer lists this one; OK also if that is unknown.
    base::Status check_in_service(const Endpoint&) const;
    static base::Status status_of(const base::Status& status) { return status; }
    template <class T>
    static base::Status status_of(const base::Result<T>& result) {
        return result.status();
    }
    /// False also if the user may not know.
    bool is_known_as_deleted(const std::string& name);
    std::string missing_topic_advice(const std::string& name);
    base::Status gave_up(const base::Status& last) const;

    std::vector<Endpoint> bootstrap_;
    Access access_;
    Deadline deadline_;
    std::map<std::string, std::unique_ptr<Connection>> connections_;  // by Endpoint::text()
    std::map<int32_t, Endpoint> brokers_;                             // as of the last metadata
    int32_t controller_ = -1;
    Connection* any_ = nullptr;  // in connections_; null: not chosen yet
};

}  // namespace cli
