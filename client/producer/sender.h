#pragma once
#include <atomic>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/cluster/links.h"
#include "client/cluster/loop.h"
#include "client/cluster/positions.h"
#include "client/cluster/watchdog.h"
#include "client/producer/coordinator.h"
#include "client/producer/outbox.h"
#include "client/producer/produce_stream.h"
#include "client/producer/topic.h"
#include "moldau/producer.h"

namespace client {

/// A produce stream to a broker, with its batches in flight. Replies come in request order, so
/// batches that may take long use a separate, slow stream.
struct Stream {
    struct Sent {
        Partition& partition;
        BatchPtr batch;
        base::InstantMs at = 0;
    };
    using Key = std::pair<std::string, bool>;  // the address, and whether it is the slow one

    Key key;
    std::shared_ptr<ProduceStream> call;
    std::deque<Sent> sent;
    base::InstantMs last_reply_at = 0;
    bool broken = false;  // its replies are ignored
};

/// Implements Producer: takes batches from the outbox and delivers them. Everything runs on the
/// loop unless noted otherwise.
class Sender {
  public:
    /// A transactional producer blocks until it has acquired its transactional id.
    Sender(std::shared_ptr<Links>, const moldau::ProducerOptions&);
    /// Waits for all records.
    ~Sender();

    // From any thread:
    void send(std::string_view topic, const moldau::Message&, moldau::Report&&);
    void flush(std::chrono::milliseconds timeout);
    /// True inside a report, and in the destructors of objects that a report has captured.
    bool on_loop_thread() const { return loop_->on_loop_thread(); }

    // For moldau::Transaction, one at a time:
    void begin();
    void commit(Positions*);
    Outcome abort();

  private:
    void reject_on_loop_thread(const std::string& operation) const;
    void wait_for_all();
    void abandon_all(const moldau::Error& cause);

    base::InstantMs tick();
    void expire(Partition&, base::InstantMs now);
    void send_batches(Partition&, base::InstantMs now);
    void watch_streams(base::InstantMs now);
    void watch_brokers(base::InstantMs now);
    void retry_all(Stream&, kafka::Error cause);
    void call_async(const char* method, const base::Bytes& request,
                    std::function<void(const base::Result<base::Bytes>&)> on_reply);
    void request_identity(base::InstantMs now);
    void handle_identity_reply(const base::Result<base::Bytes>& reply);
    void refresh_leaders(Topic&, base::InstantMs now);
    Stream& stream_for(const Partition&);
    void replied(Stream&, base::View reply);
    void ended(Stream&, const base::Status&);
    void complete_attempt(const Stream::Sent&, const kafka::Error&, base::Offset base_offset);
    void close();
    void notify_if_closed();

    const std::shared_ptr<Links> links_;
    const moldau::ProducerOptions options_;
    std::unique_ptr<Coordinator> coordinator_;  // null: no transactions
    std::atomic<bool> in_transaction_{false};
    Outbox outbox_;

    std::vector<Partition*> active_;  // partitions with pending work
    std::map<Stream::Key, std::unique_ptr<Stream>> streams_;
    /// They outlive their streams, to keep the resolved addresses and the reconnect backoff.
    std::map<Stream::Key, Link> stream_links_;
    std::map<uint64_t, std::shared_ptr<Call>> calls_;
    uint64_t last_call_id_ = 0;
    Identity identity_;
    bool identity_pending_ = false;
    base::InstantMs identity_retry_at_ = 0;
    base::InstantMs wake_at_ = 0;
    base::InstantMs next_tick_at_ = 0;  // the earliest time for the next tick
    bool closing_ = false;
    std::promise<void> closed_;
    std::optional<Watchdog> watchdog_;  // empty while closing

    const std::shared_ptr<Loop> loop_;  // last, because it uses all other members
};

}  // namespace client
