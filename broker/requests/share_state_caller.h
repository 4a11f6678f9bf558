#pragma once
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/peers/share_state_calls.h"
#include "common/base/function.h"
#include "common/io/shard.h"
#include "services/share/state/requests.h"

namespace broker {

/// The calls of one shard to share coordinators: batches them by broker, retries them, and times
/// them out, as services/share/state_client.h describes. Used only on that shard.
class ShareStateCaller {
  public:
    using Reply = base::Function<void(share::state::Response)>;
    using OnResults = base::Function<void(std::vector<rpc::ShareStateResult>)>;

    /// All calls and callbacks run on the shard; callbacks possibly inside the call.
    struct Cluster {
        virtual ~Cluster() = default;
        /// By the newest metadata; -1: there is none at the moment.
        virtual base::BrokerId coordinator_of(const share::Key&) const = 0;
        virtual bool exists(const base::TopicPartition&) const = 0;
        /// Starts to create __share_group_state if that is necessary. Returns the reason why a key
        /// has no coordinator.
        virtual std::string ensure_topic() = 0;
        /// The requests are valid only during the call. `on_failure` runs if results may be
        /// missing.
        virtual void send(base::BrokerId, const std::vector<const share::state::Request*>&,
                          OnResults, base::Function<void(const std::string&)> on_failure) = 0;
    };

    /// How often calls are checked for their timeout, a new coordinator, and a due retry.
    static constexpr std::chrono::milliseconds check_interval{20};
    static constexpr size_t max_calls = 100'000;

    ShareStateCaller(io::Shard& shard, Cluster& cluster, int64_t timeout_ms)
        : shard_(shard), cluster_(cluster), timeout_ms_(timeout_ms) {}

    void submit(share::state::Request, Reply);
    /// Fails all pending and future calls.
    void stop();

  private:
    using CallId = uint64_t;
    struct PendingCall {
        share::state::Request request;
        Reply reply;
        base::InstantMs deadline = 0;
        int64_t attempts = 0;
        base::BrokerId sent_to{-1};  // -1: no attempt is in flight
        base::InstantMs retry_at = 0;
        std::string last_error = "no response";
    };
    struct Attempt {
        CallId call = 0;
        int64_t number = 0;
    };

    void flush();
    void send(base::BrokerId, std::vector<Attempt>);
    void on_response(const Attempt&, share::state::Response);
    void retry(const Attempt&, const std::string& error);
    bool is_final(const share::state::Request&, kafka::ErrorCode) const;
    void check();
    void complete(CallId, share::state::Response);

    io::Shard& shard_;
    Cluster& cluster_;
    const int64_t timeout_ms_;
    std::map<CallId, PendingCall> calls_;
    CallId last_call_ = 0;
    std::vector<CallId> due_;  // to be sent by the next flush()
    std::unique_ptr<io::Timer> timer_;
    bool stopped_ = false;
};

}  // namespace broker
