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

/// A connection to a broker, with what it has not answered. Answers come in the order of what was
/// sent, so whatever may take long goes aside.
struct Stream {
    struct Sent {
        Partition& partition;
        BatchPtr batch;
        base::InstantMs at = 0;
    };
    std::pair<std::string, bool> to;  // the address, and whether it is aside
    std::shared_ptr<ProduceStream> call;
    std::deque<Sent> sent;
    base::InstantMs heard_at = 0;
    bool broken = false;  // its replies are ignored
};

/// A producer's work: takes batches out of the outbox, and sees that they arrive. What has no other
/// word happens on the loop.
class Sender {
  public:
    /// For transactions it waits until it has taken the transactional id over.
    Sender(std::shared_ptr<Links>, const moldau::ProducerOptions&);
    /// Waits for all records.
    ~Sender();

    // From any thread:
    void send(std::string_view topic, const moldau::Message&, moldau::Report&&);
    void flush(std::chrono::milliseconds within);
    /// Whether it is a report that asks, or what belongs to one.
    bool here() const { return loop_->here(); }

    // For moldau::Transaction, one at a time:
    void begin();
    void commit(Positions*);
    Outcome abort();

  private:
    void refuse_here(const std::string& task) const;
    void wait_for_all();
    void give_up_all(const moldau::Error& why);

    base::InstantMs round();
    void expire(Partition&, base::InstantMs now);
    void depart(Partition&, base::InstantMs now);
    void watch_streams(base::InstantMs now);
    void watch_brokers(base::InstantMs now);
    void retry_all(Stream&, kafka::Error why);
    void ask(const char* method, const base::Bytes& request,
             std::function<void(const base::Result<base::Bytes>&)> answered);
    void ask_identity(base::InstantMs now);
    void took_identity(const base::Result<base::Bytes>& reply);
    void look_for_leaders(Topic&, base::InstantMs now);
    Stream& stream_for(const Partition&);
    void replied(Stream&, base::View reply);
    void ended(Stream&, const base::Status&);
    void settle(const Stream::Sent&, const kafka::Error&, base::Offset base_offset);
    void close();
    void tell_if_closed();

    const std::shared_ptr<Links> links_;
    const moldau::ProducerOptions options_;
    std::unique_ptr<Coordinator> coordinator_;  // null: no transactions
    std::atomic<bool> in_transaction_{false};
    Outbox outbox_;

    std::vector<Partition*> working_;  // those that have anything to do
    std::map<std::pair<std::string, bool>, std::unique_ptr<Stream>> streams_;
    std::map<uint64_t, std::shared_ptr<Call>> questions_;
    uint64_t last_question_ = 0;
    Identity identity_;
    bool asking_identity_ = false;
    base::InstantMs ask_identity_at_ = 0;
    base::InstantMs wake_at_ = 0;
    base::InstantMs next_round_at_ = 0;  // not before
    bool closing_ = false;
    std::promise<void> closed_;
    std::optional<Watchdog> watchdog_;  // nothing: it is closing

    const std::shared_ptr<Loop> loop_;  // the last, as it uses all others
};

}  // namespace client
