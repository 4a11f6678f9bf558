#include "client/producer/sender.h"

#include <algorithm>
#include <utility>

#include "client/cluster/clock.h"
#include "client/cluster/errors.h"
#include "client/cluster/fork.h"
#include "client/wire/messages.h"
#include "client/wire/methods.h"

namespace client {

namespace {

using kafka::ErrorCode;
using std::chrono::milliseconds;

/// How long a leader may wait for the other replicas, and a broker for a leader. After that the
/// batch is retried and deduplicated. Until then it delays the stream's other replies and small
/// batches.
constexpr int32_t kProduceTimeoutMs = 5000;
/// A stream without any reply for this long is cancelled.
constexpr base::InstantMs kStreamTimeoutMs = kProduceTimeoutMs + 10'000;
constexpr milliseconds kSenderCallTimeout{10'000};
constexpr base::InstantMs kMaxTickIntervalMs = 1000, kIdleTickIntervalMs = 3'600'000;
constexpr base::InstantMs kIdentityRetryMs = 200;
constexpr base::InstantMs kMetadataRetryMs = 50;
/// How often a topic in use is checked for new partitions.
constexpr base::InstantMs kMetadataRefreshMs = 60'000;
constexpr size_t kPartitionsPerMs = 250;

/// A tick visits every active partition. With thousands of them, a tick per record and per reply
/// would use all the CPU, so the loop gets at least as much time for replies as the tick took.
base::InstantMs pause_after_tick_ms(size_t partitions, base::InstantMs took_ms) {
    const auto min_ms = static_cast<base::InstantMs>(partitions / kPartitionsPerMs);
    return min_ms == 0 ? 0 : std::max(min_ms, took_ms);
}

std::string label(const Partition& partition) {
    return partition_label(partition.topic.name, partition.index);
}

moldau::ProducerOptions with_bounded_durations(moldau::ProducerOptions options) {
    for (auto* one : {&options.linger, &options.max_block, &options.delivery_timeout,
                      &options.transaction_timeout})
        *one = bounded(*one);
    return options;
}

}  // namespace

Sender::Sender(std::shared_ptr<Links> links, const moldau::ProducerOptions& options)
    : links_(std::move(links)),
      options_(with_bounded_durations(options)),
      coordinator_(options_.transactional_id.empty()
                       ? nullptr
                       : std::make_unique<Coordinator>(links_, options_)),
      outbox_(links_, options_),
      watchdog_(std::in_place, links_, [this] { loop_->wake(); }),
      loop_(std::make_shared<Loop>([this] { return tick(); })) {}

Sender::~Sender() {
    outbox_.close(Outbox::State::closing);
    wait_for_all();
    loop_->post([this] { close(); });
    closed_.get_future().wait();
    loop_->stop();
}

/// Cancels all calls in flight: gRPC must not call back after the sender is destroyed.
void Sender::close() {
    closing_ = true;
    watchdog_.reset();
    for (const auto& [key, stream] : streams_) stream->call->cancel();
    for (const auto& [id, call] : calls_) call->cancel();
    notify_if_closed();
}

void Sender::notify_if_closed() {
    if (closing_ && streams_.empty() && calls_.empty()) closed_.set_value();
}

void Sender::reject_on_loop_thread(const std::string& operation) const {
    if (on_loop_thread())
        throw error(operation, {ErrorCode::invalid_request,
                                "a report has called it, for which it would wait itself"});
}

void Sender::send(std::string_view topic, const moldau::Message& message, moldau::Report&& report) {
    if (forked()) note_use_of_grpc();
    if (outbox_.put(topic, message, std::move(report), !on_loop_thread())) loop_->wake();
}

void Sender::flush(milliseconds timeout) {
    if (forked()) note_use_of_grpc();
    reject_on_loop_thread("flush()");
    const auto flush_id = outbox_.start_flush();
    loop_->wake();
    const bool all = outbox_.wait(flush_id, monotonic_after(timeout));
    outbox_.throw_failures();
    if (!all)
        throw error("flush()", {ErrorCode::request_timed_out,
                                "some records are still on their way; call it again"});
}

/// Returns within delivery_timeout, when the last record expires.
void Sender::wait_for_all() {
    const auto flush_id = outbox_.start_flush();
    loop_->wake();
    outbox_.wait(flush_id, monotonic_after(milliseconds::max()));
}

void Sender::begin() {
    if (forked()) note_use_of_grpc();
    reject_on_loop_thread("moldau::Transaction");
    if (coordinator_ == nullptr)
        throw error("moldau::Transaction",
                    {ErrorCode::invalid_txn_state,
                     "the producer has none; set ProducerOptions::transactional_id"});
    if (in_transaction_.exchange(true))
        throw error("moldau::Transaction",
                    {ErrorCode::invalid_txn_state, "another one of this producer is open"});
    try {
        outbox_.begin_transaction(coordinator_->begin());
    } catch (...) {
        in_transaction_ = false;
        throw;
    }
}

void Sender::commit(Positions* read) {
    reject_on_loop_thread("commit()");
    outbox_.close(Outbox::State::no_transaction);
    wait_for_all();
    outbox_.throw_failures();
    if (const auto cause = outbox_.transaction_failure()) throw moldau::Error(*cause);
    const auto positions = read == nullptr ? GroupPositions() : read->uncommitted();
    if (!positions.offsets.empty()) coordinator_->add(positions);
    if (!positions.offsets.empty() || outbox_.transaction_used()) coordinator_->commit();
    in_transaction_ = false;
}

Outcome Sender::abort() {
    outbox_.close(Outbox::State::no_transaction);
    abandon_all(error("record in a transaction",
                      {ErrorCode::operation_not_attempted, "the transaction was aborted"}));
    const bool started = outbox_.transaction_used() || coordinator_->in_doubt();
    const auto outcome = started ? coordinator_->abort() : Outcome::aborted;
    in_transaction_ = false;
    return outcome;
}

void Sender::abandon_all(const moldau::Error& cause) {
    outbox_.start_flush();  // or lingering batches would stay
    const auto abandon = [this, cause] {
        const auto now = monotonic_ms();
        for (auto* partition : outbox_.collect(now, wake_at_))
            for (const auto& batch : partition->queue.abandon(now))
                outbox_.finish(*partition, *batch, -1, &cause);
    };
    if (on_loop_thread()) return abandon();
    // Wait even if nothing is left: the task must not see the next transaction's records.
    std::promise<void> done;
    loop_->post([&] {
        abandon();
        done.set_value();
    });
    done.get_future().wait();
}

base::InstantMs Sender::tick() {
    const auto now = monotonic_ms();
    if (now < next_tick_at_) return next_tick_at_;
    wake_at_ = now + kMaxTickIntervalMs;
    active_ = outbox_.collect(now, wake_at_);
    if (active_.empty()) return now + kIdleTickIntervalMs;
    if (coordinator_ != nullptr) identity_ = outbox_.producer();
    watch_brokers(now);
    if (identity_.id < 0) request_identity(now);
    for (auto* partition : active_) {
        expire(*partition, now);
        send_batches(*partition, now);
        if (now - partition->topic.refreshed_at > kMetadataRefreshMs)
            refresh_leaders(partition->topic, now);
    }
    watch_streams(now);
    const auto end = monotonic_ms();
    next_tick_at_ = end + pause_after_tick_ms(active_.size(), end - now);
    return wake_at_;
}

void Sender::expire(Partition& partition, base::InstantMs now) {
    const auto timeout = options_.delivery_timeout.count();
    const auto oldest = partition.queue.oldest();
    if (!oldest) return;
    if (*oldest + timeout > now) {
        wake_at_ = std::min(wake_at_, *oldest + timeout);
        return;
    }
    const auto& last = partition.last_failure;
    const auto cause =
        error("records for " + label(partition),
              {ErrorCode::request_timed_out,
               "delivery_timeout is over. They may have arrived or not. The last failure: " +
                   std::string(kafka::name(last.code)) + " " + last.message});
    for (const auto& batch : partition.queue.abandon(now - timeout))
        outbox_.finish(partition, *batch, -1, &cause);
}

void Sender::send_batches(Partition& partition, base::InstantMs now) {
    if (identity_.id < 0) return;
    while (const auto attempt = partition.queue.next(identity_, now)) {
        auto& batch = *attempt->batch;
        if (batch.codec == kafka::Codec::none)
            compress(batch, static_cast<kafka::Codec>(options_.compression));
        const auto header = header_of(batch, attempt->producer_state);
        const auto payload = batch.payload();
        auto head = produce_head({.topic = partition.topic_id,
                                  .partition = partition.index,
                                  .timeout_ms = kProduceTimeoutMs,
                                  .transactional_id = options_.transactional_id},
                                 header.size() + payload.size());
        head.insert(head.end(), header.begin(), header.end());
        // All batches in flight use the same stream, so that none overtakes another.
        if (partition.queue.in_flight() == 1) partition.stream = &stream_for(partition);
        partition.stream->sent.push_back({partition, attempt->batch, now});
        partition.stream->call->send(std::move(head), attempt->batch, payload);
    }
    if (partition.queue.needs_new_id(identity_)) request_identity(now);
    if (partition.queue.retry_at() > now) wake_at_ = std::min(wake_at_, partition.queue.retry_at());
}

/// Cancels silent streams. A slow connection still delivers replies, so it is not affected.
void Sender::watch_streams(base::InstantMs now) {
    for (const auto& [key, stream] : streams_)
        if (!stream->sent.empty() &&
            now - std::max(stream->sent.front().at, stream->last_reply_at) > kStreamTimeoutMs)
            stream->call->cancel();
}

/// While batches are overdue, probes for isolated brokers and resends their batches elsewhere.
void Sender::watch_brokers(base::InstantMs now) {
    if (!watchdog_) return;
    auto oldest = now;
    for (const auto* partition : active_)
        oldest = std::min(oldest, partition->queue.oldest().value_or(now));
    const auto overdue_at = oldest + Liveness::overdue_ms;
    wake_at_ =
        std::min(wake_at_, now < overdue_at ? overdue_at
                                            : watchdog_->probe(Liveness::urgent_interval_ms, now));
    if (watchdog_->refresh())
        for (auto* partition : active_) partition->queue.reset_backoff();
    for (const auto& [id, call] : calls_)
        if (watchdog_->is_isolated(call->address())) call->cancel();
    for (const auto& [key, stream] : streams_) {
        if (stream->sent.empty() || !watchdog_->is_isolated(key.first)) continue;
        // Retry now: the call only ends after its pending write, which a frozen broker blocks.
        stream->broken = true;
        stream->call->cancel();
        retry_all(*stream, {ErrorCode::network_exception, key.first + " is out of service"});
    }
}

void Sender::call_async(const char* method, const base::Bytes& request,
                        std::function<void(const base::Result<base::Bytes>&)> on_reply) {
    const auto id = ++last_call_id_;
    calls_[id] = links_->send(method, request, kSenderCallTimeout,
                              [this, id, on_reply = std::move(on_reply),
                               loop = loop_](const base::Result<base::Bytes>& reply) {
                                  loop->post([this, id, on_reply, reply] {
                                      on_reply(reply);
                                      calls_.erase(id);
                                      notify_if_closed();
                                  });
                              });
}

/// Only for idempotent producers: a transactional one gets its id from the coordinator.
void Sender::request_identity(base::InstantMs now) {
    if (identity_pending_ || coordinator_ != nullptr) return;
    if (now < identity_retry_at_) {
        wake_at_ = std::min(wake_at_, identity_retry_at_);
        return;
    }
    identity_pending_ = true;
    identity_retry_at_ = now + kIdentityRetryMs;
    call_async(method::init_producer_id, producer_request(),
               [this](const base::Result<base::Bytes>& reply) { handle_identity_reply(reply); });
}

void Sender::handle_identity_reply(const base::Result<base::Bytes>& reply) {
    identity_pending_ = false;
    const auto read =
        reply.ok() ? read_producer_id(*reply) : base::Result<ProducerId>(reply.status());
    const auto cause = read.ok() ? read->error : error_of(read.status());
    if (cause.code == ErrorCode::none) {
        identity_ = {.id = read->id, .epoch = read->epoch};
        return;
    }
    for (auto* partition : active_) partition->last_failure = cause;
    if (kafka::retriable(cause.code) || identity_.id >= 0) return;
    const auto failure = error("the producer was given no id", cause);
    for (auto* partition : active_)
        for (const auto& batch : partition->queue.abandon(monotonic_ms()))
            outbox_.finish(*partition, *batch, -1, &failure);
}

void Sender::refresh_leaders(Topic& topic, base::InstantMs now) {
    if (topic.refreshing || closing_ || now < topic.refreshed_at + kMetadataRetryMs) return;
    topic.refreshing = true;
    topic.refreshed_at = now;
    // As in the Java client, this recreates a deleted topic if the brokers allow auto-creation.
    call_async(method::metadata, metadata_request(topic.name, true),
               [this, &topic](const base::Result<base::Bytes>& reply) {
                   topic.refreshing = false;
                   const auto read =
                       reply.ok() ? read_metadata(*reply) : base::Result<Metadata>(reply.status());
                   if (read.ok()) outbox_.update_metadata(topic, *read);
               });
}

Stream& Sender::stream_for(const Partition& partition) {
    const auto link = links_->link_for(partition.leader);
    const bool slow = partition.leader < 0 || partition.queue.is_failing();
    auto& stream = streams_[{link.address, slow}];
    if (stream == nullptr) {
        stream = std::make_unique<Stream>(Stream{.key = {link.address, slow}});
        Link& own = stream_links_[stream->key];
        if (own.channel == nullptr) own = links_->link_for_produce_stream(link);
        stream->call = open_produce_stream(
            loop_, own,
            {.replied = [this, &self = *stream](base::View reply) { replied(self, reply); },
             .ended = [this,
                       &self = *stream](const base::Status& status) { ended(self, status); }});
    }
    return *stream;
}

void Sender::replied(Stream& stream, base::View reply) {
    const auto read = read_produce_replies(reply);
    stream.broken = stream.broken || !read.ok() || stream.sent.size() < read->all.size();
    if (stream.broken) return stream.call->cancel();
    if (stream.last_reply_at == 0) links_->record_result(stream.key.first, base::ok());
    stream.last_reply_at = monotonic_ms();
    if (read->takes_bundles) stream.call->allow_bundles();
    stream.call->acknowledge(read->all.size());
    for (const ProduceReply& one : read->all) {
        const Stream::Sent sent = std::move(stream.sent.front());
        stream.sent.pop_front();
        if (one.leader >= 0) sent.partition.leader = one.leader;
        complete_attempt(sent, one.error, one.base_offset);
    }
}

void Sender::ended(Stream& stream, const base::Status& status) {
    if (!closing_) links_->record_result(stream.key.first, status);
    const auto gone = streams_.extract(stream.key);
    retry_all(*gone.mapped(),
              status.ok() ? kafka::Error{ErrorCode::network_exception, "the broker has stopped"}
                          : error_of(status));
    notify_if_closed();
}

/// Only the first pending batch can have caused the error; the others are simply retried.
void Sender::retry_all(Stream& stream, kafka::Error cause) {
    for (const auto& sent : std::exchange(stream.sent, {})) {
        complete_attempt(sent, cause, -1);
        cause.code = ErrorCode::network_exception;
    }
}

void Sender::complete_attempt(const Stream::Sent& sent, const kafka::Error& cause,
                              base::Offset base_offset) {
    const auto now = monotonic_ms();
    auto& partition = sent.partition;
    switch (partition.queue.handle_response(*sent.batch, cause.code, now)) {
        case SendQueue::Outcome::delivered:
            return outbox_.finish(partition, *sent.batch, base_offset, nullptr);
        case SendQueue::Outcome::retry:
            partition.last_failure = cause;
            return refresh_leaders(partition.topic, now);
        case SendQueue::Outcome::failed: {
            const auto failure = error("records for " + label(partition), cause);
            return outbox_.finish(partition, *sent.batch, -1, &failure);
        }
        case SendQueue::Outcome::too_large:
            return partition.queue.replace(*sent.batch,
                                           outbox_.split(partition.topic, *sent.batch));
        case SendQueue::Outcome::abandoned:
            return;
    }
}

}  // namespace client
