#include "common/kafka_client/cluster.h"

#include <algorithm>
#include <limits>
#include <list>
#include <map>

#include "common/base/contains.h"
#include "common/kafka/printable.h"
#include "common/kafka_client/connection.h"

namespace kafka_client {
namespace {

/// A frozen broker accepts connections but never responds. After this long a call to any broker is
/// also sent to the next one. The delay doubles, as the response may only be large.
constexpr std::chrono::milliseconds first_failover_delay{2000};

bool is_transient(const base::Status& status) {
    return absl::IsUnavailable(status) || absl::IsDeadlineExceeded(status);
}

/// Sends one call to several brokers in turn, until one responds. The calls that it has sent own
/// it.
class AnyBrokerCall : public std::enable_shared_from_this<AnyBrokerCall> {
  public:
    using Send = base::Function<void(const Endpoint&, Call)>;

    AnyBrokerCall(io::Shard& shard, std::vector<Endpoint> candidates, Call call, Send send)
        : shard_(shard),
          candidates_(std::move(candidates)),
          call_(std::move(call)),
          send_(std::move(send)) {}

    void try_next() {
        const auto self = shared_from_this();
        Call attempt{.api = call_.api, .options = call_.options};
        attempt.encode = [self](kafka::Version version, size_t headroom) {
            return self->call_.encode(version, headroom);
        };
        attempt.decode = [self](Body body) -> base::Result<int32_t> {
            return self->is_done_ ? 0 : self->call_.decode(std::move(body));
        };
        attempt.done = [self](const base::Status& status) { self->on_result(status); };
        send_(candidates_[sent_++], std::move(attempt));

        timer_.reset();
        if (sent_ == candidates_.size()) return;
        timer_ = shard_.after(call_.options.wait + failover_delay_, [this] {
            failover_delay_ *= 2;
            try_next();
        });
    }

  private:
    void on_result(const base::Status& status) {
        if (is_done_) return;
        if (status.ok()) return finish(status);
        // A rejection explains more than a broker that is down.
        if (error_.ok() || is_transient(error_)) error_ = status;
        if (++failed_ == candidates_.size()) return finish(error_);
        if (sent_ < candidates_.size()) try_next();
    }

    void finish(const base::Status& status) {
        is_done_ = true;
        timer_.reset();
        std::exchange(call_.done, nullptr)(status);
    }

    io::Shard& shard_;
    const std::vector<Endpoint> candidates_;
    Call call_;
    Send send_;
    size_t sent_ = 0;
    size_t failed_ = 0;
    bool is_done_ = false;
    base::Status error_;
    std::chrono::milliseconds failover_delay_ = first_failover_delay;
    std::unique_ptr<io::Timer> timer_;
};

}  // namespace

class Cluster::State {
  public:
    State(io::Shard& shard, Settings settings)
        : shard_(shard),
          cluster_id_(settings.cluster_id),
          settings_(std::make_shared<const Settings>(std::move(settings))) {}

    void send(base::BrokerId to, Call call) {
        if (to == any_broker) return send_to_any(std::move(call));
        const auto broker = brokers_.find(to);
        if (broker != brokers_.end()) return send_to(broker->second, std::move(call));
        fail_later(std::move(call), "broker " + std::to_string(to.value) + " is not available");
    }

    base::Status update(const kafka::MetadataResponse& response) {
        if (response.error_code != kafka::ErrorCode::none) {
            brokers_.clear();  // REBOOTSTRAP_REQUIRED (KIP-1102)
            return base::unavailable("can't get the metadata: " +
                                     std::string(kafka::name(response.error_code)));
        }
        if (response.brokers.empty())
            return base::unavailable("the metadata names no broker: the cluster is starting");
        brokers_.clear();
        for (const auto& broker : response.brokers)
            if (broker.port > 0 && broker.port <= std::numeric_limits<uint16_t>::max())
                brokers_[{broker.node_id}] = {broker.host, static_cast<uint16_t>(broker.port)};
        close_unused();
        return base::ok();
    }

    const std::string& cluster_id() const { return cluster_id_; }

  private:
    struct Slot {
        Endpoint endpoint;
        std::unique_ptr<Connection> connection;
        int64_t failures = 0;  // in a row, before this connection
    };
    using SlotKey = std::pair<std::string, int>;  // address and lane

    void send_to(const Endpoint& endpoint, Call call) {
        Slot& slot = slots_[{endpoint.text(), call.options.lane}];
        slot.endpoint = endpoint;
        if (!slot.connection || !slot.connection->failure().ok()) reconnect(slot);
        slot.connection->send(std::move(call));
    }

