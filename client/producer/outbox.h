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

/// A producer's unacknowledged records. The threads that call send() encode them into batches under
/// one mutex, and the sender's loop sends them. User callbacks never run under the mutex.
class Outbox {
  public:
    Outbox(std::shared_ptr<Links>, const moldau::ProducerOptions&);

    /// Whether records are accepted, or why not.
    enum class State : uint8_t { open, no_transaction, closing };
    void close(State);
    /// Accepts records for a transaction with that id and epoch, and clears earlier failures.
    void begin_transaction(const Identity&);
    /// The id and epoch of the transaction that the batches from collect() belong to.
    Identity producer() const;

    // For the threads that call send().

    /// Adds a record, and returns whether to wake the loop. Throws as send() does. With `may_block`
    /// it waits up to max_block for buffer space and metadata. Without, as on the loop, it waits
    /// only for metadata, for at most two seconds.
    bool put(std::string_view topic, const moldau::Message&, moldau::Report&&, bool may_block);
    /// Makes all records so far ready to send. Returns the id to pass to wait().
    uint64_t start_flush();
    /// Returns false on timeout.
    bool wait(uint64_t flush_id, base::InstantMs until);
    /// Throws the failures that flush() must report.
    void throw_failures();
    /// The first failure of a record in the current transaction, if any.
    std::optional<moldau::Error> transaction_failure() const;
    /// Whether any record was sent in the current transaction.
    bool transaction_used() const;

    // For the loop.

    /// Moves closed batches, and open ones that are ready, to their send queues. Returns the
    /// partitions with pending work, and lowers `wake_at` to when the next batch becomes ready.
    std::vector<Partition*> collect(base::InstantMs now, base::InstantMs& wake_at);
    /// Runs a finished batch's reports and frees its buffer space. `base_offset` -1: unknown.
    void finish(const Partition&, Batch&, base::Offset base_offset, const moldau::Error* cause);
    /// Splits a batch that was rejected as too large; the topic's later batches are smaller.
    std::vector<BatchPtr> split(Topic&, Batch&);
    void update_metadata(Topic&, const Metadata&);

  private:
    /// Failures for flush() to report.
    struct Failures {
        size_t records = 0;  // without a report
        std::optional<moldau::Error> first;
        std::exception_ptr thrown;  // by a report
    };
    /// A timeout that starts with the first wait.
    struct Deadline;
    using Lock = std::unique_lock<std::mutex>;

    Metadata fetch_metadata(const std::string& topic, Deadline&);
    Topic& topic_of(std::string_view name, Lock&, Deadline&);
    void refresh_metadata(Topic&, Lock&, Deadline&);
    void wait_for_space(Lock&, Deadline&);
    Partition& choose_partition(Topic&, const moldau::Message&, Lock&, Deadline&);
    void apply_metadata(Topic&, const Metadata&);
    void check_open(std::string_view topic) const;
    bool add(Partition&, const moldau::Message&, moldau::Report&);
    bool is_ready(const Partition&, base::InstantMs now, base::InstantMs& wake_at) const;
    size_t batch_bytes(const Topic&) const;

    const std::shared_ptr<Links> links_;
    const moldau::ProducerOptions options_;
    /// Used only by reports, on the loop: topics whose lookup timed out, and until when further
    /// lookups fail fast.
    std::map<std::string, base::InstantMs> not_found_;

    mutable std::mutex mutex_;
    std::condition_variable done_;  // notified when a batch finishes
    std::map<std::string, std::unique_ptr<Topic>, std::less<>> topics_;
    size_t partitions_ = 0;  // across all topics
    std::vector<Partition*> busy_;
    size_t buffered_ = 0;                    // bytes
    uint64_t flush_id_ = 0;                  // of the next flush; stored in new batches
    std::map<uint64_t, size_t> unfinished_;  // batch counts by flush id
    Failures failures_;
    std::optional<moldau::Error> transaction_failure_;
    bool transaction_used_ = false;
    Identity producer_;
    State state_;
};

}  // namespace client
