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

/// How long a leader may wait for the other replicas, and a broker for a leader. What takes longer
/// is sent again, and known again; until then it holds up the answers to others, and their small
/// batches.
constexpr int32_t kReplicaPatienceMs = 5000;
/// A broker has answered something by then, or else its connection is given up.
constexpr base::InstantMs kReplyPatience = kReplicaPatienceMs + 10'000;
constexpr milliseconds kAnswerTime{10'000};
constexpr base::InstantMs kLongestRest = 1000, kIdleRest = 3'600'000;
constexpr base::InstantMs kIdentityRetry = 200;
constexpr base::InstantMs kLeaderRetry = 50;
/// How often a topic in use is looked at for new partitions.
constexpr base::InstantMs kPartitionsAge = 60'000;
/// A round looks at every partition that has anything under way. Where these are thousands, one for
/// each record and each reply would take all the time: so rounds are a millisecond apart for so
/// many.
constexpr size_t kPartitionsAMs = 250;

std::string label(const Partition& partition) {
    return partition.topic.name + "-" + std::to_string(partition.index);
}

/// With durations that can be reckoned with.
moldau::ProducerOptions usable(moldau::ProducerOptions options) {
    for (auto* one : {&options.linger, &options.max_block, &options.delivery_timeout,
                      &options.transaction_timeout})
        *one = bounded(*one);
    return options;
}

}  // namespace

Sender::Sender(std::shared_ptr<Links> links, const moldau::ProducerOptions& options)
    : links_(std::move(links)),
      options_(usable(options)),
      coordinator_(options_.transactional_id.empty()
                       ? nullptr
                       : std::make_unique<Coordinator>(links_, options_)),
      outbox_(links_, options_),
      watchdog_(std::in_place, links_, [this] { loop_->wake(); }),
      loop_(std::make_shared<Loop>([this] { return round(); })) {}

Sender::~Sender() {
    outbox_.close(Outbox::Gate::closing);
    wait_for_all();
    loop_->post([this] { close(); });
    closed_.get_future().wait();
    loop_->stop();
}

/// Cancels what is out, though nobody waits for it: gRPC is not to call when this is gone.
void Sender::close() {
    closing_ = true;
    watchdog_.reset();
    for (const auto& [to, stream] : streams_) stream->call->cancel();
    for (const auto& [number, question] : questions_) question->cancel();
    tell_if_closed();
}

void Sender::tell_if_closed() {
    if (closing_ && streams_.empty() && questions_.empty()) closed_.set_value();
}

void Sender::refuse_here(const std::string& task) const {
    if (here())
        throw error(task, {ErrorCode::invalid_request,
                           "a report has called it, for which it would wait itself"});
}

void Sender::send(std::string_view topic, const moldau::Message& message, moldau::Report&& report) {
    if (forked()) note_use_of_grpc();
    if (outbox_.put(topic, message, std::move(report), !here())) loop_->wake();
}

void Sender::flush(milliseconds within) {
    if (forked()) note_use_of_grpc();
    refuse_here("flush()");
    const auto cut = outbox_.cut();
    loop_->wake();
    const bool all = outbox_.wait(cut, monotonic_after(within));
    outbox_.throw_failures();
    if (!all)
        throw error("flush()", {ErrorCode::request_timed_out,
                                "some records are still on their way; call it again"});
}

/// Which is when delivery_timeout is over, at the latest.
void Sender::wait_for_all() {
    const auto cut = outbox_.cut();
    loop_->wake();
    outbox_.wait(cut, monotonic_after(milliseconds::max()));
}

void Sender::begin() {
    if (forked()) note_use_of_grpc();
    refuse_here("moldau::Transaction");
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
    refuse_here("commit()");
    outbox_.close(Outbox::Gate::no_transaction);
    wait_for_all();
    outbox_.throw_failures();
    if (const auto why = outbox_.transaction_failure()) throw moldau::Error(*why);
    const auto positions = read == nullptr ? GroupPositions() : read->changed();
    if (!positions.offsets.empty()) coordinator_->add(positions);
    if (!positions.offsets.empty() || outbox_.transaction_used()) coordinator_->commit();
    in_transaction_ = false;
}

Outcome Sender::abort() {
    outbox_.close(Outbox::Gate::no_transaction);
    give_up_all(error("record in a transaction",
                      {ErrorCode::operation_not_attempted, "the transaction was aborted"}));
    const bool begun = outbox_.transaction_used() || coordinator_->in_doubt();
    const auto outcome = begun ? coordinator_->abort() : Outcome::aborted;
    in_transaction_ = false;
    return outcome;
}

