#include "client/consumer/reader.h"

#include <algorithm>
#include <utility>

#include "client/cluster/errors.h"
#include "client/consumer/record_cursor.h"
#include "client/wire/methods.h"

namespace client {

namespace {

constexpr size_t kMinFetchBytes = 64 << 10;
// Leaves space for the other fields within gRPC's message limit of 128 MiB.
constexpr size_t kMaxFetchBytes = 64 << 20;

/// Two errors may be transient but often are not, so they get only a few attempts.
bool is_retriable_for_fetch(kafka::ErrorCode code, int failures) {
    constexpr int max_attempts = 8;
    const bool often_permanent = code == kafka::ErrorCode::unknown_topic_or_partition ||
                                 code == kafka::ErrorCode::corrupt_message;
    return kafka::retriable(code) && (!often_permanent || failures < max_attempts);
}

/// Checks `start`, and clamps fetch_bytes to a size with which poll() makes progress.
moldau::ConsumerOptions validated(moldau::ConsumerOptions options) {
    if (options.start != moldau::oldest && options.start != moldau::newest)
        throw error("ConsumerOptions::start",
                    {kafka::ErrorCode::invalid_config, "it is " + std::to_string(options.start)},
                    "set it to moldau::oldest or moldau::newest, and use seek() for an offset");
    options.fetch_bytes = std::clamp<size_t>(options.fetch_bytes, 1, kMaxFetchBytes);
    return options;
}

}  // namespace

Reader::Reader(std::shared_ptr<Links> links, moldau::ConsumerOptions options)
    : links_(std::move(links)),
      options_(validated(std::move(options))),
      watchdog_(links_, [notifier = notifier_] { notifier->notify(); }),
      streams_(notifier_),
      topics_(links_, notifier_),
      membership_(links_, streams_, watchdog_, options_.group) {}

Reader::~Reader() {
    for (auto& source : sources_) close(source);
}

moldau::Records Reader::poll(std::chrono::milliseconds timeout) {
    if (sources_.empty() && whole_topics_.empty() && !membership_.subscribed())
        throw error("poll()", {kafka::ErrorCode::invalid_request,
                               "nothing is read; call subscribe() or assign() first"});
    const auto deadline = monotonic_after(timeout);
    while (true) {
        const auto seen = notifier_->count();
        const auto now = monotonic_ms();
        wake_at_ = deadline;
        wake_by(watchdog_.probe(Liveness::routine_interval_ms, now));
        watchdog_.refresh();
        poll_group(now);
        poll_topics(now);
        apply_deferred();
        fetch_positions(now);
        for (size_t i = 0; i < sources_.size(); ++i) {
            next_source_ = (next_source_ + 1) % sources_.size();
            if (auto records = next_records(sources_[next_source_], now); !records.empty())
                return records;
        }
        if (now >= deadline) return {};
        notifier_->wait(seen, wake_at_);
    }
}

void Reader::wake_by(base::InstantMs at) { wake_at_ = std::min(wake_at_, at); }

/// The max size of one reply. Two replies per partition are prefetched.
size_t Reader::max_fetch_bytes() const {
    const size_t share = options_.buffer_bytes / 2 / sources_.size();
    return std::min(options_.fetch_bytes, std::max(share, kMinFetchBytes));
}

bool Reader::open(Source& source, base::InstantMs now) {
    if (now < source.open_at) {
        wake_by(source.open_at);
        return false;
    }
    const auto* topic = topics_.find(source.topic);
    if (topic == nullptr) {
        topics_.refresh(source.topic);
        return false;
    }
    // The topic was recreated: read the new one from the beginning.
    if (source.topic_id != topic->id.current() && !source.topic_id.is_zero()) {
        source.position = source.rewind_offset = moldau::oldest;
        source.dirty = source.returned = false;
    }
    source.topic_id = topic->id.current();
    source.unknown_at_commit = false;
    const auto index = static_cast<size_t>(source.partition);
    if (source.leader < 0 && index < topic->leaders.size()) source.leader = topic->leaders[index];
    const auto link = links_->link_for(source.leader);
    source.address = link.address;
    source.stream = streams_.open(link, method::fetch_stream,
                                  encode({.topic = source.topic_id,
                                          .partition = source.partition,
                                          .offset = source.position,
                                          .max_bytes = max_fetch_bytes(),
                                          .committed = !options_.read_uncommitted}));
    return true;
}

void Reader::close(Source& source) {
    streams_.close(source.stream);
    source.fetched.reset();
}

void Reader::pause(Source& source, base::InstantMs now) {
    close(source);
    source.open_at = now + reopen_backoff.delay_ms(source.failures++);
    wake_by(source.open_at);
}

/// The received records of that partition; empty if there are none yet.
moldau::Records Reader::next_records(Source& source, base::InstantMs now) {
    if (!source.has_position || (source.stream == nullptr && !open(source, now))) return {};
    while (source.fetched != nullptr || receive(source, now)) {
        auto records = take_records(source, now);
        if (!records.empty()) return records;
    }
    return {};
}

/// Takes the next reply off the stream. Returns false if there is none yet.
bool Reader::receive(Source& source, base::InstantMs now) {
    if (source.stream == nullptr) return false;
    auto message = source.stream->take();
    if (!message) {
        if (const auto status = source.stream->ended()) {
            links_->record_result(source.address, *status);
            handle_fetch_error(source, error_of(*status), now);
        } else if (watchdog_.is_isolated(source.address)) {
            // Its stream stays open and silent. Any other broker forwards to the new leader.
            source.leader = -1;
            pause(source, now);
        }
        return false;
    }
    links_->record_result(source.address, base::ok());
    auto reply = read_fetch_reply(Pieces(message->pieces));
    const auto cause = reply.ok() ? reply->error : error_of(reply.status());
    if (cause.code != kafka::ErrorCode::none) {
        handle_fetch_error(source, cause, now);
        return false;
    }
    source.leader = reply->leader;
    source.failures = 0;
    source.fetched =
        std::make_unique<Fetched>("partition " + partition_label(source.topic, source.partition),
                                  *std::move(message), *std::move(reply), source.position);
    return true;
}

/// Schedules a retry, and throws if the error is not retriable.
void Reader::handle_fetch_error(Source& source, const kafka::Error& cause, base::InstantMs now) {
    // The topic may have been deleted and recreated with another id.
    if (cause.code == kafka::ErrorCode::unknown_topic_id ||
        cause.code == kafka::ErrorCode::unknown_topic_or_partition)
        topics_.refresh(source.topic);
    source.leader = -1;
    pause(source, now);
    if (is_retriable_for_fetch(cause.code, source.failures)) return;
    // Fetches use the topic id, so a missing topic would be unknown_topic_id. This topic was
    // recreated with fewer partitions, and the group is about to rebalance.
    const bool no_partition = cause.code == kafka::ErrorCode::unknown_topic_or_partition;
    if (no_partition && membership_.subscribed()) return;
    throw error("partition " + partition_label(source.topic, source.partition) + " at offset " +
                    std::to_string(source.position),
                cause, no_partition ? kChooseAnotherPartition : std::string_view());
}

/// Returns the next records of the current reply.
moldau::Records Reader::take_records(Source& source, base::InstantMs now) {
    const auto from = source.position;
    Batches batches;
    try {
        batches = source.fetched->next(options_.fetch_bytes);
    } catch (const moldau::Error&) {
        pause(source, now);  // the next stream fetches it again
        throw;
    }
    const auto next = source.fetched->position();
    source.dirty = source.dirty || next != from;
    source.position = next;
    if (source.fetched->empty()) {
        source.fetched.reset();
        // Stop reading through a forwarding broker once the leader is reachable.
        if (links_->is_detour(source.leader, source.address)) {
            close(source);
            wake_by(now);
        }
    }
    moldau::Records records(
        std::make_unique<RecordCursor>(source.topic, source.partition, from, std::move(batches)));
    source.returned = source.returned || !records.empty();
    return records;
}

}  // namespace client
