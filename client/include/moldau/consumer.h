#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "moldau/cluster.h"
#include "moldau/record.h"

namespace client {
class Positions;
class RecordCursor;
class Reader;
}  // namespace client

namespace moldau {

/// Records from one partition. They can be iterated once, in offset order:
///
///     for (const moldau::Record& record : records) …
///
/// This object owns the memory that the records point into. Checksums were verified before poll()
/// returned it.
class Records {
  public:
    class Iterator {
      public:
        using iterator_category = std::input_iterator_tag;
        using value_type = Record;
        using difference_type = std::ptrdiff_t;
        using pointer = const Record*;
        using reference = const Record&;

        explicit Iterator(Records& records) : records_(&records) {}
        const Record& operator*() const { return *records_->current_; }
        const Record* operator->() const { return records_->current_; }
        Iterator& operator++() {
            records_->next();
            return *this;
        }
        void operator++(int) { records_->next(); }
        bool operator==(std::default_sentinel_t) const { return records_->current_ == nullptr; }

      private:
        Records* records_;
    };

    Records();
    explicit Records(std::unique_ptr<client::RecordCursor>);
    Records(Records&&) noexcept;
    Records& operator=(Records&&) noexcept;
    ~Records();

    /// Whether no records remain.
    bool empty() const { return current_ == nullptr; }
    std::string_view topic() const;
    int32_t partition() const;

    Iterator begin() { return Iterator(*this); }
    std::default_sentinel_t end() const { return {}; }

  private:
    void next();

    std::unique_ptr<client::RecordCursor> cursor_;
    const Record* current_ = nullptr;
};

/// Special offsets.
inline constexpr int64_t oldest = -2;
inline constexpr int64_t newest = -1;  // the next record to be written

struct ConsumerOptions {
    /// The consumer group under which offsets are committed. The next consumer of a partition
    /// resumes from the last commit().
    std::string group = {};
    /// Whether to also return records of open and aborted transactions.
    bool read_uncommitted = false;
    /// Max bytes per fetch response. Up to two responses are prefetched per partition.
    size_t fetch_bytes = 1 << 20;
    /// Max bytes prefetched across all partitions. With many partitions, fetches get smaller.
    size_t buffer_bytes = 64 << 20;
    /// Where to start in a partition that has no committed offset: oldest or newest. With newest,
    /// subscribe() and assign(topic) block while they look up the current end offsets. Topics and
    /// partitions created later are read from the beginning.
    int64_t start = oldest;
    /// Whether assign() accepts a topic that does not exist yet, as subscribe() always does. poll()
    /// starts reading the topic once it is created.
    bool wait_for_topics = false;
};

/// Reads records from its assigned partitions, in order within each partition.
///
/// Not thread-safe: use it from one thread at a time. It starts no thread; gRPC's threads do the
/// prefetching.
class Consumer {
  public:
    explicit Consumer(const Cluster&, const ConsumerOptions& = {});
    /// Leaves the group, waiting up to three seconds for confirmation.
    ~Consumer();
    Consumer(const Consumer&) = delete;
    Consumer& operator=(const Consumer&) = delete;

    /// Joins the group and shares these topics with its other members, which may use any Kafka
    /// client. Each partition is assigned to one member. poll() applies assignment changes as
    /// members join and leave; a partition's new owner resumes from the last commit(). A topic
    /// that does not exist is not an error: it is read once it is created. An empty list leaves the
    /// group. subscribe() and assign() are mutually exclusive.
    void subscribe(const std::vector<std::string>& topics);

    /// Assigns all partitions of a topic, including those added later. Each starts at the group's
    /// committed offset, or at ConsumerOptions::start if there is none. Throws if the topic does
    /// not exist, unless wait_for_topics is set.
    void assign(std::string_view topic);
    /// Assigns one partition, starting at `offset`, which may be oldest or newest. Throws if the
    /// partition does not exist, unless its topic is missing and wait_for_topics is set.
    void assign(std::string_view topic, int32_t partition, int64_t offset);

    /// Returns records from one partition as soon as any are available, or an empty result once
    /// `within` has elapsed. Throws if a partition can't be read; the next call continues with the
    /// others. After subscribe(), call it at least once a minute, or the group reassigns the
    /// partitions.
    Records poll(std::chrono::milliseconds within = std::chrono::seconds(1));

    /// The offset after the last record that poll() returned. Before the first record, it may be
    /// oldest.
    int64_t position(std::string_view topic, int32_t partition) const;
    /// Moves the position to `offset`, which may be oldest or newest. While the consumer waits for
    /// an assignment, as it does after subscribe(), both overloads apply to the partitions that it
    /// is assigned next.
    void seek(std::string_view topic, int32_t partition, int64_t offset);
    /// Moves every assigned partition of the topic to the first record with a timestamp at or after
    /// `time`, or to its end if there is no such record.
    void seek(std::string_view topic, std::chrono::system_clock::time_point time);

    /// Commits the current positions for the group. Call it after processing the records that
    /// poll() returned. Returns false if partitions were reassigned in the meantime, so that other
    /// members read some of those records again. Throws if the consumer has no group. After
    /// assign(), call it periodically even when no records arrive, or the committed offsets expire
    /// (offsets.retention.minutes).
    bool commit();

  private:
    friend class Transaction;
    client::Positions& positions();

    std::unique_ptr<client::Reader> reader_;
};

}  // namespace moldau
