#include <algorithm>
#include <chrono>
#include <map>
#include <utility>
#include <vector>

#include "cli/cluster/fetch.h"
#include "cli/records/scan.h"
#include "cli/records/source.h"
#include "cli/terminal/prompt.h"

namespace cli {
namespace {

PartitionScan::Stop stop_of(const ReadRange& range) {
    if (range.until) return PartitionScan::Stop::at_offset;
    return range.exit_at_end ? PartitionScan::Stop::at_log_end : PartitionScan::Stop::never;
}

/// Once it is connected, librdkafka looks up the leaders of new topics only once a second. That
/// also covers a failure here.
void refresh_leaders(rd_kafka_t* consumer) {
    constexpr int timeout_ms = 1000;
    const rd_kafka_metadata_t* metadata = nullptr;
    if (rd_kafka_metadata(consumer, 0, nullptr, &metadata, timeout_ms) ==
        RD_KAFKA_RESP_ERR_NO_ERROR)
        rd_kafka_metadata_destroy(metadata);
}

class AssignedSource final : public RecordSource {
  public:
    AssignedSource(rd_kafka_t* consumer, RecordPrinter& printer, const Common& common,
                   const ReadRange& range)
        : consumer_(consumer),
          printer_(printer),
          common_(common),
          pending_{.partitions = range.partitions,
                   .positions = {range.from, range.until.value_or(Position{})},
                   .read_committed = range.read_committed},
          scan_(stop_of(range)),
          has_end_(range.until || range.exit_at_end),
          deadline_(common.deadline()),
          queue_(rd_kafka_queue_new(consumer)) {}
    ~AssignedSource() override {
        for (const auto& [topic, index] : started_) rd_kafka_consume_stop(handle_of(topic), index);
    }

    base::Status maintain() override;
    RdMessage poll(int timeout_ms) override {
        return RdMessage(rd_kafka_consume_queue(queue_.get(), timeout_ms));
    }
    bool on_record(const TopicPartition& partition, base::Offset offset) override;
    void on_log_end(const TopicPartition& partition, base::Offset /*end*/) override {
        scan_.on_log_end(partition);
        pause_if_finished(partition);
    }
    bool is_finished() const override { return scan_.is_finished() && pending_.partitions.empty(); }
    std::optional<int> percent() const override { return scan_.percent(); }

  private:
    base::Result<OffsetListing> list_pending() const;
    base::Status assign(const OffsetListing& listing);
    void warn_of_limits(const OffsetListing& listing);
    void warn_of_stall();
    base::Status try_fetch(const TopicPartition& partition, base::Offset offset) const;
    rd_kafka_topic_t* handle_of(const std::string& topic);
    void pause_if_finished(const TopicPartition& partition);

