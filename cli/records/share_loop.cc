#include "cli/records/share_loop.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <utility>

#include "cli/records/share_sessions.h"

namespace cli {
namespace {

/// Fetches from one leader at a time, and acknowledges each response before the next fetch. So no
/// record is held while it waits for another broker, and any error can simply end all sessions.
class ShareLoop {
  public:
    ShareLoop(KafkaClient& client, const ShareOptions& options, RecordPrinter& printer,
              const ConsumeLimits& limits)
        : client_(client),
          options_(options),
          printer_(printer),
          limits_(limits),
          member_(client, options.group, options.topics),
          sessions_(client, member_) {}

    base::Status run(Signals& signals);
    void close();

  private:
    using Clock = std::chrono::steady_clock;

    /// Surplus records would have to be released, which counts as a delivery.
    int32_t records_wanted() const {
        constexpr int64_t max_records = 500;
        const int64_t left = limits_.count ? *limits_.count - printer_.matched() : max_records;
        return static_cast<int32_t>(std::min(left, max_records));
    }
    /// An unresponsive broker is soon fenced; a later step then finds its successor.
    void begin_step() { client_.set_deadline(Clock::now() + std::chrono::seconds(10)); }
    base::Status poll_leaders();
    base::Status read(int32_t leader, const std::vector<kafka::TopicIdPartitions>& partitions,
                      int32_t wait_ms);
    base::Status print(const kafka::ShareFetchResponse& response, ShareAcknowledgements& to);
    void recover(const base::Status& error);

    KafkaClient& client_;
    const ShareOptions& options_;
    RecordPrinter& printer_;
    const ConsumeLimits& limits_;
    ShareMember member_;
    ShareSessions sessions_;
    bool received_ = false;  // the last round had a record
    int failures_ = 0;       // consecutive rounds that failed
};

bool is_transient_share_error(const base::Status& status) {
    return absl::IsAborted(status) || absl::IsUnavailable(status) ||
           absl::IsDeadlineExceeded(status);
}

base::Status ShareLoop::run(Signals& signals) {
    // No response says that a queue is empty, and a leader may need a moment to load its state.
    constexpr std::chrono::seconds idle_before_exit{1};
    constexpr std::chrono::milliseconds retry_pause{100};
    auto last_record = Clock::now();
    auto idle_since = last_record;
    for (bool ready = true; records_wanted() > 0;) {
        if (signals.wait(ready ? std::chrono::milliseconds{0} : retry_pause)) break;
        base::Status polled = poll_leaders();
        if (polled.ok()) failures_ = 0;
        else if (is_transient_share_error(polled)) recover(polled);
        else return polled;
        RETURN_IF_ERROR(printer_.flush());
        ready = polled.ok() && member_.is_ready();
        const auto now = Clock::now();
        if (received_) last_record = now;
        if (received_ || !ready) idle_since = now;
        if (options_.exit_when_idle && now - idle_since >= idle_before_exit) break;
        const std::chrono::duration<double> idle = now - last_record;
        if (limits_.idle_seconds && idle.count() > *limits_.idle_seconds)
            return absl::DeadlineExceededError("no message came within --timeout" +
                                               (polled.ok() ? "" : ": " + base::message(polled)));
    }
    return base::ok();
}

base::Status ShareLoop::poll_leaders() {
    constexpr int32_t round_wait_ms = 200;
    const bool busy = std::exchange(received_, false);
    begin_step();
    RETURN_IF_ERROR(member_.maintain());
    const auto& assignment = member_.assignment();
    const auto leaders = static_cast<int32_t>(assignment.size());
    base::Status first_error;
    // Member ids are random, so that runs with a small --count don't all begin at one leader.
    const size_t first = std::hash<std::string>()(member_.id());
    for (size_t i = 0; i < assignment.size() && records_wanted() > 0; ++i) {
        const auto& [leader, partitions] =
            *std::next(assignment.begin(), static_cast<ptrdiff_t>((first + i) % assignment.size()));
        begin_step();
        base::Status fetched = read(leader, partitions, busy ? 1 : round_wait_ms / leaders);
        if (fetched.ok()) continue;
        if (!is_transient_share_error(fetched)) return fetched;
        // The other leaders are still read. The response may yet arrive on the old connection.
        client_.disconnect();
        sessions_.clear();
        first_error.Update(fetched);
    }
    return first_error;
}

base::Status ShareLoop::read(int32_t leader,
                             const std::vector<kafka::TopicIdPartitions>& partitions,
                             int32_t wait_ms) {
    base::Bytes body;
    ASSIGN_OR_RETURN(const auto response,
                     sessions_.fetch(leader, partitions, records_wanted(), wait_ms, body));
    ShareAcknowledgements topics;
    base::Status printed = print(response, topics);
    const base::Status written = printer_.flush();
    if (topics.empty()) return written.ok() ? printed : written;
    if (!written.ok())
        for (auto& topic : topics)
            for (auto& partition : topic.partitions)
                release_instead(partition.acknowledgement_batches);
    begin_step();  // the output may have blocked
    const base::Status acknowledged = sessions_.acknowledge(leader, std::move(topics));
    RETURN_IF_ERROR(written);
    if (acknowledged.ok()) return printed;
    const std::string problem =
        "printed messages may be delivered again: " + base::message(acknowledged);
    if (records_wanted() == 0) return base::precondition(problem);  // the exit code must show it
    printer_.warn(problem);
    return absl::AbortedError(acknowledged.message());
}

/// Returns the first error of a partition, after it has printed the records of the others.
base::Status ShareLoop::print(const kafka::ShareFetchResponse& response,
                              ShareAcknowledgements& to) {
    base::Status prepared;
    const auto handle = [this, &prepared](const RecordView& record) {
        if (limits_.count && printer_.matched() >= *limits_.count) return Acknowledgement::release;
        if (prepared.ok()) prepared = printer_.prepare(record);
        if (!prepared.ok()) return Acknowledgement::release;
        received_ = true;
        printer_.add(record);
        return options_.outcome;
    };
    base::Status first_error;
    for (const auto& topic : response.responses) {
        const std::string name = member_.topic_name(topic.topic_id);
        for (const auto& partition : topic.partitions) {
            const std::string context =
                "can't read " + partition_text({name, partition.partition_index});
            first_error.Update(check_error(partition, context));
            if (partition.acquired_records.empty()) continue;
            auto batches = handle_acquired_records(name, partition, handle);
            if (!batches.ok())
                return base::data_loss(context + ": " + base::message(batches.status()));
            if (to.empty() || to.back().topic_id != topic.topic_id)
                to.push_back({topic.topic_id, {}});
            to.back().partitions.push_back({partition.partition_index, *std::move(batches)});
        }
    }
    return prepared.ok() ? first_error : prepared;
}

void ShareLoop::recover(const base::Status& error) {
    // A failover, or the creation of an internal topic, is over before the warning.
    constexpr int failures_before_warning = 30;
    if (++failures_ == failures_before_warning) printer_.warn("retrying: " + base::message(error));
    client_.disconnect();
    sessions_.clear();
    member_.forget_leaders();
}

void ShareLoop::close() {
    client_.set_deadline(Clock::now() + std::chrono::seconds(2));
    sessions_.close();
    member_.leave();
}

}  // namespace

base::Status consume_shared(const Common& common, const ShareOptions& options,
                            RecordPrinter& printer, Signals& signals, const ConsumeLimits& limits) {
    ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
    ShareLoop loop(client, options, printer, limits);
    const base::Status status = loop.run(signals);
    loop.close();
    return status.ok() || absl::IsCancelled(status) ? printer.decoding_status() : status;
}

}  // namespace cli
