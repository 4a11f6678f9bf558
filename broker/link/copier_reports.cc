// Reports progress, failures and the ends of stopping copies to the controller.
#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>
#include <vector>

#include "broker/link/copier.h"
#include "common/metadata/features.h"
#include "spdlog/spdlog.h"

namespace broker::linking {

namespace {

using CopyEvent = kafka::ReportCopiesRequest::Event;

constexpr int64_t kMinCompleteReportIntervalMs = 500;
constexpr int64_t kMaxCompleteReportIntervalMs = 3000;
/// While a cut-over waits for this shard.
constexpr int64_t kCutOverReportIntervalMs = 50;
constexpr std::chrono::milliseconds kReportTimeout{2000};
constexpr std::chrono::milliseconds kEndCopyTimeout{5000};
constexpr size_t kMaxReportRows = 4000;
/// Shorter errors, such as those of a leader change at the source, are not logged.
constexpr int kReportsUntilErrorIsLogged = 4;

template <class Row>
std::vector<Row> take_rows(std::vector<Row>& rows) {
    const auto first = rows.end() - static_cast<ptrdiff_t>(std::min(rows.size(), kMaxReportRows));
    std::vector<Row> taken(std::make_move_iterator(first), std::make_move_iterator(rows.end()));
    rows.erase(first, rows.end());
    return taken;
}

void add_to_figures(const LedCopy& led, const kafka::CopyProgress& progress, base::InstantMs now,
                    LinkFigures& figures) {
    // A source that this leader has never heard from must not look like one without lag.
    const int64_t lag_ms = progress.lag_ms >= 0 ? progress.lag_ms : now - led.led_since;
    figures.max_lag_ms = std::max(figures.max_lag_ms, lag_ms);
    figures.lag_records += std::max<int64_t>(progress.source_end_offset - progress.end_offset, 0);
    if (led.failed) ++figures.failed_partitions;
    // The first copy's lag is the age of the records, but only its duration puts tombstones at
    // risk.
    const auto& delete_retention_ms = led.copy.rules().delete_retention_ms;
    if (delete_retention_ms && progress.end_offset > 0 &&
        std::min(lag_ms, now - led.led_since) > *delete_retention_ms / 2)
        ++figures.tombstone_risk_partitions;
}

}  // namespace

struct Copier::Report {
    base::InstantMs now = 0;
    /// Has the progress of all partitions, not only of those that are draining and have moved.
    bool complete = false;
    int64_t elapsed_ms = 0;  // since the last complete one
    bool in_cut_over = false;
    std::vector<CopyEvent> events = {};
    std::vector<kafka::ReportCopiesRequest::Progress> progress = {};
    /// These describe the current link.
    size_t errors = 0;
    std::string first_error = {};
};

void Copier::report_within(int64_t delay_ms) {
    const base::InstantMs at = local_.shard.now() + delay_ms;
    if (stopped_ || (report_timer_ && report_at_ <= at)) return;
    report_at_ = at;
    report_timer_ = local_.shard.after(std::chrono::milliseconds(delay_ms), [this] {
        const auto spent = std::move(report_timer_);
        report();
    });
}

void Copier::report() {
    if (requests_in_flight_ > 0) return report_within(kCutOverReportIntervalMs / 5);
    // The cost of reports stays flat with many partitions.
    const int64_t interval_ms =
        std::clamp(static_cast<int64_t>(reported_partitions_) / 2, kMinCompleteReportIntervalMs,
                   kMaxCompleteReportIntervalMs);
    Report report{.now = local_.shard.now()};
    report.elapsed_ms = report.now - complete_report_at_;
    report.complete = report.elapsed_ms >= interval_ms;
    for (auto& [id, link] : links_) report_link(link, report);
    if (report.complete) {
        complete_report_at_ = report.now;
        reported_partitions_ = report.progress.size();
    }
    const auto has_copies = [](const auto& entry) { return !entry.second.topics.empty(); };
    if (report.in_cut_over) report_within(kCutOverReportIntervalMs);
    else if (!report.complete || std::ranges::any_of(links_, has_copies))
        report_within(complete_report_at_ + interval_ms - report.now);
    send(std::move(report));
}

void Copier::report_link(Link& link, Report& report) {
    report.errors = 0;
    if (report.complete)
        link.figures = {.copied_bytes = link.figures.copied_bytes,
                        .missed_records = link.figures.missed_records};
    for (const auto& [id, topic] : link.topics)
        for (const auto& led : topic.copies) {
            const bool draining = led->state == base::CopyState::draining;
            const bool stopping = led->state == base::CopyState::stopping && !led->stopped;
            report.in_cut_over = report.in_cut_over || draining || stopping;
            auto* const partition = find_leader(services_.partitions, *led);
            if (partition == nullptr) continue;
            if (report.complete || led->reported_end < 0 ||
                (draining && led->reported_end != partition->high_watermark()))
                add_progress(link, *led, *partition, report);
            add_event(led, *partition, report);
        }
    if (report.complete) log_errors(link, report);
}

void Copier::add_progress(Link& link, LedCopy& led, replication::Partition& partition,
                          Report& report) const {
    kafka::CopyProgress progress = led.copy.progress(LeaderLog(partition), report.now);
    if (!led.is_fetching()) progress.error.clear();
    else if (!link.source_error.empty()) progress.error = link.source_error;
    if (report.complete) {
        const uint64_t bytes = std::exchange(led.unreported_bytes, 0);
        link.figures.copied_bytes += bytes;
        led.bytes_per_second = static_cast<int64_t>(bytes) * 1000 / report.elapsed_ms;
        add_to_figures(led, progress, report.now, link.figures);
        if (!progress.error.empty() && report.errors++ == 0)
            report.first_error = fmt::format("{}-{}: {}", led.topic, led.id.index, progress.error);
    }
    if (const int64_t missed = progress.missed_records - led.reported_missed; missed > 0) {
        spdlog::warn(
            "[{}-{}] link {} skipped {} offsets: the source deleted them before they were "
            "copied",
            led.topic, led.id.index, link.metadata->name, missed);
        link.figures.missed_records += missed;
        led.reported_missed = progress.missed_records;
    }
    progress.bytes = static_cast<int64_t>(partition.log().size_bytes());
    progress.bytes_per_second = led.bytes_per_second;
    led.reported_end = progress.end_offset;
    report.progress.push_back({led.id.topic, led.id.index, led.leader_epoch, std::move(progress)});
}

void Copier::add_event(const std::shared_ptr<LedCopy>& led, replication::Partition& partition,
                       Report& report) {
    CopyEvent event;
    if (led->state == base::CopyState::stopping && !led->stopped) {
        if (!led->end && !led->ending) end_copy(led, partition);
        const auto& end = led->end;
        if (!end) return;
        event = *end;
    } else if (const auto& failure = led->copy.failure(); failure && led->is_fetching()) {
        event = {.kind = kafka::ReportCopiesRequest::Kind::failed,
                 .offset = failure->offset,
                 .failure = failure->reason,
                 .message = failure->message};
    } else if (led->is_fetching() && led->copy.has_unrecorded_start(LeaderLog(partition)) &&
               metadata::safeguards_served(*image_)) {
        event.kind = kafka::ReportCopiesRequest::Kind::began_empty;
    } else {
        return;
    }
    event.topic_id = led->id.topic;
    event.partition_index = led->id.index;
    event.leader_epoch = led->leader_epoch;
    event.state_epoch = led->state_epoch;
    report.events.push_back(std::move(event));
}

/// After an error, the next report calls it again.
void Copier::end_copy(const std::shared_ptr<LedCopy>& led, replication::Partition& partition) {
    led->ending = true;
    const base::Offset source_end =
        led->copy.progress(LeaderLog(partition), local_.shard.now()).source_end_offset;
    partition.end_copy(kEndCopyTimeout, [led, source_end](const auto& end) {
        led->ending = false;
        if (!end.ok()) return;
        CopyEvent event{.kind = kafka::ReportCopiesRequest::Kind::stopped,
                        .offset = end->offset,
                        .source_end = source_end};
        for (const auto& aborted : end->aborted)
            if (event.aborted.size() < metadata::CopiedPartition::max_aborted)
                event.aborted.push_back({aborted.producer.value, aborted.first});
        led->end = std::move(event);
    });
}

void Copier::log_errors(Link& link, const Report& report) {
    const bool was_logged = link.reports_with_errors >= kReportsUntilErrorIsLogged;
    if (report.errors == 0) {
        if (was_logged) spdlog::info("[link {}] fetching no longer fails", link.metadata->name);
        link.reports_with_errors = 0;
    } else if (!was_logged && ++link.reports_with_errors == kReportsUntilErrorIsLogged) {
        spdlog::warn("[link {}] fetching fails for {} partitions, and is retried: {}",
                     link.metadata->name, report.errors,
                     report.first_error.substr(0, report.first_error.find('\n')));
    }
}

/// A lost request is not sent again: the next report repeats it.
void Copier::send(Report report) {
    const auto* const self = image_->broker(services_.settings.id);
    while (self != nullptr && (!report.events.empty() || !report.progress.empty())) {
        ++requests_in_flight_;
        peers_.report_copies(
            {self->id.value, self->epoch, take_rows(report.events), take_rows(report.progress)},
            kReportTimeout, local_.shard, [this] { --requests_in_flight_; });
    }
}

}  // namespace broker::linking