    void reconnect(Slot& slot) {
        Connection::Options options{.watches_idle = true};
        options.check_cluster_id = [this, peer = slot.endpoint](const std::string& id) {
            return check_cluster_id(peer, id);
        };
        std::erase_if(failed_, [](const auto& connection) { return connection->pending() == 0; });
        if (slot.connection) {
            if (slot.connection->has_served()) slot.failures = 0;
            const int64_t delay_ms = settings_->reconnect_backoff.delay_ms(slot.failures++);
            options.delay =
                std::chrono::milliseconds(slot.connection->failed_at() + delay_ms - shard_.now());
            failed_.push_back(std::move(slot.connection));
        }
        slot.connection =
            std::make_unique<Connection>(shard_, slot.endpoint, settings_, std::move(options));
    }

    base::Status check_cluster_id(const Endpoint& peer, const std::string& id) {
        if (cluster_id_.empty()) cluster_id_ = id;
        if (id == cluster_id_) return base::ok();
        return base::precondition(peer.text() + " belongs to the cluster " + kafka::printable(id) +
                                  ", not to " + kafka::printable(cluster_id_));
    }

    void send_to_any(Call call) {
        std::vector<Endpoint> candidates = known_endpoints();
        if (candidates.empty()) return fail_later(std::move(call), "bootstrap.servers is empty");
        const int lane = call.options.lane;
        std::ranges::stable_sort(candidates, {}, [&](const auto& to) { return rank(to, lane); });
        std::make_shared<AnyBrokerCall>(
            shard_, std::move(candidates), std::move(call),
            [this](const Endpoint& to, Call attempt) { send_to(to, std::move(attempt)); })
            ->try_next();
    }

    /// Lower for a broker that is likely to respond sooner.
    std::pair<int, size_t> rank(const Endpoint& endpoint, int lane) const {
        const auto slot = slots_.find({endpoint.text(), lane});
        if (slot == slots_.end()) return {1, 0};
        const Connection& connection = *slot->second.connection;
        if (connection.is_ready()) return {0, connection.pending()};
        return {connection.failure().ok() ? 2 : 3, slot->second.failures};
    }

    std::vector<Endpoint> known_endpoints() const {
        std::vector<Endpoint> endpoints;
        for (const auto& [id, endpoint] : brokers_) endpoints.push_back(endpoint);
        for (const Endpoint& endpoint : settings_->bootstrap)
            if (!base::contains(endpoints, endpoint)) endpoints.push_back(endpoint);
        return endpoints;
    }

    void close_unused() {
        const std::vector<Endpoint> known = known_endpoints();
        std::erase_if(slots_, [&](const auto& entry) {
            const Slot& slot = entry.second;
            return slot.connection->pending() == 0 && !base::contains(known, slot.endpoint);
        });
    }

    /// Waits as after a failed connection, so that a caller that retries at once doesn't spin.
    void fail_later(Call call, const std::string& reason) {
        const auto timer = error_timers_.emplace(error_timers_.end());
        *timer = shard_.after(std::chrono::milliseconds(settings_->reconnect_backoff.initial_ms),
                              [this, timer, done = std::move(call.done),
                               error = base::unavailable(reason)]() mutable {
                                  error_timers_.erase(timer);
                                  done(error);
                              });
    }

    io::Shard& shard_;
    std::string cluster_id_;
    const std::shared_ptr<const Settings> settings_;
    std::map<base::BrokerId, Endpoint> brokers_;
    std::map<SlotKey, Slot> slots_;
    std::vector<std::unique_ptr<Connection>> failed_;  // kept until their calls have completed
    std::list<std::unique_ptr<io::Timer>> error_timers_;
};

Cluster::Cluster(io::Shard& shard, Settings settings)
    : state_(std::make_unique<State>(shard, std::move(settings))) {}

Cluster::~Cluster() = default;

void Cluster::send(base::BrokerId to, Call call) { state_->send(to, std::move(call)); }

void Cluster::metadata(const std::optional<std::vector<std::string>>& topics,
                       base::Function<void(base::Result<kafka::MetadataResponse>)> done) {
    using Response = kafka::MetadataResponse;
    kafka::MetadataRequest request{.allow_auto_topic_creation = false};
    if (!topics) request.topics.reset();
    else
        for (const std::string& name : *topics) request.topics->push_back({.name = name});
    auto on_response = [this, done = std::move(done)](base::Result<Reply<Response>> reply) mutable {
        const base::Status status = reply.ok() ? state_->update(reply->response) : reply.status();
        if (status.ok()) done(std::move(reply->response));
        else done(status);
    };
    constexpr kafka::Version without_auto_creation = 4;
    call<Response>(any_broker, std::move(request), std::move(on_response),
                   {.versions = {.from = without_auto_creation}});
}

const std::string& Cluster::cluster_id() const { return state_->cluster_id(); }

}  // namespace kafka_client
