#pragma once
#include <atomic>
#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/kafka/errors.h"
#include "common/kafka/session_epoch.h"

namespace share {

/// Identifies a client connection. 0: the request came without one.
using ConnectionId = uint64_t;

struct SessionKey {
    std::string group;
    std::string member;
    ConnectionId connection = 0;

    auto operator<=>(const SessionKey&) const = default;
};

struct SessionRequest {
    SessionKey key;
    int32_t epoch = kafka::initial_session_epoch;
    std::vector<base::TopicPartition> added = {};
    std::vector<base::TopicPartition> forgotten = {};
    int32_t max_wait_ms = 0;
};

/// A copy of a session, for use on other shards.
struct SessionView {
    SessionKey key;
    std::vector<base::TopicPartition> partitions;
    std::vector<base::TopicPartition> added;  // by this request
    /// Set once the session has ended, so that a waiting fetch acquires nothing for it.
    std::shared_ptr<const std::atomic<bool>> ended;
    /// The position at which fetch_order() begins, modulo the number of partitions.
    size_t turn = 0;
    std::shared_ptr<std::atomic<size_t>> next_turn = {};  // the session's own
};

/// The order in which a fetch visits the session's partitions. They take turns at being first, and
/// those of one shard follow each other.
std::vector<base::TopicPartition> fetch_order(
    const SessionView&, absl::FunctionRef<size_t(const base::TopicPartition&)> shard_of);
/// The session's next fetch begins behind this position of fetch_order(), the first that had
/// records. Only that passes the turn on, so no pattern of requests starves a partition. From any
/// thread.
void end_turn(const SessionView&, size_t position);

/// The share sessions (KIP-932) that live on one shard. A session belongs to the connection that
/// opened it, but any connection may use it.
class Sessions {
  public:
    static constexpr size_t max_partitions = 10'000;  // of one session
    /// Ends sessions that have no connection. No lock lasts longer by default.
    static constexpr base::InstantMs idle_timeout_ms = 60'000;

    struct Options {
        size_t max_sessions = 2000;  // on the broker
        /// Whether a member may have a session on each of its connections. Behind one address, two
        /// connections that it takes for different brokers may reach the same one.
        bool per_connection = false;
    };

    /// `broker_total` counts the sessions of all shards.
    Sessions(const Options& options, std::atomic<size_t>& broker_total)
        : options_(options), broker_total_(broker_total) {}

    /// Opens, continues or ends a session. The caller releases the records of one that has ended.
    /// A session that is replaced keeps its records, as in Kafka.
    kafka::Outcome<SessionView> update(const SessionRequest&, base::InstantMs now);
    /// These two return the sessions that they have ended.
    std::vector<SessionView> close_connection(ConnectionId);
    std::vector<SessionView> expire(base::InstantMs now);

    size_t size() const { return sessions_.size(); }

  private:
    struct Session {
        int32_t epoch = kafka::initial_session_epoch;  // of the next request
        std::set<base::TopicPartition> partitions;
        base::InstantMs idle_at = 0;
        std::shared_ptr<std::atomic<bool>> ended = std::make_shared<std::atomic<bool>>(false);
        std::shared_ptr<std::atomic<size_t>> turn = std::make_shared<std::atomic<size_t>>(0);
    };
    using Map = std::map<SessionKey, Session>;

    Map::iterator find(const SessionKey&);
    kafka::Outcome<Map::iterator> open(const SessionKey&);
    SessionView end(Map::iterator);
    template <class Predicate>
    std::vector<SessionView> end_if(Predicate);
    static SessionView view_of(const Map::value_type&);

    const Options options_;
    std::atomic<size_t>& broker_total_;
    Map sessions_;
    uint64_t opened_ = 0;
};

}  // namespace share
