#pragma once
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "client/cluster/watchdog.h"
#include "client/consumer/reply_stream.h"
#include "client/wire/share_messages.h"
#include "moldau/share_consumer.h"

namespace client {

/// The memory of one reply's records, and the call that holds their locks.
struct ShareDelivery {
    base::Bytes message;
    HeaderLists headers;
    std::weak_ptr<ReplyStream> call;
};

/// Implements ShareConsumer, with one ShareConsume call that has at most one request in flight. It
/// fetches only during poll(), so that no lock runs while the program is busy. Not thread-safe.
class ShareReader {
  public:
    ShareReader(std::shared_ptr<Links>, moldau::ShareConsumerOptions);
    ~ShareReader() { close(); }
    ShareReader(const ShareReader&) = delete;

    void subscribe(std::vector<std::string> topics);
    std::vector<moldau::ShareRecord> poll(std::chrono::milliseconds timeout);
    void acknowledge(const moldau::ShareRecord&, moldau::AcknowledgeType);
    std::vector<moldau::AcknowledgeResult> commit(std::chrono::milliseconds timeout);
    std::optional<std::chrono::milliseconds> lock_timeout() const { return lock_timeout_; }
    void close();

  private:
    using Place = std::tuple<std::string, int32_t, base::Offset>;  // topic, partition, offset

    /// Handles replies and calls `step(now)` until that returns true, or until the deadline.
    /// Returns false if the deadline came first.
    template <class Step>
    bool run_until(base::InstantMs deadline, Step step);
    bool flush(base::InstantMs deadline);
    void send(int32_t max_records, base::InstantMs max_wait_ms);
    std::vector<Acknowledgement> take_pending();
    void receive(base::InstantMs now);
    void handle_reply(base::Bytes message, base::InstantMs now);
    void handle_failure(const base::Status&, base::InstantMs now);
    void end_call(const kafka::Error& cause, base::InstantMs now);
    void fail_acknowledgements(const kafka::Error& cause);
    void add_results(const Acknowledgement&, const kafka::Error&);
    std::string subject() const { return "share group " + options_.group; }

    const std::shared_ptr<Links> links_;
    const moldau::ShareConsumerOptions options_;
    const std::shared_ptr<Notifier> notifier_ = std::make_shared<Notifier>();
    Watchdog watchdog_;
    ReplyStreams streams_;
    std::vector<std::string> topics_;

    std::shared_ptr<ReplyStream> stream_;  // null: not a member
    std::string address_;                  // of its broker
    bool awaits_reply_ = false;
    base::InstantMs open_at_ = 0;
    base::InstantMs connecting_since_ = 0;  // 0: no attempt yet
    int failures_ = 0;                      // since the last successful reply

    std::map<Place, moldau::AcknowledgeType> pending_;  // empty without a stream
    std::vector<Acknowledgement> sent_;                 // in the request in flight
    bool sent_by_commit_ = false;  // otherwise only their failures are reported
    bool committing_ = false;
    std::vector<moldau::AcknowledgeResult> results_;  // for the next commit()
    std::vector<moldau::ShareRecord> records_;        // for the next poll()
    std::optional<moldau::Error> error_;              // for the next poll() to throw
    std::optional<std::chrono::milliseconds> lock_timeout_;
};

}  // namespace client