    rd_kafka_t* consumer_;
    RecordPrinter& printer_;
    Common common_;
    OffsetQuery pending_;  // the partitions that are not assigned yet
    PartitionScan scan_;
    bool has_end_;
    Deadline deadline_;  // for the pending partitions
    Deadline next_attempt_{};
    bool warned_ = false;
    bool has_read_ = false;               // since the last maintain()
    std::optional<Deadline> last_event_;  // empty: the stall has been reported
    std::unique_ptr<rd_kafka_queue_t, Destroy<rd_kafka_queue_destroy>> queue_;
    std::map<std::string, RdTopic> topics_;
    std::vector<TopicPartition> started_;
};

base::Status AssignedSource::maintain() {
    using std::chrono::steady_clock;
    if (std::exchange(has_read_, false)) last_event_ = steady_clock::now();
    rd_kafka_poll(consumer_, 0);  // drops connection errors, after which librdkafka reconnects
    warn_of_stall();
    if (pending_.partitions.empty() || steady_clock::now() < next_attempt_) return base::ok();
    const auto attempt_start = steady_clock::now();
    const auto listing = list_pending();
    if (listing.ok()) RETURN_IF_ERROR(assign(*listing));
    else if (!absl::IsUnavailable(listing.status()) && !absl::IsDeadlineExceeded(listing.status()))
        return listing.status();
    if (pending_.partitions.empty()) return base::ok();

    const std::string reason =
        listing.ok() ? errors_text(listing->errors) : base::message(listing.status());
    const auto now = steady_clock::now();
    if (scan_.is_finished() && now >= deadline_)
        return absl::DeadlineExceededError("the output is incomplete: can't read " + reason);
    if (!warned_) printer_.warn("waiting for " + reason);
    warned_ = true;
    // The leader may only be slow, as in a lookup by time on a busy disk.
    constexpr std::chrono::milliseconds max_leader_timeout{16'000};
    if (now - attempt_start >= pending_.leader_timeout)
        pending_.leader_timeout = std::min(pending_.leader_timeout * 2, max_leader_timeout);
    next_attempt_ = now + std::chrono::milliseconds(500);
    return base::ok();
}

base::Result<OffsetListing> AssignedSource::list_pending() const {
    ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common_));
    return list_offsets_once(client, pending_);
}

rd_kafka_topic_t* AssignedSource::handle_of(const std::string& topic) {
    RdTopic& handle = topics_[topic];
    if (!handle) handle.reset(rd_kafka_topic_new(consumer_, topic.c_str(), nullptr));
    return handle.get();
}

base::Status AssignedSource::assign(const OffsetListing& listing) {
    warn_of_limits(listing);
    const size_t started_before = started_.size();
    for (const auto& [partition, found] : listing.resolved) {
        pending_.partitions.erase(partition);
        const OffsetRange range{found.offsets[0], found.offsets[1]};
        if (!scan_.add(partition, range)) continue;
        if (rd_kafka_consume_start_queue(handle_of(partition.first), partition.second, range.start,
                                         queue_.get()) != 0)
            return rd_failure(rd_kafka_last_error(), "can't read " + partition_text(partition));
        started_.push_back(partition);
    }
    if (started_.size() == started_before) return base::ok();
    last_event_ = std::chrono::steady_clock::now();
    refresh_leaders(consumer_);
    return base::ok();
}

/// Warns if the range may differ from what the user expects.
void AssignedSource::warn_of_limits(const OffsetListing& listing) {
    const Position from = pending_.positions[0], until = pending_.positions[1];
    PartitionErrors held_back, too_short;
    bool stops_at_time = false;
    for (const auto& [partition, found] : listing.resolved) {
        const base::Offset stop = found.offsets[1];
        if (has_end_ && stop == found.range.end && stop < found.high_watermark)
            held_back[partition] = "an open transaction hides the newest messages";
        if (from.kind == Position::Kind::offset && from.value > found.high_watermark)
            too_short[partition] = "offset " + std::to_string(from.value) + " is beyond the end";
        stops_at_time |= until.kind == Position::Kind::time && stop < found.range.end;
    }
    if (!held_back.empty())
        printer_.warn(errors_text(held_back) + "; --isolation read_uncommitted shows them");
    if (!too_short.empty())
        printer_.warn(errors_text(too_short) +
                      (from.resembles_unix_time() ? "; a Unix time begins with @" : ""));
    if (stops_at_time)
        print_note(
            "each partition is read up to its first message from --until on; if timestamps may be "
            "out of order, add --by-timestamp");
}

/// librdkafka waits silently for a leader that was lost after the assignment, and for records that
/// the leader can't read.
void AssignedSource::warn_of_stall() {
    constexpr std::chrono::seconds max_silence{10};
    if (!last_event_ || std::chrono::steady_clock::now() < *last_event_ + max_silence) return;
    last_event_.reset();
    const TopicOffsets awaited = scan_.awaited();
    if (awaited.empty()) return;
    PartitionErrors stalled;
    for (const auto& [partition, offset] : awaited) stalled[partition] = "no response";
    printer_.warn("waiting for " + errors_text(stalled));
    const auto& [partition, offset] = *awaited.begin();
    if (const auto cause = try_fetch(partition, offset); !cause.ok())
        printer_.warn(base::message(cause));
}

base::Status AssignedSource::try_fetch(const TopicPartition& partition, base::Offset offset) const {
    constexpr std::chrono::seconds timeout{5};
    ASSIGN_OR_RETURN(KafkaClient client,
                     KafkaClient::connect(common_, std::chrono::steady_clock::now() + timeout));
    ASSIGN_OR_RETURN(const base::Bytes batches, fetch_batches(client, partition, offset, 1));
    if (!batches.empty()) return base::ok();
    return base::unavailable("the leader of " + partition_text(partition) +
                             " returns no records at offset " + std::to_string(offset) +
                             "; if they are tiered, check the bucket with: moldau cluster status");
}

bool AssignedSource::on_record(const TopicPartition& partition, base::Offset offset) {
    has_read_ = true;
    const bool in_range = scan_.on_record(partition, offset);
    pause_if_finished(partition);
    return in_range;
}

/// Without the pause, the rest of a large partition would be fetched while others are read.
void AssignedSource::pause_if_finished(const TopicPartition& partition) {
    if (!scan_.is_finished(partition)) return;
    const RdPartitions list(rd_kafka_topic_partition_list_new(1));
    rd_add(list, partition, RD_KAFKA_OFFSET_INVALID);
    rd_kafka_pause_partitions(consumer_, list.get());
}

}  // namespace

std::unique_ptr<RecordSource> assigned_source(rd_kafka_t* consumer, RecordPrinter& printer,
                                              const Common& common, const ReadRange& range) {
    return std::make_unique<AssignedSource>(consumer, printer, common, range);
}

}  // namespace cli
