#pragma once
#include <chrono>
#include <memory>
#include <string>

#include "common/io/shard.h"
#include "common/io/socket.h"
#include "common/kafka_client/call.h"
#include "common/kafka_client/settings.h"

namespace kafka_client {

/// One connection to one broker. It connects, negotiates versions and logs in, and then sends its
/// calls in order. After an error it stays failed, and so do all its calls. The rules of Cluster
/// for threads and callbacks apply.
class Connection {
  public:
    struct Options {
        std::chrono::milliseconds delay{0};  // before it connects
        /// Whether it notices a disconnect while it is idle, rather than at the next call.
        bool watches_idle = false;
        /// If set, receives the broker's cluster id before any call is sent. An error fails the
        /// connection.
        base::Function<base::Status(const std::string& cluster_id)> check_cluster_id;
    };

    Connection(io::Shard&, Endpoint peer, std::shared_ptr<const Settings>, Options);
    ~Connection();
    Connection(const Connection&) = delete;
    Connection& operator=(const Connection&) = delete;

    void send(Call);
    /// The calls that have not completed.
    size_t pending() const;

    /// Whether it has been set up, and has not failed.
    bool is_ready() const;
    /// OK unless it has failed.
    const base::Status& failure() const;
    base::InstantMs failed_at() const;
    /// Whether one of its calls has received a response.
    bool has_served() const;

    /// Whether the broker advertises this API. False until the connection is ready.
    bool serves(kafka::ApiKey) const;
    /// The version that a call would use once the connection is ready, or kUnimplemented.
    base::Result<kafka::Version> pick(const kafka::Api&, kafka::Versions wanted) const;

    /// Gives up the authenticated stream, which fails the connection. Requires is_ready(), no
    /// pending call, and not Options::watches_idle.
    std::unique_ptr<io::Stream> release_stream();

  private:
    class State;

    std::shared_ptr<State> state_;
};

}  // namespace kafka_client
