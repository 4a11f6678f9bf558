#pragma once
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <exception>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/cluster/links.h"
#include "client/producer/topic.h"
#include "moldau/producer.h"

namespace client {

/// The records of a producer that have not arrived. They are laid out by the threads that send
/// them, under one mutex, and leave by the sender's loop. No function of the user's is called under
/// the mutex.
class Outbox {
  public:
    Outbox(std::shared_ptr<Links>, const moldau::ProducerOptions&);

    /// Whether records are taken, or why not.
    enum class Gate : uint8_t { open, no_transaction, closing };
    void close(Gate);
    /// Opens it for records that leave with that id and epoch, and forgets what was before.
    void begin_transaction(const Identity&);
    /// Of the transaction to which those belong that collect() has returned.
    Identity producer() const;

    // For threads that send.

    /// Returns whether the loop has to look at it. Throws what send() does. `waits`: for room, and
    /// for as long as the options allow until a topic is known; else, on the loop, for two seconds
    /// at most.
    bool put(std::string_view topic, const moldau::Message&, moldau::Report&&, bool waits);
    /// What was sent up to now leaves soon, and is waited for by the number that this returns.
    uint64_t cut();
    /// False: the time is over first.
    bool wait(uint64_t cut, base::InstantMs until);
    /// What flush() throws.
    void throw_failures();
    /// Why a record of the transaction has failed; nothing: none has.
    std::optional<moldau::Error> transaction_failure() const;
    /// Whether any record was sent in it.
    bool transaction_used() const;

    // For the loop.

    /// Takes over what is closed, and what is open if it is to leave. Returns the partitions that
    /// have anything to do; `wake_at` is lowered to when there is more.
    std::vector<Partition*> collect(base::InstantMs now, base::InstantMs& wake_at);
    /// Tells the reports what has become of a batch. `base_offset` -1: it is not known.
    void finish(const Partition&, Batch&, base::Offset base_offset, const moldau::Error* why);
    /// Splits a batch that was rejected as too large; the topic's later batches are smaller.
    std::vector<BatchPtr> split(Topic&, Batch&);
    void learn(Topic&, const Metadata&);

  private:
    /// What flush() is to tell.
    struct Failures {
        size_t records = 0;  // without a report
        std::optional<moldau::Error> first;
        std::exception_ptr thrown;  // by a report
    };
    /// Max_block, from when something has to be waited for.
    struct Patience;
    using Lock = std::unique_lock<std::mutex>;

    Metadata ask_for(const std::string& topic, Patience&);
    Topic& topic_of(std::string_view name, Lock&, Patience&);
    void look_again(Topic&, Lock&, Patience&);
    void wait_for_room(Lock&, Patience&);
    Partition& choose(Topic&, const moldau::Message&, Lock&, Patience&);
    void take_over(Topic&, const Metadata&);
    void refuse_if_closed(std::string_view topic) const;
    bool add(Partition&, const moldau::Message&, moldau::Report&);
    bool due(const Partition&, base::InstantMs now, base::InstantMs& wake_at) const;
    size_t batch_bytes(const Topic&) const;

    const std::shared_ptr<Links> links_;
    const moldau::ProducerOptions options_;
    /// Of the loop, which runs the reports: topics for which one has waited without success, and
    /// until when others don't.
    std::map<std::string, base::InstantMs> not_found_;

    mutable std::mutex mutex_;
    std::condition_variable done_;  // a batch is
    std::map<std::string, std::unique_ptr<Topic>, std::less<>> topics_;
    size_t partitions_ = 0;  // of all of them
    std::vector<Partition*> busy_;
    size_t buffered_ = 0;                    // bytes
    uint64_t cut_ = 0;                       // the next one; batches carry the number
    std::map<uint64_t, size_t> unfinished_;  // batches by that number
    Failures failures_;
    std::optional<moldau::Error> transaction_failure_;
    bool transaction_used_ = false;
    Identity producer_;
    Gate gate_;
};

}  // namespace client
