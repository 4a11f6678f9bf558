#include "cli/lab/run/recorder.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <utility>

#include "common/base/text_file.h"

namespace lab {
namespace {

constexpr std::chrono::milliseconds poll_interval{100};
constexpr double slice_seconds = 0.25;

double seconds_of(int64_t ns) { return static_cast<double>(ns) / 1e9; }

}  // namespace

Recorder::Recorder(load::Load& load, const Watch& watch, LiveView& screen, int32_t min_isr,
                   double total)
    : load_(load),
      watch_(watch),
      screen_(screen),
      min_isr_(min_isr),
      began_ns_(monotonic_ns()),
      longest_stall_(load.seen().partitions.size()) {
    view_.total = total;
    view_.doing = "load";
    thread_ = std::thread([this] { sample_loop(); });
}

Recorder::~Recorder() { finish(); }

const std::vector<Recorder::Slice>& Recorder::finish() {
    end_ = true;
    if (thread_.joinable()) thread_.join();
    return slices_;
}

double Recorder::now() const { return at(monotonic_ns()); }

double Recorder::at(int64_t ns) const { return seconds_of(ns - began_ns_); }

base::Status Recorder::history_status() {
    const std::lock_guard lock(mutex_);
    return history_status_;
}

/// Called often, so that a full disk is noticed before further faults are wasted.
void Recorder::write_history() {
    const base::Status written = load_.seen().history.flush();
    if (written.ok() || !history_status().ok()) return;
    {
        const std::lock_guard lock(mutex_);
        history_status_ = base::exhausted(base::message(written));
    }
    screen_.note(base::message(written) +
                 "\n  What clients see is lost from now on, and with it the verdict and the report."
                 "\n  The lab takes its faults back, and ends.");
    // Every wait of the lab, including one for the operator, is interrupted by a signal.
    ::kill(::getpid(), SIGTERM);
}

void Recorder::set_activity(const std::string& what) {
    const std::lock_guard lock(mutex_);
    view_.doing = what;
}

void Recorder::expect_fault() {
    if (std::exchange(has_baseline_, true)) return;
    const double usual_ms = std::max(load_.take_pauses().quantile_ms(0.5), 0.0);  // -1: none
    min_stall_seconds_ = std::max(min_notable_seconds(usual_ms / 1000), always_usual_seconds);
}

void Recorder::sample_loop() {
    while (!end_) {
        const double due = now() + std::chrono::duration<double>(poll_interval).count();
        std::this_thread::sleep_for(poll_interval);
        monitor_.on_wake_up(due, now());
        if (now() >= (slices_.empty() ? 0 : slices_.back().until) + slice_seconds) {
            take_slice();
            write_history();
        }
        show();
    }
    take_slice();
}

void Recorder::take_slice() {
    Slice next{.from = slices_.empty() ? 0 : slices_.back().until, .until = now()};
    if (const auto times = parse_cpu_times(base::read_user_file("/proc/stat").value_or("")))
        monitor_.on_cpu_times(next.until, *times);
    next.latencies = load_.take_latencies();
    uint64_t failed = 0;
    for (const load::Tally& one : load_.seen().tallies) failed += one.refused() + one.in_doubt();
    next.failed = failed - failed_before_;
    failed_before_ = failed;
    slices_.push_back(std::move(next));
}

View::Partition Recorder::partition_view(size_t partition, const PartitionState& state,
                                         int64_t now_ns) {
    const load::Tally& tally = load_.seen().tallies[partition];
    const double waiting = seconds_of(tally.stall_ns(now_ns));
    double& longest = longest_stall_[partition];
    longest = std::max(longest, waiting);
    View::Partition out;
    out.name = load_.seen().options.shown_topic() + "-" + std::to_string(partition);
    out.leader = state.leader;
    out.in_sync = static_cast<int32_t>(state.in_sync.size());
    out.replicas = static_cast<int32_t>(state.replicas.size());
    out.longest_stall_seconds = longest;
    using enum View::State;
    if (waiting >= min_stall_seconds_) {
        out.state = stalled;
        out.stall_seconds = waiting;
    } else if (tally.sent() > 0) {
        out.state = out.in_sync < min_isr_ ? under_min_isr : flowing;
    }
    return out;
}

void Recorder::show() {
    const int64_t now_ns = monotonic_ns();
    const std::vector<PartitionState> states = watch_.now();
    const std::lock_guard lock(mutex_);
    view_.at = now();
    view_.partitions.clear();
    view_.acknowledged = view_.in_doubt = 0;
    for (size_t i = 0; i < states.size(); ++i) {
        view_.partitions.push_back(partition_view(i, states[i], now_ns));
        view_.acknowledged += load_.seen().tallies[i].acknowledged();
        view_.in_doubt += load_.seen().tallies[i].in_doubt();
    }
    load::Histogram recent;
    constexpr size_t slices_per_second = 4;
    double seconds = 0;
    for (size_t i = slices_.size() - std::min(slices_.size(), slices_per_second);
         i < slices_.size(); ++i) {
        recent.add(slices_[i].latencies);
        seconds += slices_[i].until - slices_[i].from;
    }
    view_.rate = seconds > 0 ? static_cast<double>(recent.count()) / seconds : 0;
    view_.p99_ms = recent.quantile_ms(0.99);
    screen_.show(view_);
}

}  // namespace lab
