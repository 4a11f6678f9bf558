#include "common/kafka_client/connection.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <limits>
#include <map>
#include <utility>

#include "common/base/check.h"
#include "common/base/endian.h"
#include "common/kafka/messages/api_versions.h"
#include "common/kafka/messages/metadata.h"
#include "common/kafka_client/channel.h"
#include "common/kafka_client/login.h"
#include "common/kafka_client/transport.h"

namespace kafka_client {
namespace {

constexpr size_t max_queued_calls = 10'000;
constexpr size_t max_calls_in_flight = 16;
constexpr base::InstantMs never = std::numeric_limits<base::InstantMs>::max();

/// The time after which a session is renewed: 85% of its lifetime, as in Kafka's client. Kafka
/// rejects a second login within one second.
int64_t renewal_delay_ms(std::chrono::milliseconds lifetime) {
    constexpr std::chrono::milliseconds max_lifetime = std::chrono::years(10);
    return std::max<int64_t>(std::min(lifetime, max_lifetime).count() * 85 / 100, 1000);
}

/// A broker that doesn't know a version of ApiVersions responds in version 0, with only an error.
/// https://kafka.apache.org/protocol#api_versions
base::Result<kafka::ApiVersionsResponse> decode_api_versions(const Body& body) {
    constexpr auto unsupported = kafka::ErrorCode::unsupported_version;
    if (body.bytes.size() >= sizeof(int16_t) &&
        base::load_be<int16_t>(body.bytes.data()) == static_cast<int16_t>(unsupported))
        return kafka::ApiVersionsResponse{.error_code = unsupported};
    return kafka::decode<kafka::ApiVersionsResponse>(body.bytes, body.version);
}

}  // namespace

/// Users' callbacks run only in on_response() and drain(). Their callers hold the State alive, as a
/// callback may destroy the Connection.
class Connection::State : public std::enable_shared_from_this<State> {
  public:
    State(io::Shard& shard, Endpoint peer, std::shared_ptr<const Settings> settings,
          Options options)
        : shard_(shard),
          peer_(std::move(peer)),
          settings_(std::move(settings)),
          options_(std::move(options)) {}

    void start() {
        if (options_.delay.count() <= 0) return connect();
        timer_ = shard_.after(options_.delay, [this] { connect(); });
    }

    /// Drops all calls without completing them.
    void abandon() {
        failure_ = absl::CancelledError("the connection is destroyed");
        disconnect();
        queue_.clear();
        rejected_.clear();
    }

    void send(Call call) {
        if (queue_.size() < max_queued_calls) queue_.push_back(std::move(call));
        else rejected_.push_back(std::move(call));
        pump();
    }

    base::Result<kafka::Version> pick(const kafka::Api& api, kafka::Versions wanted) const {
        if (const auto theirs = versions_.find(static_cast<int16_t>(api.key));
            theirs != versions_.end()) {
            const auto newest = std::min({api.versions.to, theirs->second.to, wanted.to});
            if (newest >= std::max({api.versions.from, theirs->second.from, wanted.from}))
                return newest;
        }
        return absl::UnimplementedError("the broker " + peer_.text() + " doesn't support " +
                                        std::string(api.name) +
                                        " in a version that this program knows");
    }

  private:
    friend class Connection;

    enum class Phase : uint8_t { setting_up, ready, renewing_session };

    // Set-up. Its calls bypass the queue.

    void connect() {
        timer_.reset();
        if (settings_->connect_timeout.count() > 0)
            timer_ =
                shard_.after(settings_->connect_timeout, [this] { fail(timeout_error(peer_)); });
        connecting_ = open_stream(shard_, peer_, *settings_,
                                  [this](base::Result<std::unique_ptr<io::Stream>> stream) {
                                      if (stream.ok()) on_connected(*std::move(stream));
                                      else fail(stream.status());
                                  });
    }

    void on_connected(std::unique_ptr<io::Stream> stream) {
        Channel::Events events{
            .on_response =
                [this](Call call, std::chrono::milliseconds throttle) {
                    shared_from_this()->on_response(std::move(call), throttle);
                },
            .on_failure = [this](const base::Status& status,
                                 std::vector<Call> calls) { fail(status, std::move(calls)); }};
        channel_ = std::make_shared<Channel>(std::move(stream), peer_, settings_,
                                             options_.watches_idle, std::move(events));
        constexpr kafka::Version with_software_name = 3;
        negotiate(with_software_name);
    }

