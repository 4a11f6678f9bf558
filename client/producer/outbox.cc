#include "client/producer/outbox.h"

#include <algorithm>
#include <utility>

#include "client/cluster/clock.h"
#include "client/cluster/errors.h"
#include "client/cluster/request.h"
#include "client/wire/methods.h"
#include "common/base/check.h"
#include "common/kafka/records/partitioner.h"

namespace client {

namespace {

using kafka::ErrorCode;

// Brokers accept messages of up to 20 MiB.
constexpr size_t kMaxRecordBytes = 16 << 20;
constexpr size_t kMinBatchBytes = 16 << 10;
constexpr std::chrono::milliseconds kMaxBlockInReport{2000};
/// After a report has timed out waiting for a topic, other reports fail fast for this long.
constexpr base::InstantMs kReportLookupBackoffMs = 10'000;

/// Records without a key stick to one partition until its batch is full or sent, and then move to
/// the next partition that has a leader.
size_t sticky_partition(Topic& topic) {
    if (!std::exchange(topic.sticky_batch_full, false) && topic.sticky_index < topic.count &&
        topic.partitions[topic.sticky_index]->open != nullptr)
        return topic.sticky_index;
    for (size_t i = 0; i < topic.count; ++i) {
        topic.sticky_index = (topic.sticky_index + 1) % topic.count;
        if (topic.partitions[topic.sticky_index]->leader >= 0) break;
    }
    return topic.sticky_index;
}

void validate_message(std::string_view topic, const moldau::Message& message) {
    if (message.partition < -1)
        throw error(
            "record for " + std::string(topic),
            {ErrorCode::invalid_request, "its partition is " + std::to_string(message.partition) +
                                             "; only -1 leaves the choice to the producer"});
    if (message.timestamp_ms < -1)
        throw error("record for " + std::string(topic),
                    {ErrorCode::invalid_timestamp,
                     "its timestamp_ms is " + std::to_string(message.timestamp_ms) +
                         ", which is before 1970; only -1 stands for now"});
}

}  // namespace

struct Outbox::Deadline {
    base::InstantMs end() {
        if (until < 0) until = monotonic_after(timeout);
        return until;
    }
    const std::chrono::milliseconds timeout;
    const bool may_block;
    base::InstantMs until = -1;
};

Outbox::Outbox(std::shared_ptr<Links> links, const moldau::ProducerOptions& options)
    : links_(std::move(links)),
      options_(options),
      state_(options.transactional_id.empty() ? State::open : State::no_transaction) {}

void Outbox::close(State state) {
    const std::scoped_lock lock(mutex_);
    state_ = state;
}

void Outbox::check_open(std::string_view topic) const {
    if (state_ == State::open) return;
    throw error("record for " + std::string(topic),
                {ErrorCode::invalid_txn_state,
                 state_ == State::closing
                     ? "the producer is being closed"
                     : "the producer has a transactional_id, and no moldau::Transaction is open"});
}

bool Outbox::put(std::string_view name, const moldau::Message& message, moldau::Report&& report,
                 bool may_block) {
    validate_message(name, message);
    if (RecordBuffer::max_encoded_size(message) > kMaxRecordBytes)
        throw error("record for " + std::string(name),
                    {ErrorCode::message_too_large,
                     "it has more than 16 MiB, the client's limit for any topic"});
    // A report that blocks stalls all partitions.
    Deadline deadline{
        may_block ? options_.max_block : std::min(options_.max_block, kMaxBlockInReport),
        may_block};
    Lock lock(mutex_);
    check_open(name);
    auto& topic = topic_of(name, lock, deadline);
    auto& partition = choose_partition(topic, message, lock, deadline);
    wait_for_space(lock, deadline);
    check_open(name);  // again, since the lock may have been released
    return add(partition, message, report);
}

/// In an outage all records fail together, and a wait in each report would add up without bound.
Metadata Outbox::fetch_metadata(const std::string& topic, Deadline& deadline) {
    const std::string operation = "topic " + topic;
    if (!deadline.may_block) {
        std::erase_if(not_found_,
                      [now = monotonic_ms()](const auto& row) { return row.second <= now; });
        if (not_found_.contains(topic))
            throw error(operation, {ErrorCode::request_timed_out,
                                    "a report has just waited for it without success"});
    }
    try {
        return call_and_wait(links_,
                             {.operation = operation,
                              .method = method::metadata,
                              .body = metadata_request(topic, true)},
                             read_metadata, deadline.end());
    } catch (const moldau::Error& cause) {
        const bool has_waited = cause.retriable();
        if (!deadline.may_block && has_waited)
            not_found_[topic] = monotonic_ms() + kReportLookupBackoffMs;
        throw;
    }
}

/// Releases the lock while it fetches the metadata of a new topic.
Topic& Outbox::topic_of(std::string_view name, Lock& lock, Deadline& deadline) {
    if (const auto known = topics_.find(name); known != topics_.end()) return *known->second;
    lock.unlock();
    const auto found = fetch_metadata(std::string(name), deadline);
    links_->update_brokers(found.brokers);
    const auto now = monotonic_ms();
    lock.lock();
    auto& topic = topics_[std::string(name)];
    if (topic == nullptr) {
        topic = std::make_unique<Topic>(std::string(name), now);
        apply_metadata(*topic, found);
    }
    return *topic;
}

/// Releases the lock while it checks for new partitions.
void Outbox::refresh_metadata(Topic& topic, Lock& lock, Deadline& deadline) {
    lock.unlock();
    const auto found = fetch_metadata(topic.name, deadline);
    lock.lock();
    apply_metadata(topic, found);
}

void Outbox::update_metadata(Topic& topic, const Metadata& found) {
    links_->update_brokers(found.brokers);
    const std::scoped_lock lock(mutex_);
    if (!found.leaders.empty()) apply_metadata(topic, found);
}

void Outbox::apply_metadata(Topic& topic, const Metadata& found) {
    const auto before = topic.id.current();
    if (!topic.id.update(found.id)) return;
    // A topic never loses partitions, so a response with fewer is stale.
    const bool recreated = topic.id.current() != before;
    topic.count = recreated ? found.leaders.size() : std::max(topic.count, found.leaders.size());
    while (topic.partitions.size() < topic.count) {
        const auto index = static_cast<int32_t>(topic.partitions.size());
        topic.partitions.push_back(
            std::make_unique<Partition>(topic, index, !options_.transactional_id.empty()));
        ++partitions_;
    }
    for (size_t i = 0; i < found.leaders.size(); ++i)
        topic.partitions[i]->leader = found.leaders[i];
}

void Outbox::wait_for_space(Lock& lock, Deadline& deadline) {
    const auto has_space = [this] { return buffered_ == 0 || buffered_ < options_.buffer_bytes; };
    // A report runs on the loop, and would wait for itself.
    if (has_space() || !deadline.may_block) return;
    if (!done_.wait_until(lock, time_point_of(deadline.end()), has_space))
        throw error(
            "the producer's buffer is full",
            {ErrorCode::request_timed_out, "the cluster has taken nothing for " +
                                               std::to_string(options_.max_block.count()) + " ms"});
}

/// Releases the lock while the user's partitioner runs.
Partition& Outbox::choose_partition(Topic& topic, const moldau::Message& message, Lock& lock,
                                    Deadline& deadline) {
    int64_t index = message.partition;
    if (index < 0 && options_.partitioner) {
        const auto count = static_cast<int32_t>(topic.count);
        lock.unlock();
        index = options_.partitioner(message, count);
        lock.lock();
        if (index < 0) index = count;  // fail as out of range
    } else if (index < 0) {
        return *topic.partitions[message.key ? static_cast<size_t>(kafka::partition_of_key(
                                                   base::as_bytes(*message.key),
                                                   static_cast<int32_t>(topic.count)))
                                             : sticky_partition(topic)];
    }
    if (index >= static_cast<int64_t>(topic.count)) refresh_metadata(topic, lock, deadline);
    if (index >= static_cast<int64_t>(topic.count))
        throw error("record for " + topic.name,
                    {ErrorCode::unknown_topic_or_partition, "there is no partition " +
                                                                std::to_string(index) + " of " +
                                                                std::to_string(topic.count)},
                    kChooseAnotherPartition);
    return *topic.partitions[static_cast<size_t>(index)];
}

/// The capacity of a new batch. One per partition leaves half the buffer for batches in flight.
size_t Outbox::batch_bytes(const Topic& topic) const {
    const size_t share = options_.buffer_bytes / 2 / partitions_;
    return std::min({options_.batch_bytes, std::max(share, kMinBatchBytes), kMaxRecordBytes,
                     topic.max_batch_bytes});
}

/// Returns whether to wake the loop. The loop revisits a lingering batch without being woken.
bool Outbox::add(Partition& to, const moldau::Message& message, moldau::Report& report) {
    const auto timestamp = message.timestamp_ms < 0 ? wall_ms() : message.timestamp_ms;
    const auto close = [&] {
        to.closed.push_back(std::exchange(to.open, nullptr));
        to.topic.sticky_batch_full = true;
    };
    // flush() waits only for the records sent before it.
    if (to.open != nullptr && to.open->flush_id != flush_id_) close();
    size_t before = to.open != nullptr ? to.open->records.size() : 0;
    const bool starts_batch = to.open == nullptr || !to.open->records.add(message, timestamp);
    if (starts_batch) {
        if (to.open != nullptr) close();
        before = 0;
        to.open = std::make_shared<Batch>(
            std::max(batch_bytes(to.topic), RecordBuffer::max_encoded_size(message)));
        to.open->flush_id = flush_id_;
        to.open->created_at = monotonic_ms();
        ++unfinished_[flush_id_];
        CHECK(to.open->records.add(message, timestamp)) << "no room for a record in its own batch";
    }
    if (report) to.open->reports.emplace_back(to.open->records.count() - 1, std::move(report));
    buffered_ += to.open->records.size() - before;
    transaction_used_ = true;
    if (!std::exchange(to.busy, true)) busy_.push_back(&to);
    return starts_batch || buffered_ >= options_.buffer_bytes;
}

uint64_t Outbox::start_flush() {
    const std::scoped_lock lock(mutex_);
    return flush_id_++;
}

bool Outbox::wait(uint64_t flush_id, base::InstantMs until) {
    Lock lock(mutex_);
    return done_.wait_until(lock, time_point_of(until), [&] {
        return unfinished_.empty() || unfinished_.begin()->first > flush_id;
    });
}

void Outbox::throw_failures() {
    Lock lock(mutex_);
    if (const auto thrown = std::exchange(failures_.thrown, nullptr)) {
        lock.unlock();
        std::rethrow_exception(thrown);
    }
    const auto failures = std::exchange(failures_, {});
    lock.unlock();
    if (failures.records > 0)
        throw moldau::Error(failures.first->code(),
                            std::to_string(failures.records) +
                                " records have not arrived; the first: " + failures.first->what());
}

std::optional<moldau::Error> Outbox::transaction_failure() const {
    const std::scoped_lock lock(mutex_);
    return transaction_failure_;
}

bool Outbox::transaction_used() const {
    const std::scoped_lock lock(mutex_);
    return transaction_used_;
}

Identity Outbox::producer() const {
    const std::scoped_lock lock(mutex_);
    return producer_;
}

void Outbox::begin_transaction(const Identity& producer) {
    const std::scoped_lock lock(mutex_);
    producer_ = producer;
    failures_ = {};
    transaction_failure_.reset();
    transaction_used_ = false;
    state_ = State::open;
}

std::vector<Partition*> Outbox::collect(base::InstantMs now, base::InstantMs& wake_at) {
    const std::scoped_lock lock(mutex_);
    std::erase_if(busy_, [&](Partition* partition) {
        const auto& id = partition->topic.id.current();
        if (partition->topic_id != id && !partition->topic_id.is_zero()) partition->queue.reset();
        partition->topic_id = id;
        for (auto& batch : partition->closed) partition->queue.add(std::move(batch));
        partition->closed.clear();
        if (partition->open != nullptr && is_ready(*partition, now, wake_at))
            partition->queue.add(std::exchange(partition->open, nullptr));
        partition->busy = partition->open != nullptr || !partition->queue.empty();
        return !partition->busy;
    });
    return busy_;
}

bool Outbox::is_ready(const Partition& partition, base::InstantMs now,
                      base::InstantMs& wake_at) const {
    // Leave a lingering batch enough time to be delivered.
    const auto linger = std::min(options_.linger, options_.delivery_timeout / 2).count();
    const Batch& batch = *partition.open;
    const auto age = now - batch.created_at;
    if (batch.flush_id != flush_id_ || age >= options_.delivery_timeout.count()) return true;
    wake_at = std::min(wake_at, batch.created_at + options_.delivery_timeout.count());
    // The batch keeps filling in the meantime.
    if (!partition.queue.wants_more()) return false;
    if (age >= linger || buffered_ >= options_.buffer_bytes) return true;
    wake_at = std::min(wake_at, batch.created_at + linger);
    return false;
}

std::vector<BatchPtr> Outbox::split(Topic& topic, Batch& batch) {
    Lock lock(mutex_);
    const size_t max_bytes = std::min(topic.max_batch_bytes, batch.records.size() / 2);
    topic.max_batch_bytes = max_bytes;
    lock.unlock();
    auto pieces = client::split(batch, max_bytes);
    lock.lock();
    unfinished_[batch.flush_id] += pieces.size() - 1;
    for (const auto& piece : pieces) buffered_ += piece->records.size();
    buffered_ -= batch.records.size();
    return pieces;
}

void Outbox::finish(const Partition& partition, Batch& batch, base::Offset base_offset,
                    const moldau::Error* cause) {
    // gRPC may hold the batch beyond the producer's lifetime, but must not hold user callbacks.
    auto reports = std::exchange(batch.reports, {});
    const size_t unreported = static_cast<size_t>(batch.records.count()) - reports.size();
    std::exception_ptr thrown;
    for (const auto& [index, report] : reports) {
        try {
            report({.topic = partition.topic.name,
                    .partition = partition.index,
                    .offset = base_offset < 0 ? -1 : base_offset + index,
                    .error = cause});
        } catch (...) {
            if (thrown == nullptr) thrown = std::current_exception();
        }
    }
    reports.clear();
    const std::scoped_lock lock(mutex_);
    if (failures_.thrown == nullptr) failures_.thrown = thrown;
    if (cause != nullptr && unreported > 0) {
        failures_.records += unreported;
        if (!failures_.first) failures_.first = *cause;
    }
    if (cause != nullptr && !transaction_failure_) transaction_failure_ = *cause;
    buffered_ -= batch.records.size();
    const auto remaining = unfinished_.find(batch.flush_id);
    if (--remaining->second == 0) unfinished_.erase(remaining);
    done_.notify_all();
}

}  // namespace client
