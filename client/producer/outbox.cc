#include "client/producer/outbox.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "client/cluster/errors.h"
#include "client/cluster/request.h"
#include "client/wire/methods.h"
#include "kafka/records/partitioner.h"

namespace client {

namespace {

using kafka::ErrorCode;

// Brokers take messages up to 20 MiB.
constexpr size_t kMostRecordBytes = 16 << 20;
constexpr size_t kLeastBatchBytes = 16 << 10;
constexpr std::chrono::milliseconds kMostOfReport{2000};
/// After a report has waited for a topic without success, others don't for so long.
constexpr base::InstantMs kRestOfReports = 10'000;

base::TimestampMs wall_ms() {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

/// Records without a key fill a batch, or what of it leaves before, and then one of the next
/// partition that has a leader.
size_t in_turn(Topic& topic) {
    if (!std::exchange(topic.turn_over, false) && topic.turn < topic.count &&
        topic.partitions[topic.turn]->open != nullptr)
        return topic.turn;
    for (size_t i = 0; i < topic.count; ++i) {
        topic.turn = (topic.turn + 1) % topic.count;
        if (topic.partitions[topic.turn]->leader >= 0) break;
    }
    return topic.turn;
}

void refuse_below_minus_one(std::string_view topic, const moldau::Message& message) {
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

struct Outbox::Patience {
    base::InstantMs end() {
        if (until < 0) until = monotonic_after(most);
        return until;
    }
    const std::chrono::milliseconds most;
    const bool waits;
    base::InstantMs until = -1;
};

Outbox::Outbox(std::shared_ptr<Links> links, const moldau::ProducerOptions& options)
    : links_(std::move(links)),
      options_(options),
      gate_(options.transactional_id.empty() ? Gate::open : Gate::no_transaction) {}

void Outbox::close(Gate gate) {
    const std::scoped_lock lock(mutex_);
    gate_ = gate;
}

void Outbox::refuse_if_closed(std::string_view topic) const {
    if (gate_ == Gate::open) return;
    throw error("record for " + std::string(topic),
                {ErrorCode::invalid_txn_state,
                 gate_ == Gate::closing
                     ? "the producer is being closed"
                     : "the producer has a transactional_id, and no moldau::Transaction is open"});
}

bool Outbox::put(std::string_view name, const moldau::Message& message, moldau::Report&& report,
                 bool waits) {
    refuse_below_minus_one(name, message);
    if (RecordBuffer::most_bytes(message) > kMostRecordBytes)
        throw error("record for " + std::string(name),
                    {ErrorCode::message_too_large, "it has more than 16 MiB"});
    // Whatever a report waits for, all partitions do.
    Patience patience{waits ? options_.max_block : std::min(options_.max_block, kMostOfReport),
                      waits};
    Lock lock(mutex_);
    refuse_if_closed(name);
    auto& topic = topic_of(name, lock, patience);
    auto& partition = choose(topic, message, lock, patience);
    wait_for_room(lock, patience);
    refuse_if_closed(name);  // once more, as it may have waited
    return add(partition, message, report);
}

/// Without a cluster all records fail together: if each report waited, they would take for ever.
Metadata Outbox::ask_for(const std::string& topic, Patience& patience) {
    const std::string task = "topic " + topic;
    if (!patience.waits) {
        std::erase_if(not_found_,
                      [now = monotonic_ms()](const auto& row) { return row.second <= now; });
        if (not_found_.contains(topic))
            throw error(task, {ErrorCode::request_timed_out,
                               "a report has just waited for it without success"});
    }
    try {
        return ask(
            links_,
            {.task = task, .method = method::metadata, .request = metadata_request(topic, true)},
            read_metadata, patience.end());
    } catch (const moldau::Error& why) {
        const bool has_waited = kafka::retriable(static_cast<ErrorCode>(why.code()));
        if (!patience.waits && has_waited) not_found_[topic] = monotonic_ms() + kRestOfReports;
        throw;
    }
}

/// Unlocks while it asks for one that is new here.
Topic& Outbox::topic_of(std::string_view name, Lock& lock, Patience& patience) {
    if (const auto known = topics_.find(name); known != topics_.end()) return *known->second;
    lock.unlock();
    const auto found = ask_for(std::string(name), patience);
    links_->learn(found.brokers);
    const auto now = monotonic_ms();
    lock.lock();
    auto& topic = topics_[std::string(name)];
    if (topic == nullptr) {
        topic = std::make_unique<Topic>(std::string(name), now);
        take_over(*topic, found);
    }
    return *topic;
}

/// Unlocks while it asks whether the topic has got more partitions.
void Outbox::look_again(Topic& topic, Lock& lock, Patience& patience) {
    lock.unlock();
    const auto found = ask_for(topic.name, patience);
    lock.lock();
    take_over(topic, found);
}

void Outbox::learn(Topic& topic, const Metadata& found) {
    links_->learn(found.brokers);
    const std::scoped_lock lock(mutex_);
    if (!found.leaders.empty()) take_over(topic, found);
}

void Outbox::take_over(Topic& topic, const Metadata& found) {
    const auto before = topic.id.now();
    if (!topic.id.learn(found.id)) return;
    // Of one topic they only get more: who tells of fewer lags behind.
    const bool other = topic.id.now() != before;
    topic.count = other ? found.leaders.size() : std::max(topic.count, found.leaders.size());
    while (topic.partitions.size() < topic.count) {
        const auto index = static_cast<int32_t>(topic.partitions.size());
        topic.partitions.push_back(
            std::make_unique<Partition>(topic, index, !options_.transactional_id.empty()));
        ++partitions_;
    }
    for (size_t i = 0; i < found.leaders.size(); ++i)
        topic.partitions[i]->leader = found.leaders[i];
}

void Outbox::wait_for_room(Lock& lock, Patience& patience) {
    const auto room = [this] { return buffered_ == 0 || buffered_ < options_.buffer_bytes; };
    // What runs on the loop, a report, would wait for itself.
    if (room() || !patience.waits) return;
    if (!done_.wait_until(lock, time_point_of(patience.end()), room))
        throw error(
            "the producer's buffer is full",
            {ErrorCode::request_timed_out, "the cluster has taken nothing for " +
                                               std::to_string(options_.max_block.count()) + " ms"});
}

/// Unlocks while the user's function says where a record goes.
Partition& Outbox::choose(Topic& topic, const moldau::Message& message, Lock& lock,
                          Patience& patience) {
    int64_t index = message.partition;
    if (index < 0 && options_.partitioner) {
        const auto count = static_cast<int32_t>(topic.count);
        lock.unlock();
        index = options_.partitioner(message, count);
        lock.lock();
        if (index < 0) index = count;  // there is none, either
    } else if (index < 0) {
        return *topic.partitions[message.key ? static_cast<size_t>(kafka::partition_of_key(
                                                   base::as_bytes(*message.key),
                                                   static_cast<int32_t>(topic.count)))
                                             : in_turn(topic)];
    }
    if (index >= static_cast<int64_t>(topic.count)) look_again(topic, lock, patience);
    if (index >= static_cast<int64_t>(topic.count))
        throw error("record for " + topic.name,
                    {ErrorCode::unknown_topic_or_partition, "there is no partition " +
                                                                std::to_string(index) + " of " +
                                                                std::to_string(topic.count)},
                    kOtherPartition);
    return *topic.partitions[static_cast<size_t>(index)];
}

/// Of a new batch. One for each partition leaves half of the buffer to those under way.
size_t Outbox::batch_bytes(const Topic& topic) const {
    const size_t share = options_.buffer_bytes / 2 / partitions_;
    return std::min({options_.batch_bytes, std::max(share, kLeastBatchBytes), kMostRecordBytes,
                     topic.max_batch_bytes});
}

/// Whether the loop has to look at it. It looks again at a batch that may not leave yet by itself.
bool Outbox::add(Partition& to, const moldau::Message& message, moldau::Report& report) {
    const auto timestamp = message.timestamp_ms < 0 ? wall_ms() : message.timestamp_ms;
    const auto close = [&] {
        to.closed.push_back(std::exchange(to.open, nullptr));
        to.topic.turn_over = true;
    };
    // flush() waits for what came before it, and for nothing else.
    if (to.open != nullptr && to.open->cut != cut_) close();
    size_t before = to.open != nullptr ? to.open->records.size() : 0;
    const bool begins = to.open == nullptr || !to.open->records.add(message, timestamp);
    if (begins) {
        if (to.open != nullptr) close();
        before = 0;
        to.open = std::make_shared<Batch>(
            std::max(batch_bytes(to.topic), RecordBuffer::most_bytes(message)));
        to.open->cut = cut_;
        to.open->begun = monotonic_ms();
        ++unfinished_[cut_];
        CHECK(to.open->records.add(message, timestamp)) << "no room for a record in its own batch";
    }
    if (report) to.open->reports.emplace_back(to.open->records.count() - 1, std::move(report));
    buffered_ += to.open->records.size() - before;
    transaction_used_ = true;
    if (!std::exchange(to.busy, true)) busy_.push_back(&to);
    return begins || buffered_ >= options_.buffer_bytes;
}

uint64_t Outbox::cut() {
    const std::scoped_lock lock(mutex_);
    return cut_++;
}

bool Outbox::wait(uint64_t cut, base::InstantMs until) {
    Lock lock(mutex_);
    return done_.wait_until(lock, time_point_of(until), [&] {
        return unfinished_.empty() || unfinished_.begin()->first > cut;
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
    gate_ = Gate::open;
}

std::vector<Partition*> Outbox::collect(base::InstantMs now, base::InstantMs& wake_at) {
    const std::scoped_lock lock(mutex_);
    std::erase_if(busy_, [&](Partition* partition) {
        const auto& id = partition->topic.id.now();
        if (partition->topic_id != id && !partition->topic_id.is_zero())
            partition->lane.begin_anew();
        partition->topic_id = id;
        for (auto& batch : partition->closed) partition->lane.add(std::move(batch));
        partition->closed.clear();
        if (partition->open != nullptr && due(*partition, now, wake_at))
            partition->lane.add(std::exchange(partition->open, nullptr));
        partition->busy = partition->open != nullptr || !partition->lane.empty();
        return !partition->busy;
    });
    return busy_;
}

bool Outbox::due(const Partition& partition, base::InstantMs now, base::InstantMs& wake_at) const {
    // Whatever lingers is to have time to arrive.
    const auto linger = std::min(options_.linger, options_.delivery_timeout / 2).count();
    const Batch& batch = *partition.open;
    const auto age = now - batch.begun;
    if (batch.cut != cut_ || age >= options_.delivery_timeout.count()) return true;
    wake_at = std::min(wake_at, batch.begun + options_.delivery_timeout.count());
    // It is filled meanwhile.
    if (!partition.lane.wants_more()) return false;
    if (age >= linger || buffered_ >= options_.buffer_bytes) return true;
    wake_at = std::min(wake_at, batch.begun + linger);
    return false;
}

std::vector<BatchPtr> Outbox::split(Topic& topic, Batch& batch) {
    Lock lock(mutex_);
    const size_t max_bytes = std::min(topic.max_batch_bytes, batch.records.size() / 2);
    topic.max_batch_bytes = max_bytes;
    lock.unlock();
    auto pieces = client::split(batch, max_bytes);
    lock.lock();
    unfinished_[batch.cut] += pieces.size() - 1;
    for (const auto& piece : pieces) buffered_ += piece->records.size();
    buffered_ -= batch.records.size();
    return pieces;
}

void Outbox::finish(const Partition& partition, Batch& batch, base::Offset base_offset,
                    const moldau::Error* why) {
    // gRPC may hold the batch for longer than the producer lives, but not what is the user's.
    auto reports = std::exchange(batch.reports, {});
    const size_t unreported = static_cast<size_t>(batch.records.count()) - reports.size();
    std::exception_ptr thrown;
    for (const auto& [index, report] : reports) {
        try {
            report({.topic = partition.topic.name,
                    .partition = partition.index,
                    .offset = base_offset < 0 ? -1 : base_offset + index,
                    .error = why});
        } catch (...) {
            if (thrown == nullptr) thrown = std::current_exception();
        }
    }
    reports.clear();
    const std::scoped_lock lock(mutex_);
    if (failures_.thrown == nullptr) failures_.thrown = thrown;
    if (why != nullptr && unreported > 0) {
        failures_.records += unreported;
        if (!failures_.first) failures_.first = *why;
    }
    if (why != nullptr && !transaction_failure_) transaction_failure_ = *why;
    buffered_ -= batch.records.size();
    const auto left = unfinished_.find(batch.cut);
    if (--left->second == 0) unfinished_.erase(left);
    done_.notify_all();
}

}  // namespace client