    void negotiate(kafka::Version version) {
        const kafka::ApiVersionsRequest request{.client_software_name = settings_->software_name,
                                                .client_software_version = MOLDAU_VERSION};
        auto response = std::make_shared<kafka::ApiVersionsResponse>();
        Call call{.api = &kafka::ApiVersionsRequest::api};
        call.encode = [request](kafka::Version in_version, size_t headroom) {
            return kafka::encode(request, in_version, headroom);
        };
        call.decode = [response](const Body& body) -> base::Result<int32_t> {
            ASSIGN_OR_RETURN(*response, decode_api_versions(body));
            return 0;
        };
        call.done = [this, response, version](const base::Status&) {
            on_api_versions(*response, version);
        };
        channel_->send(std::move(call), version);
    }

    void on_api_versions(const kafka::ApiVersionsResponse& response, kafka::Version version) {
        if (response.error_code == kafka::ErrorCode::unsupported_version && version > 0)
            return negotiate(0);
        if (response.error_code != kafka::ErrorCode::none)
            return fail(absl::UnimplementedError("can't agree on protocol versions with " +
                                                 peer_.text() + ": " +
                                                 std::string(kafka::name(response.error_code))));
        for (const auto& api : response.api_keys)
            versions_[api.api_key] = {api.min_version, api.max_version};
        if (config::uses_sasl(settings_->access.protocol)) log_in();
        else verify_cluster();
    }

    void send_first(Call call) {
        const auto version = pick(*call.api, call.options.versions);
        if (version.ok()) channel_->send(std::move(call), *version);
        else fail(version.status());
    }

    void log_in() {
        login_ = std::make_unique<Login>(
            shard_, peer_, *settings_, [this](Call call) { send_first(std::move(call)); },
            [this](const base::Result<std::chrono::milliseconds>& lifetime) {
                if (!lifetime.ok()) return fail(lifetime.status());
                renew_at_ =
                    lifetime->count() > 0 ? shard_.now() + renewal_delay_ms(*lifetime) : never;
                if (phase_ == Phase::setting_up) verify_cluster();
                else become_ready();
            });
        login_->start();
    }

    void verify_cluster() {
        if (!options_.check_cluster_id) return become_ready();
        using Response = kafka::MetadataResponse;
        const auto on_metadata = [this](const base::Result<Reply<Response>>& reply) {
            const std::string id = reply->response.cluster_id.value_or("");
            if (id.empty()) return fail(base::unavailable(peer_.text() + " reports no cluster id"));
            if (const base::Status status = options_.check_cluster_id(id); !status.ok())
                return fail(status);
            become_ready();
        };
        constexpr kafka::Version with_cluster_id = 2;
        send_first(make_call<Response>(kafka::MetadataRequest{}, on_metadata,
                                       {.versions = {.from = with_cluster_id}}));
    }

    void become_ready() {
        phase_ = Phase::ready;
        timer_.reset();
        pump();
    }

    // The user's calls.

    /// Sends the queued calls that may be sent. Never completes a call itself.
    void pump() {
        while (failure_.ok() && phase_ == Phase::ready && !throttle_timer_ && !queue_.empty() &&
               channel_->in_flight() < max_calls_in_flight) {
            if (shard_.now() >= renew_at_) {
                if (channel_->in_flight() > 0) break;
                phase_ = Phase::renewing_session;
                log_in();
                break;
            }
            const auto version = pick(*queue_.front().api, queue_.front().options.versions);
            if (!version.ok()) break;
            channel_->send(take_first(queue_), *version);
        }
        if (is_drain_posted_ || !has_failed_call()) return;
        is_drain_posted_ = true;
        shard_.post([self = shared_from_this()] { self->drain(); });
    }

    /// The error of the first queued call; OK if it may yet be sent.
    base::Status first_call_error() const {
        if (queue_.empty()) return base::ok();
        if (!failure_.ok()) return failure_;
        if (phase_ != Phase::ready || channel_->in_flight() > 0) return base::ok();
        return pick(*queue_.front().api, queue_.front().options.versions).status();
    }
    bool has_failed_call() const { return !rejected_.empty() || !first_call_error().ok(); }