void Sender::give_up_all(const moldau::Error& why) {
    outbox_.cut();  // or batches that wait for more records would stay
    const auto give_up = [this, why] {
        const auto now = monotonic_ms();
        for (auto* partition : outbox_.collect(now, wake_at_))
            for (const auto& batch : partition->lane.give_up(now))
                outbox_.finish(*partition, *batch, -1, &why);
    };
    if (here()) return give_up();
    // Until then, though nothing may be left: it must not meet the records of the next transaction.
    std::promise<void> done;
    loop_->post([&] {
        give_up();
        done.set_value();
    });
    done.get_future().wait();
}

base::InstantMs Sender::round() {
    const auto now = monotonic_ms();
    if (now < next_round_at_) return next_round_at_;
    wake_at_ = now + kLongestRest;
    working_ = outbox_.collect(now, wake_at_);
    next_round_at_ = now + static_cast<base::InstantMs>(working_.size() / kPartitionsAMs);
    if (working_.empty()) return now + kIdleRest;
    if (coordinator_ != nullptr) identity_ = outbox_.producer();
    watch_brokers(now);
    if (identity_.id < 0) ask_identity(now);
    for (auto* partition : working_) {
        expire(*partition, now);
        depart(*partition, now);
        if (now - partition->topic.asked_at > kPartitionsAge)
            look_for_leaders(partition->topic, now);
    }
    watch_streams(now);
    return wake_at_;
}

void Sender::expire(Partition& partition, base::InstantMs now) {
    const auto timeout = options_.delivery_timeout.count();
    const auto oldest = partition.lane.oldest();
    if (!oldest) return;
    if (*oldest + timeout > now) {
        wake_at_ = std::min(wake_at_, *oldest + timeout);
        return;
    }
    const auto& last = partition.last_failure;
    const auto why =
        error("records for " + label(partition),
              {ErrorCode::request_timed_out,
               "delivery_timeout is over. They may have arrived or not. The last failure: " +
                   std::string(kafka::name(last.code)) + " " + last.message});
    for (const auto& batch : partition.lane.give_up(now - timeout))
        outbox_.finish(partition, *batch, -1, &why);
}

void Sender::depart(Partition& partition, base::InstantMs now) {
    if (identity_.id < 0) return;
    while (const auto departure = partition.lane.next(identity_, now)) {
        auto& batch = *departure->batch;
        if (batch.codec == kafka::Codec::none)
            pack(batch, static_cast<kafka::Codec>(options_.compression));
        const auto header = header_of(batch, departure->numbers);
        const auto payload = batch.payload();
        auto head = produce_head({.topic = partition.topic_id,
                                  .partition = partition.index,
                                  .timeout_ms = kReplicaPatienceMs,
                                  .transactional_id = options_.transactional_id},
                                 header.size() + payload.size());
        head.insert(head.end(), header.begin(), header.end());
        // Those under way together have one way, so that none passes another.
        if (partition.lane.in_flight() == 1) partition.stream = &stream_for(partition);
        partition.stream->sent.push_back({partition, departure->batch, now});
        partition.stream->call->send(std::move(head), departure->batch, payload);
    }
    if (partition.lane.outgrows(identity_)) ask_identity(now);
    if (partition.lane.pause_until() > now)
        wake_at_ = std::min(wake_at_, partition.lane.pause_until());
}

/// A slow connection brings answers slowly, but it does.
void Sender::watch_streams(base::InstantMs now) {
    for (const auto& [to, stream] : streams_)
        if (!stream->sent.empty() &&
            now - std::max(stream->sent.front().at, stream->heard_at) > kReplyPatience)
            stream->call->cancel();
}

/// While batches are overdue, looks for isolated brokers, and sends elsewhere what these hold.
void Sender::watch_brokers(base::InstantMs now) {
    if (!watchdog_) return;
    auto oldest = now;
    for (const auto* partition : working_)
        oldest = std::min(oldest, partition->lane.oldest().value_or(now));
    const auto overdue_at = oldest + Liveness::overdue_ms;
    wake_at_ =
        std::min(wake_at_, now < overdue_at ? overdue_at
                                            : watchdog_->probe(Liveness::urgent_interval_ms, now));
    if (watchdog_->refresh())
        for (auto* partition : working_) partition->lane.reset_backoff();
    for (const auto& [number, question] : questions_)
        if (watchdog_->is_isolated(question->address())) question->cancel();
    for (const auto& [to, stream] : streams_) {
        if (stream->sent.empty() || !watchdog_->is_isolated(to.first)) continue;
        // Not only when the call has ended: that waits for a write, which a frozen broker blocks.
        stream->broken = true;
        stream->call->cancel();
        retry_all(*stream, {ErrorCode::network_exception, to.first + " is out of service"});
    }
}

void Sender::ask(const char* method, const base::Bytes& request,
                 std::function<void(const base::Result<base::Bytes>&)> answered) {
    const auto number = ++last_question_;
    questions_[number] = links_->ask(method, request, kAnswerTime,
                                     [this, number, answered = std::move(answered),
                                      loop = loop_](const base::Result<base::Bytes>& reply) {
                                         loop->post([this, number, answered, reply] {
                                             answered(reply);
                                             questions_.erase(number);
                                             tell_if_closed();
                                         });
                                     });
}

