#include "client/consumer/share_reader.h"

#include <algorithm>
#include <utility>

#include "client/cluster/clock.h"
#include "client/cluster/errors.h"
#include "client/wire/fields.h"
#include "client/wire/methods.h"

namespace client {

namespace {

/// One request waits this long. It is short, because commit() and close() wait for its reply.
constexpr base::InstantMs kMaxShareWaitMs = 1000;
/// Keeps a request below the brokers' limit of 1 MiB.
constexpr size_t kMaxAcknowledgementsPerRequest = 2000;
/// For a program that never calls commit().
constexpr size_t kMaxUnreportedFailures = 10'000;

moldau::ShareConsumerOptions validated(moldau::ShareConsumerOptions options) {
    if (options.group.empty())
        throw error("ShareConsumer", {kafka::ErrorCode::invalid_group_id, "it has no group"},
                    "set ShareConsumerOptions::group");
    if (options.max_poll_records < 1)
        throw error(
            "ShareConsumerOptions::max_poll_records",
            {kafka::ErrorCode::invalid_config, "it is " + std::to_string(options.max_poll_records)},
            "set it to at least 1");
    return options;
}

}  // namespace

ShareReader::ShareReader(std::shared_ptr<Links> links, moldau::ShareConsumerOptions options)
    : links_(std::move(links)),
      options_(validated(std::move(options))),
      watchdog_(links_, [notifier = notifier_] { notifier->notify(); }),
      streams_(notifier_) {}

void ShareReader::subscribe(std::vector<std::string> topics) {
    close();
    topics_ = std::move(topics);
}

template <class Step>
bool ShareReader::run_until(base::InstantMs deadline, Step step) {
    while (true) {
        const auto seen = notifier_->count();
        const auto now = monotonic_ms();
        auto wake_at = std::min(deadline, watchdog_.probe(Liveness::routine_interval_ms, now));
        watchdog_.refresh();
        receive(now);
        if (step(now)) return true;
        if (now >= deadline) return false;
        if (open_at_ > now) wake_at = std::min(wake_at, open_at_);
        notifier_->wait(seen, wake_at);
    }
}

std::vector<moldau::ShareRecord> ShareReader::poll(std::chrono::milliseconds timeout) {
    if (topics_.empty())
        throw error("poll()",
                    {kafka::ErrorCode::invalid_request, "nothing is read; call subscribe() first"});
    const auto deadline = monotonic_after(timeout);
    bool requested = false;
    run_until(deadline, [&](base::InstantMs now) {
        if (error_ || !records_.empty()) return true;
        if (!awaits_reply_ && now >= open_at_ && (!requested || now < deadline)) {
            send(options_.max_poll_records,
                 std::clamp<base::InstantMs>(deadline - now, 0, kMaxShareWaitMs));
            requested = true;
        }
        return false;
    });
    if (error_) throw *std::exchange(error_, std::nullopt);
    if (!awaits_reply_ && !pending_.empty()) send(0, 0);
    return std::exchange(records_, {});
}

void ShareReader::acknowledge(const moldau::ShareRecord& record, moldau::AcknowledgeType type) {
    std::string topic(record.topic);
    // Sent on another call, it would make the partition's other acknowledgements fail too.
    if (stream_ == nullptr || record.delivery == nullptr || record.delivery->call.lock() != stream_)
        return add_results({std::move(topic), record.partition, record.offset, record.offset, type},
                           {kafka::ErrorCode::invalid_record_state,
                            "the membership that it was delivered to has ended"});
    pending_[{std::move(topic), record.partition, record.offset}] = type;
}

std::vector<moldau::AcknowledgeResult> ShareReader::commit(std::chrono::milliseconds timeout) {
    committing_ = true;
    if (!flush(monotonic_after(timeout)))
        fail_acknowledgements({kafka::ErrorCode::request_timed_out, "no result in time"});
    committing_ = sent_by_commit_ = false;
    return std::exchange(results_, {});
}

/// Sends all pending acknowledgements. Returns whether their results arrived in time.
bool ShareReader::flush(base::InstantMs deadline) {
    return run_until(deadline, [this](base::InstantMs) {
        if (!awaits_reply_ && !pending_.empty()) send(0, 0);
        return pending_.empty() && sent_.empty();
    });
}

void ShareReader::close() {
    topics_.clear();
    if (stream_ != nullptr) {
        const auto deadline = monotonic_after(leave_timeout);
        // The broker ends the call once it has released the records and left the group.
        if (flush(deadline) && stream_ != nullptr) stream_->end_requests();
        if (!run_until(deadline, [this](base::InstantMs) { return stream_ == nullptr; }))
            end_call({kafka::ErrorCode::request_timed_out, "the consumer was closed"},
                     monotonic_ms());
    }
    error_.reset();
    open_at_ = failures_ = 0;
}

/// Opens the call if there is none.
void ShareReader::send(int32_t max_records, base::InstantMs max_wait_ms) {
    ShareRequest request{.acknowledgements = take_pending(),
                         .max_records = max_records,
                         .max_wait_ms = static_cast<int32_t>(max_wait_ms)};
    if (stream_ == nullptr) {
        if (connecting_since_ == 0) connecting_since_ = monotonic_ms();
        request.group = options_.group;
        request.topics = topics_;
        const auto link = links_->link_for(-1);
        address_ = link.address;
        stream_ = streams_.open(link, method::share_consume);
    }
    stream_->send(encode(request));
    sent_ = std::move(request.acknowledgements);
    sent_by_commit_ = committing_;
    awaits_reply_ = true;
}

/// As many as fit into one request, with adjacent offsets merged.
std::vector<Acknowledgement> ShareReader::take_pending() {
    std::vector<Acknowledgement> out;
    for (auto row = pending_.begin(); row != pending_.end(); row = pending_.erase(row)) {
        const auto& [topic, partition, offset] = row->first;
        if (!out.empty() && out.back().last + 1 == offset && out.back().type == row->second &&
            out.back().partition == partition && out.back().topic == topic)
            out.back().last = offset;
        else if (out.size() == kMaxAcknowledgementsPerRequest) break;
        else out.push_back({topic, partition, offset, offset, row->second});
    }
    return out;
}

void ShareReader::receive(base::InstantMs now) {
    if (stream_ == nullptr) return;
    if (const auto message = stream_->take()) handle_reply(message->whole(), now);
    if (stream_ == nullptr) return;
    if (const auto status = stream_->ended()) handle_failure(*status, now);
    else if (awaits_reply_ && watchdog_.is_isolated(address_))
        end_call({kafka::ErrorCode::network_exception, address_ + " is out of service"}, now);
}

void ShareReader::handle_reply(base::Bytes message, base::InstantMs now) {
    links_->record_result(address_, base::ok());
    const auto delivery = std::make_shared<ShareDelivery>();
    delivery->message = std::move(message);
    delivery->call = stream_;
    auto reply = read_share_reply(delivery->message, delivery->headers);
    if (reply.ok() && reply->results.size() < sent_.size()) reply = unreadable();
    const auto cause = reply.ok() ? reply->error : error_of(reply.status());
    if (reply.ok()) {
        for (size_t i = 0; i < sent_.size(); ++i) add_results(sent_[i], reply->results[i]);
        sent_.clear();
    }
    if (cause.code != kafka::ErrorCode::none) {
        error_ = error(subject(), cause);
        return end_call(cause, now);
    }
    awaits_reply_ = false;
    failures_ = 0;
    if (!reply->records.empty()) lock_timeout_ = std::chrono::milliseconds(reply->lock_timeout_ms);
    for (auto& record : reply->records) {
        record.delivery = delivery;
        records_.push_back(std::move(record));
    }
}

/// The status is OK if the broker has ended the call after close().
void ShareReader::handle_failure(const base::Status& status, base::InstantMs now) {
    links_->record_result(address_, status);
    const auto cause = error_of(status.ok() ? base::unavailable("the call has ended") : status);
    const bool unreachable =
        !links_->has_reached_any() && now - connecting_since_ > first_response_timeout_ms;
    if (!kafka::retriable(cause.code) || unreachable) {
        error_ = error(subject(), cause);
        connecting_since_ = now;
    }
    end_call(cause, now);
}

/// The broker releases all records of the call.
void ShareReader::end_call(const kafka::Error& cause, base::InstantMs now) {
    streams_.close(stream_);
    awaits_reply_ = false;
    records_.clear();
    fail_acknowledgements(cause);
    open_at_ = now + reopen_backoff.delay_ms(failures_++);
}

void ShareReader::fail_acknowledgements(const kafka::Error& cause) {
    for (const auto& row : std::exchange(sent_, {})) add_results(row, cause);
    while (!pending_.empty())
        for (const auto& row : take_pending()) add_results(row, cause);
}

void ShareReader::add_results(const Acknowledgement& row, const kafka::Error& cause) {
    const bool failed = cause.code != kafka::ErrorCode::none;
    if (!failed && !sent_by_commit_) return;
    for (auto offset = row.first; offset <= row.last; ++offset) {
        if (!committing_ && results_.size() >= kMaxUnreportedFailures) return;
        results_.push_back({row.topic, row.partition, offset, row.type});
        if (failed)
            results_.back().error =
                error("acknowledgement of " + partition_label(row.topic, row.partition) +
                          " at offset " + std::to_string(offset),
                      cause, "go on with poll(): the record may be delivered again, to any member");
    }
}

}  // namespace client