    /// Completes the calls that can't be sent. Those that their callbacks add wait for a later
    /// turn, so that a caller that retries at once can't stall the shard.
    void drain() {
        for (size_t left = rejected_.size(); left > 0 && !rejected_.empty(); --left)
            take_first(rejected_).done(
                base::exhausted("too many requests wait for the broker " + peer_.text()));
        for (size_t left = queue_.size(); left > 0; --left) {
            const base::Status error = first_call_error();
            if (error.ok()) break;
            take_first(queue_).done(error);
        }
        is_drain_posted_ = false;
        pump();
    }

    void on_response(Call call, std::chrono::milliseconds throttle) {
        if (phase_ == Phase::ready) {
            has_served_ = true;
            if (throttle.count() > 0)
                throttle_timer_ = shard_.after(throttle, [this] {
                    throttle_timer_.reset();
                    pump();
                });
        }
        call.done(base::ok());
        pump();
    }

    /// Calls of the set-up are dropped; the user's fail in a later turn.
    void fail(const base::Status& status, std::vector<Call> in_flight = {}) {
        failure_ = status;
        failed_at_ = shard_.now();
        if (phase_ == Phase::ready)
            queue_.insert(queue_.begin(), std::make_move_iterator(in_flight.begin()),
                          std::make_move_iterator(in_flight.end()));
        disconnect();
        pump();
    }

    void disconnect() {
        connecting_.reset();
        timer_.reset();
        throttle_timer_.reset();
        if (login_) login_->cancel();
        if (channel_) channel_->close();
    }

    static Call take_first(std::deque<Call>& calls) {
        Call first = std::move(calls.front());
        calls.pop_front();
        return first;
    }

    io::Shard& shard_;
    const Endpoint peer_;
    const std::shared_ptr<const Settings> settings_;
    Options options_;

    Phase phase_ = Phase::setting_up;
    base::Status failure_;
    base::InstantMs failed_at_ = 0;
    bool has_served_ = false;

    std::unique_ptr<io::Timer> timer_;  // the delay before connecting, then the set-up's timeout
    std::unique_ptr<io::Connecting> connecting_;
    std::shared_ptr<Channel> channel_;
    std::map<int16_t, kafka::Versions> versions_;  // the broker's, by API key
    std::unique_ptr<Login> login_;
    base::InstantMs renew_at_ = never;

    std::deque<Call> queue_;
    std::deque<Call> rejected_;  // the queue was full
    bool is_drain_posted_ = false;
    std::unique_ptr<io::Timer> throttle_timer_;
};

Connection::Connection(io::Shard& shard, Endpoint peer, std::shared_ptr<const Settings> settings,
                       Options options)
    : state_(std::make_shared<State>(shard, std::move(peer), std::move(settings),
                                     std::move(options))) {
    state_->start();
}

Connection::~Connection() { state_->abandon(); }

void Connection::send(Call call) { state_->send(std::move(call)); }

size_t Connection::pending() const {
    const size_t in_flight =
        state_->phase_ == State::Phase::ready ? state_->channel_->in_flight() : 0;
    return state_->queue_.size() + state_->rejected_.size() + in_flight;
}

bool Connection::is_ready() const {
    return state_->phase_ != State::Phase::setting_up && state_->failure_.ok();
}

const base::Status& Connection::failure() const { return state_->failure_; }
base::InstantMs Connection::failed_at() const { return state_->failed_at_; }
bool Connection::has_served() const { return state_->has_served_; }

bool Connection::serves(kafka::ApiKey key) const {
    return state_->versions_.contains(static_cast<int16_t>(key));
}

base::Result<kafka::Version> Connection::pick(const kafka::Api& api, kafka::Versions wanted) const {
    return state_->pick(api, wanted);
}

std::unique_ptr<io::Stream> Connection::release_stream() {
    CHECK(is_ready() && pending() == 0);
    auto stream = state_->channel_->release_stream();
    state_->failure_ = base::unavailable("the stream to " + state_->peer_.text() + " is released");
    return stream;
}

}  // namespace kafka_client
