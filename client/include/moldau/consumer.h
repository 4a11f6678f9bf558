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

/// Records of one partition, which are read once, from the first to the last:
///
///     for (const moldau::Record& record : records) …
///
/// They hold the memory of what has arrived. What they have was checked before poll() returned it.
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

    /// Whether no record is left to be read.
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

/// Offsets with a meaning.
inline constexpr int64_t oldest = -2;
inline constexpr int64_t newest = -1;  // the next record to come

struct ConsumerOptions {
    /// Keeps positions under this name: who reads a partition next goes on where commit() was
    /// called last.
    std::string group = {};
    /// Whether records of transactions that are open or were aborted are read, too.
    bool read_uncommitted = false;
    /// Read ahead of each partition, twice.
    size_t fetch_bytes = 1 << 20;
    /// Read ahead of all partitions together: with many, each has less.
    size_t buffer_bytes = 64 << 20;
    /// Where to start in a partition without a committed offset: oldest, or newest, which is its
    /// end at the time of subscribe() or assign(topic). These then wait for the cluster. Topics and
    /// partitions that are created later are read from their beginning.
    int64_t start = oldest;
    /// Whether assign() accepts a topic that does not exist, as subscribe() always does: poll()
    /// reads it once it is created.
    bool wait_for_topics = false;
};

/// Reads records of the partitions that it is assigned, each in its order.
///
/// To be used by one thread at a time. It has none of its own: gRPC's read ahead.
class Consumer {
  public:
    explicit Consumer(const Cluster&, const ConsumerOptions& = {});
    /// Leaves its group, and waits for three seconds at most until that knows.
    ~Consumer();
    Consumer(const Consumer&) = delete;
    Consumer& operator=(const Consumer&) = delete;

    /// Shares the topics with the other consumers of the group, whatever client they use: each
    /// partition is read by one of them. poll() adds and removes partitions as consumers come and
    /// go. What was not committed by then is read again by the next one. A topic that does not
    /// exist is no error: it is read once it is made. No topics: it leaves the group. A consumer
    /// has either this or assign().
    void subscribe(const std::vector<std::string>& topics);

    /// Adds all partitions of a topic, those too that it gets later: from where the group has
    /// committed, or else from ConsumerOptions::start. Throws if there is no such topic, unless
    /// wait_for_topics is set.
    void assign(std::string_view topic);
    /// Adds one partition, from `offset` on, oldest or newest. Throws likewise.
    void assign(std::string_view topic, int32_t partition, int64_t offset);

    /// Records of one partition as soon as there are some; none (`empty()`) after `within`. Throws
    /// if a partition can't be read; the others can, by the next call. To be called once a minute
    /// at least by those who subscribe, or others are given their partitions.
    Records poll(std::chrono::milliseconds within = std::chrono::seconds(1));

    /// The offset after those that poll() has returned; before the first of them it may be oldest.
    int64_t position(std::string_view topic, int32_t partition) const;
    /// Goes on from `offset`, oldest or newest. While the consumer waits for the group to assign
    /// partitions, as after subscribe(), both seeks take effect in those that it is assigned next.
    void seek(std::string_view topic, int32_t partition, int64_t offset);
    /// Goes on, in all partitions of the topic that are assigned, from the first record that is as
    /// new as `time`; where there is none, from the next to come.
    void seek(std::string_view topic, std::chrono::system_clock::time_point time);

    /// Keeps the positions under the group's name. To be called once the records that poll() has
    /// returned are processed. False: partitions were given to other consumers of the group before,
    /// who read some of these records again. Throws if the consumer has no group. After assign() it
    /// is to be called now and then also while no records come, or the group forgets where it was
    /// (offsets.retention.minutes).
    bool commit();

  private:
    friend class Transaction;
    client::Positions& positions();

    std::unique_ptr<client::Reader> reader_;
};

}  // namespace moldau
