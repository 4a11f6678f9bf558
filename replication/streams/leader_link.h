#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/shard.h"
#include "common/io/transport/reconnecting_stream.h"
#include "replication/streams/options.h"
#include "replication/streams/outbox.h"
#include "replication/streams/wire.h"

namespace replication::streams {

/// This shard's stream to one shard of a leader. It connects, and reconnects, whenever there is
/// something to send. Used on the home shard only.
class LeaderLink final : private transport::ReconnectingStream::Owner {
  public:
    struct Events {
        /// The stream is open. Calls take_attaches() to move those that belong to another shard.
        base::Function<void(const Welcome&)> on_welcome;
        base::Function<void(const LeaderMessage&)> on_message;
        /// The stream or an attempt failed, with another error than the previous one.
        base::Function<void(const std::string&)> on_error;
        /// The stream broke. These partitions were attached on it, and must attach again.
        base::Function<void(const std::vector<base::TopicPartition>&)> on_lost;
    };
    struct To {
        base::BrokerId leader;
        uint32_t shard = 0;
    };
    /// `options` outlives it.
    LeaderLink(io::Shard& home, const Options& options, To, Events);

    /// `after_loss`: it is the response to on_lost, and so waits for the backoff.
    void attach(const base::TopicPartition&, const replica::Attach&, bool after_loss = false);
    /// Dropped unless the partition is attached on this stream.
    void acknowledge(const base::TopicPartition&, const replica::Acknowledgement&);
    /// Like drop(), but notifies the leader if the partition is attached on this stream.
    void leave(const base::TopicPartition&);
    void drop(const base::TopicPartition&);
    std::vector<Of<replica::Attach>> take_attaches() { return outbox_.take_attaches(); }
    /// As the leader announced it, while the stream is open.
    std::optional<uint32_t> leader_shard_count() const;

    /// Counts received bytes that wait for other shards. Too many pause the stream.
    void begin_relay(size_t bytes);
    void end_relay(size_t bytes);

    /// HOST:PORT; empty if unknown. A change ends the stream to the old address.
    void set_address(const std::string&);
    /// Simulates a network partition: an open stream is lost when its keepalive would fail.
    void set_cut(bool);

  private:
    void dial() override;
    void write() override;
    void on_closed(const base::Status&) override;
    void on_message(base::View) override;
    void on_welcome(const Welcome&);
    void restart();

    io::Shard& home_;
    const Options& options_;
    const To to_;
    Events events_;
    std::string address_;
    bool cut_ = false;

    Outbox outbox_;
    absl::flat_hash_map<base::TopicPartition, replica::Attach> attached_;  // on this stream
    bool leader_seen_ = false;  // known to be up since the current attempt began
    uint32_t leader_shard_count_ = 0;
    size_t relayed_bytes_ = 0;
    std::string last_error_;
    bool logged_unsupported_ = false;  // on this stream
    transport::ReconnectingStream stream_;
};

}  // namespace replication::streams