/// Not for transactions: the coordinator gives an id for those.
void Sender::ask_identity(base::InstantMs now) {
    if (asking_identity_ || coordinator_ != nullptr) return;
    if (now < ask_identity_at_) {
        wake_at_ = std::min(wake_at_, ask_identity_at_);
        return;
    }
    asking_identity_ = true;
    ask_identity_at_ = now + kIdentityRetry;
    ask(method::init_producer_id, producer_request(),
        [this](const base::Result<base::Bytes>& reply) { took_identity(reply); });
}

void Sender::took_identity(const base::Result<base::Bytes>& reply) {
    asking_identity_ = false;
    const auto read =
        reply.ok() ? read_producer_id(*reply) : base::Result<ProducerId>(reply.status());
    const auto why = read.ok() ? read->error : error_of(read.status());
    if (why.code == ErrorCode::none) {
        identity_ = {.id = read->id, .epoch = read->epoch};
        return;
    }
    for (auto* partition : working_) partition->last_failure = why;
    if (kafka::retriable(why.code) || identity_.id >= 0) return;
    const auto refused = error("the producer was given no id", why);
    for (auto* partition : working_)
        for (const auto& batch : partition->lane.give_up(monotonic_ms()))
            outbox_.finish(*partition, *batch, -1, &refused);
}

void Sender::look_for_leaders(Topic& topic, base::InstantMs now) {
    if (topic.asking || closing_ || now < topic.asked_at + kLeaderRetry) return;
    topic.asking = true;
    topic.asked_at = now;
    // As Java's client does: a topic that is gone is made again, if the brokers may do that.
    ask(method::metadata, metadata_request(topic.name, true),
        [this, &topic](const base::Result<base::Bytes>& reply) {
            topic.asking = false;
            const auto read =
                reply.ok() ? read_metadata(*reply) : base::Result<Metadata>(reply.status());
            if (read.ok()) outbox_.learn(topic, *read);
        });
}

Stream& Sender::stream_for(const Partition& partition) {
    const auto link = links_->to(partition.leader);
    const bool aside = partition.leader < 0 || partition.lane.failing();
    auto& stream = streams_[{link.address, aside}];
    if (stream == nullptr) {
        stream = std::make_unique<Stream>(Stream{.to = {link.address, aside}});
        stream->call = open_produce_stream(
            loop_, link,
            {.replied = [this, &of = *stream](base::View reply) { replied(of, reply); },
             .ended = [this, &of = *stream](const base::Status& status) { ended(of, status); }});
    }
    return *stream;
}

void Sender::replied(Stream& stream, base::View reply) {
    const auto read = read_produce_replies(reply);
    stream.broken = stream.broken || !read.ok() || stream.sent.size() < read->all.size();
    if (stream.broken) return stream.call->cancel();
    if (stream.heard_at == 0) links_->ended(stream.to.first, base::ok());
    stream.heard_at = monotonic_ms();
    if (read->takes_bundles) stream.call->allow_bundles();
    stream.call->answered(read->all.size());
    for (const ProduceReply& one : read->all) {
        const Stream::Sent sent = std::move(stream.sent.front());
        stream.sent.pop_front();
        if (one.leader >= 0) sent.partition.leader = one.leader;
        settle(sent, one.error, one.base_offset);
    }
}

void Sender::ended(Stream& stream, const base::Status& status) {
    if (!closing_) links_->ended(stream.to.first, status);
    const auto gone = streams_.extract(stream.to);
    retry_all(*gone.mapped(),
              status.ok() ? kafka::Error{ErrorCode::network_exception, "the broker has stopped"}
                          : error_of(status));
    tell_if_closed();
}

/// The first that was not answered may be why; the others are sent again anyway.
void Sender::retry_all(Stream& stream, kafka::Error why) {
    for (const auto& sent : std::exchange(stream.sent, {})) {
        settle(sent, why, -1);
        why.code = ErrorCode::network_exception;
    }
}

void Sender::settle(const Stream::Sent& sent, const kafka::Error& why, base::Offset base_offset) {
    const auto now = monotonic_ms();
    auto& partition = sent.partition;
    switch (partition.lane.answered(*sent.batch, why.code, now)) {
        case Lane::Outcome::delivered:
            return outbox_.finish(partition, *sent.batch, base_offset, nullptr);
        case Lane::Outcome::again:
            partition.last_failure = why;
            return look_for_leaders(partition.topic, now);
        case Lane::Outcome::failed: {
            const auto refused = error("records for " + label(partition), why);
            return outbox_.finish(partition, *sent.batch, -1, &refused);
        }
        case Lane::Outcome::too_large:
            return partition.lane.replace(*sent.batch, outbox_.split(partition.topic, *sent.batch));
        case Lane::Outcome::forgotten:
            return;
    }
}

}  // namespace client
