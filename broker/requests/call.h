#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/check.h"
#include "broker/access/principal.h"
#include "broker/requests/frames.h"
#include "broker/requests/leader_view.h"
#include "broker/requests/refused_batches.h"
#include "broker/services.h"
#include "io/shard.h"
#include "kafka/header.h"
#include "storage/log.h"

namespace broker {

class ClientLogin;
class Relay;

/// One request in work. Shared by what works on it; all on the shard of its connection, unless a
/// handler posts elsewhere, and then only what can't change (version, client) is read there.
struct Call {
    static const std::shared_ptr<const Who>& anonymous() {
        static const auto one = std::make_shared<const Who>();
        return one;
    }

    Services& services;
    Local& local;
    kafka::Version version = 0;
    std::string client_id;
    std::string client_host;  // numeric address
    std::string listener;     // the name of the listener it came through
    std::shared_ptr<const Who> who = anonymous();
    std::shared_ptr<ClientLogin> login = nullptr;  // null: the listener has no SASL
    Frame frame;  // record views of the request point into it; it may be written to
    config::ClientFamily family = config::ClientFamily::moldau;
    /// What the client of this connection knows of leaders; null if there is no connection.
    std::shared_ptr<LeaderView> leader_view = nullptr;
    /// What was refused on this connection; null likewise.
    std::shared_ptr<RefusedBatches> refused_batches = nullptr;
    /// What other brokers answer for this one; null where each client asks whom it means.
    std::shared_ptr<Relay> relay = nullptr;
    /// Partitions that this broker leads by its metadata, but in which it may have been replaced.
    /// Filled in by when_leaders_known().
    std::set<base::TopicPartition> isolated = {};
};
using CallPtr = std::shared_ptr<Call>;

/// Whether a difference from Kafka applies to the call's client.
inline bool differs(const Call& call, config::Difference difference) {
    return call.services.settings.differences.applies(difference, call.family);
}

/// Configs as this broker sees them, by the call's image.
inline config::ConfigView configs(const Call& call) {
    return {*call.local.image, call.services.settings.id, call.services.settings.static_configs};
}

/// Takes what a handler answers, on the connection's shard. One of them is called, once.
class Answers {
  public:
    virtual ~Answers() = default;
    /// A whole frame; `files[i]` goes where it has its i-th splice.
    virtual void answer(kafka::Encoded, std::vector<std::vector<storage::FileSlice>> files) = 0;
    /// The same, as another broker has answered it.
    virtual void answer(Frame) = 0;
    /// Produce with acks=0.
    virtual void no_answer() = 0;
    /// How long the client is told to pause: `ms` for what it has asked for, or longer if its
    /// requests keep this broker too busy. Before the answer.
    virtual int32_t throttle_ms(int32_t ms) { return ms; }
    /// The client has been told not to send anything for so long: what it sends all the same stays
    /// unread. Before the answer.
    virtual void pause(std::chrono::milliseconds) {}
    /// Drops the connection, for what the protocol has no other answer to.
    virtual void close(const std::string& why) = 0;
    /// False once the connection is gone: nobody waits for the answer any more.
    virtual bool wanted() const = 0;
};

/// Takes a response as it is: of a request that did not come through the Kafka port.
template <class Response>
class Taker : public Answers {
  public:
    virtual void take(const Response&, std::vector<std::vector<storage::FileSlice>> files) = 0;

  private:
    void answer(kafka::Encoded, std::vector<std::vector<storage::FileSlice>>) final { refuse(); }
    void answer(Frame) final { refuse(); }
    static void refuse() { CHECK(false) << "a response is taken, not its bytes"; }
};

/// Where a handler puts its response. Used once; on the connection's shard.
template <class Response>
class Reply {
  public:
    Reply(std::shared_ptr<Answers> to, int32_t correlation_id, kafka::Version version)
        : to_(std::move(to)), correlation_id_(correlation_id), version_(version) {}
    explicit Reply(std::shared_ptr<Taker<Response>> to) : taker_(to.get()), to_(std::move(to)) {}

    // It is moved on, which the check does not see.
    // NOLINTNEXTLINE(performance-unnecessary-value-param)
    void operator()(const Response& response,
                    std::vector<std::vector<storage::FileSlice>> files = {}) {
        const auto to = std::exchange(to_, nullptr);
        if (taker_ != nullptr) return taker_->take(response, std::move(files));
        if constexpr (requires { response.throttle_time_ms; }) {
            const int32_t ms = throttle(*to, response.throttle_time_ms);
            if (ms != response.throttle_time_ms) {
                Response throttled = response;
                throttled.throttle_time_ms = ms;
                return to->answer(encoded(throttled), std::move(files));
            }
        }
        to->answer(encoded(response), std::move(files));
    }
    /// For a response whose `rows` grow with what is stored. A long one is built, encoded and
    /// destroyed on the pool, so `build` must own what it uses.
    void build(const Call& call, size_t rows, base::Function<Response()> build) {
        constexpr size_t max_rows_on_shard = 2'000;
        if (taker_ != nullptr || rows <= max_rows_on_shard) return (*this)(build());
        const int32_t ms = throttle(*to_, 0);
        call.services.shards.block([self = std::move(*this), build = std::move(build), ms,
                                    &home = call.local.shard]() mutable {
            Response response = build();
            response.throttle_time_ms = ms;
            auto frame = self.encoded(response);
            home.post([to = std::move(self.to_), frame = std::move(frame)]() mutable {
                to->answer(std::move(frame), {});
            });
        });
    }
    /// The client may go on with something else, whatever the response tells it to wait for.
    void let_go_on() { pauses_ = false; }
    /// No further request of the connection begins for so long.
    void pause(std::chrono::milliseconds time) { to_->pause(time); }
    bool wanted() const { return to_->wanted(); }
    /// `throttle_time_ms`: what a response would say.
    void none(int32_t throttle_time_ms = 0) {
        const auto to = std::exchange(to_, nullptr);
        throttle(*to, throttle_time_ms);
        to->no_answer();
    }
    void close(const std::string& why) { std::exchange(to_, nullptr)->close(why); }

  private:
    /// Pauses the connection for what its quotas demand, at least `min_ms`, and returns that.
    int32_t throttle(Answers& to, int32_t min_ms) const {
        const int32_t ms = to.throttle_ms(min_ms);
        if (ms > 0 && pauses_) to.pause(std::chrono::milliseconds(ms));
        return ms;
    }
    kafka::Encoded encoded(const Response& response) const {
        return kafka::encode_response(correlation_id_, response, version_);
    }

    Taker<Response>* taker_ = nullptr;  // what to_ is, if it is one
    std::shared_ptr<Answers> to_;
    int32_t correlation_id_ = 0;
    kafka::Version version_ = 0;
    bool pauses_ = true;
};

}  // namespace broker
