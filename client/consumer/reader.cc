#include "client/consumer/reader.h"

#include <algorithm>
#include <utility>

#include "client/cluster/errors.h"
#include "client/consumer/pause.h"
#include "client/consumer/record_cursor.h"
#include "client/wire/methods.h"

namespace client {

namespace {

constexpr size_t kLeastFetchBytes = 64 << 10;
// A message has other things in it, and gRPC takes 128 MiB.
constexpr size_t kMostFetchBytes = 64 << 20;

/// Whether it is worth to try again. These may pass by themselves, but not for that many tries.
bool passes_by_itself(kafka::ErrorCode code, int failures) {
    constexpr int few_tries = 8;
    const bool seldom = code == kafka::ErrorCode::unknown_topic_or_partition ||
                        code == kafka::ErrorCode::corrupt_message;
    return kafka::retriable(code) && (!seldom || failures < few_tries);
}

/// With a size that poll() gets on with.
moldau::ConsumerOptions in_bounds(moldau::ConsumerOptions options) {
    if (options.start != moldau::oldest && options.start != moldau::newest)
        throw error("ConsumerOptions::start",
                    {kafka::ErrorCode::invalid_config, "it is " + std::to_string(options.start)},
                    "set it to moldau::oldest or moldau::newest, and use seek() for an offset");
    options.fetch_bytes = std::clamp<size_t>(options.fetch_bytes, 1, kMostFetchBytes);
    return options;
}

}  // namespace

Reader::Reader(std::shared_ptr<Links> links, moldau::ConsumerOptions options)
    : links_(std::move(links)),
      options_(in_bounds(std::move(options))),
      watchdog_(links_, [bell = bell_] { bell->ring(); }),
      streams_(bell_),
      topics_(links_, bell_),
      membership_(links_, streams_, watchdog_, options_.group) {}

Reader::~Reader() {
    for (auto& source : sources_) close(source);
}

moldau::Records Reader::poll(std::chrono::milliseconds within) {
    if (sources_.empty() && whole_.empty() && !membership_.subscribed())
        throw error("poll()", {kafka::ErrorCode::invalid_request,
                               "nothing is read; call subscribe() or assign() first"});
    const auto until = monotonic_after(within);
    while (true) {
        const auto rings = bell_->rings();
        const auto now = monotonic_ms();
        wake_at_ = until;
        wake_by(watchdog_.probe(Liveness::routine_interval_ms, now));
        watchdog_.refresh();
        follow_group(now);
        follow_topics(now);
        apply_deferred();
        locate(now);
        for (size_t i = 0; i < sources_.size(); ++i) {
            turn_ = (turn_ + 1) % sources_.size();
            if (auto records = next_of(sources_[turn_], now); !records.empty()) return records;
        }
        if (now >= until) return {};
        bell_->wait(rings, wake_at_);
    }
}

void Reader::wake_by(base::InstantMs at) { wake_at_ = std::min(wake_at_, at); }

/// Of a reply. Two for each partition wait for poll().
size_t Reader::most_bytes() const {
    const size_t share = options_.buffer_bytes / 2 / sources_.size();
    return std::min(options_.fetch_bytes, std::max(share, kLeastFetchBytes));
}

bool Reader::open(Source& source, base::InstantMs now) {
    if (now < source.open_at) {
        wake_by(source.open_at);
        return false;
    }
    const auto* topic = topics_.find(source.topic);
    if (topic == nullptr) {
        topics_.look(source.topic);
        return false;
    }
    // All that another topic of the same name has is new.
    if (source.topic_id != topic->id.now() && !source.topic_id.is_zero()) {
        source.position = source.begun_at = moldau::oldest;
        source.moved = source.returned = false;
    }
    source.topic_id = topic->id.now();
    source.missed = false;
    const auto index = static_cast<size_t>(source.partition);
    if (source.leader < 0 && index < topic->leaders.size()) source.leader = topic->leaders[index];
    const auto link = links_->to(source.leader);
    source.address = link.address;
    source.stream = streams_.open(link, method::fetch_stream,
                                  encode({.topic = source.topic_id,
                                          .partition = source.partition,
                                          .offset = source.position,
                                          .most_bytes = most_bytes(),
                                          .committed = !options_.read_uncommitted}));
    return true;
}

void Reader::close(Source& source) {
    streams_.close(source.stream);
    source.fetched.reset();
}

void Reader::pause(Source& source, base::InstantMs now) {
    close(source);
    source.open_at = now + length_of_pause(source.failures++);
    wake_by(source.open_at);
}

/// Records that have come of that partition; none: there are none yet.
moldau::Records Reader::next_of(Source& source, base::InstantMs now) {
    if (!source.located || (source.stream == nullptr && !open(source, now))) return {};
    while (source.fetched != nullptr || receive(source, now)) {
        auto records = take(source, now);
        if (!records.empty()) return records;
    }
    return {};
}

/// The next reply; false: there is none yet.
bool Reader::receive(Source& source, base::InstantMs now) {
    if (source.stream == nullptr) return false;
    auto message = source.stream->take();
    if (!message) {
        if (const auto how = source.stream->ended()) {
            links_->ended(source.address, *how);
            refused(source, error_of(*how), now);
        } else if (watchdog_.is_isolated(source.address)) {
            // Its stream stays open and silent. Any other broker forwards to the new leader.
            source.leader = -1;
            pause(source, now);
        }
        return false;
    }
    links_->ended(source.address, base::ok());
    auto reply = read_fetch_reply(Pieces(message->pieces));
    const auto why = reply.ok() ? reply->error : error_of(reply.status());
    if (why.code != kafka::ErrorCode::none) {
        refused(source, why, now);
        return false;
    }
    source.leader = reply->leader;
    source.failures = 0;
    source.fetched = std::make_unique<Fetched>(
        "partition " + source.topic + "-" + std::to_string(source.partition), *std::move(message),
        *std::move(reply), source.position);
    return true;
}

/// Throws if it is not to be had by waiting.
void Reader::refused(Source& source, const kafka::Error& why, base::InstantMs now) {
    // It may have been deleted, and made again with another id.
    if (why.code == kafka::ErrorCode::unknown_topic_id ||
        why.code == kafka::ErrorCode::unknown_topic_or_partition)
        topics_.look(source.topic);
    source.leader = -1;
    pause(source, now);
    if (passes_by_itself(why.code, source.failures)) return;
    // It was asked for by the topic's id: a topic that is missing has another code. This one was
    // made again with fewer partitions, which the group is about to divide.
    const bool no_partition = why.code == kafka::ErrorCode::unknown_topic_or_partition;
    if (no_partition && membership_.subscribed()) return;
    throw error("partition " + source.topic + "-" + std::to_string(source.partition) +
                    " at offset " + std::to_string(source.position),
                why, no_partition ? kOtherPartition : std::string_view());
}

/// Records of the reply that is in work.
moldau::Records Reader::take(Source& source, base::InstantMs now) {
    const auto from = source.position;
    Batches batches;
    try {
        batches = source.fetched->next(options_.fetch_bytes);
    } catch (const moldau::Error&) {
        pause(source, now);  // and then it is fetched once more
        throw;
    }
    const auto next = source.fetched->position();
    source.moved = source.moved || next != from;
    source.position = next;
    if (source.fetched->empty()) {
        source.fetched.reset();
        // Another broker passes on what it gets from the leader, until that can be reached.
        if (links_->detour(source.leader, source.address)) {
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
