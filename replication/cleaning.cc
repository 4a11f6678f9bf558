#include "replication/cleaning.h"

#include <algorithm>
#include <cmath>
#include <thread>
#include <utility>

#include "absl/random/random.h"
#include "common/io/host.h"
#include "common/io/process.h"
#include "common/io/trusted_clock.h"
#include "replication/partitions.h"
#include "spdlog/spdlog.h"
#include "storage/cleaner/swap.h"

namespace replication {

using base::TopicPartition;
using std::chrono::milliseconds;
using storage::cleaner::Pass;

namespace {

/// After each chunk of this size, the cleaner checks the log on its shard.
constexpr uint64_t cleaner_chunk_bytes = 1 << 20;
constexpr uint64_t slice_bytes = 64 << 10;
constexpr base::InstantMs cleaner_retry_ms = 60'000;
constexpr milliseconds min_cleaner_backoff{100};
/// A cleaner that is behind for longer stops yielding to produces, which would fill the disk.
constexpr base::InstantMs max_cleaner_yield_ms = 600'000;
/// A copy is written beside its sources. Produces leave more than this free, so small segments can
/// still be compacted on a full disk. But the store fails permanently if it runs out of space.
constexpr uint64_t min_free_bytes = 32 << 20;

/// Processes one chunk in slices of under a millisecond, and sleeps in between, so that it uses at
/// most a sixth of the machine's CPUs. A low thread priority is not enough: it has no effect
/// against processes, such as clients, that are in other scheduling groups.
base::Result<Pass::Step> run_chunk(Pass& pass) {
    static const double sleep_factor = std::max(0.0, 6.0 / io::usable_cores() - 1);
    const uint64_t goal = pass.bytes() + cleaner_chunk_bytes;
    while (true) {
        const double started_at = io::thread_cpu_seconds();
        auto step = pass.advance(slice_bytes);
        if (!step.ok() || *step != Pass::Step::more || pass.bytes() >= goal) return step;
        const std::chrono::duration<double> worked(io::thread_cpu_seconds() - started_at);
        std::this_thread::sleep_for(sleep_factor * worked);
    }
}

storage::cleaner::Seed random_seed() {
    absl::BitGen random;
    return {random(), random()};
}

}  // namespace

struct Cleaning::Job {
    Job(const TopicPartition& of, size_t in, const storage::Log& log, const CleaningOptions& with,
        base::Offset high_watermark, const storage::cleaner::Dirty& dirty)
        : id(of),
          log_dir(in),
          name(log.name()),
          from(dirty.from),
          bytes_before(static_cast<int64_t>(dirty.clean_bytes + dirty.dirty_bytes)),
          bytes_left(bytes_before),
          map(std::min(with.map_bytes, storage::cleaner::KeyMap::bytes_for(dirty.to - dirty.from)),
              random_seed()),
          pass(log.compaction().source(high_watermark), dirty, map) {}

    const TopicPartition id;
    const size_t log_dir;
    const std::string name;
    const base::Offset from;
    const int64_t bytes_before;
    int64_t bytes_left;
    base::InstantMs started_at = 0;
    base::InstantMs due = 0;  // when the rate limit allows the I/O done so far
    uint64_t paced = 0;       // bytes that `due` accounts for
    storage::cleaner::KeyMap map;
    Pass pass;
};

Cleaning::Cleaning(io::Shards& shards, Partitions& partitions)
    : shards_(shards),
      home_(shards.at(0)),
      partitions_(partitions),
      last_run_(io::monotonic_clock()) {}

Cleaning::~Cleaning() = default;

void Cleaning::ScanResult::add(const ScanResult& other) {
    if (other.best && (!best || other.best_ratio > best_ratio)) {
        best = other.best;
        log_dir = other.log_dir;
        best_ratio = other.best_ratio;
    }
    max_ratio = std::max(max_ratio, other.max_ratio);
    damaged += other.damaged;
}

void Cleaning::set_options(const CleaningOptions& options) {
    home_.post([this, options] {
        if (std::exchange(options_, options) == options) return;
        if (busy_) return end_throttle();  // its wait may be days, by a mistyped rate
        schedule_scan(std::max(options.backoff, min_cleaner_backoff));
    });
}

void Cleaning::stop() {
    stopped_ = true;
    timer_.reset();
    throttled_.reset();
}

CleaningStats Cleaning::stats() const {
    return {.uncleanable = uncleanable_.load(std::memory_order_relaxed),
            .dirty_percent = dirty_percent_.load(std::memory_order_relaxed),
            .since_last_run = io::monotonic_clock() - last_run_.load(std::memory_order_relaxed)};
}

bool Cleaning::is_paused() const { return io::monotonic_clock() < paused_until_; }

void Cleaning::schedule_scan(milliseconds pause) {
    busy_ = false;
    timer_ = nullptr;
    if (options_.on && !stopped_) timer_ = home_.after(pause, [this] { scan(); });
}

void Cleaning::scan() {
    busy_ = true;
    const auto now = home_.now();
    std::erase_if(delays_, [&](const auto& one) { return one.second.until <= now; });
    scan_ = {};
    pending_shards_ = shards_.count();
    for (size_t i = 0; i < shards_.count(); ++i)
        shards_.at(i).post([this, &shard = shards_.at(i), delays = delays_] {
            home_.post([this, found = scan_shard(shard, delays)] { on_scan_result(found); });
        });
}

Cleaning::ScanResult Cleaning::scan_shard(io::Shard& shard, const Delays& delays) {
    ScanResult out;
    const auto now = io::trusted_clock();
    for (const auto& [id, dir, bytes, lag, tier] : partitions_.usage(shard)) {
        Partition* partition = partitions_.fenced(dir) ? nullptr : find_healthy(id);
        if (partition == nullptr) continue;
        storage::Log& log = partition->log();
        const bool is_postponed = partitions_.log_dir(dir).postpones_compaction(shard.now());
        // No pass is running, which could need the entries that settling removes.
        const auto all = partition->replica().compacted();
        const auto purged = log.compaction().purged();
        if (all >= 0 && !is_postponed &&
            (!log.compaction().settle(all, now).ok() || log.compaction().purged() != purged))
            partition->log_compacted();
        const auto dirty = log.compaction().find_dirty(partition->high_watermark(), now);
        const auto wait = delays.find(id);
        const bool failed = wait != delays.end() && wait->second.failed;  // already counted
        if (dirty.dirty_bytes > 0 && log.repair().last_damaged() && !failed) ++out.damaged;
        out.max_ratio = std::max(out.max_ratio, dirty.ratio());
        if (dirty.due && !is_postponed && wait == delays.end())
            out.add({.best = id, .log_dir = dir, .best_ratio = dirty.ratio()});
    }
    return out;
}

void Cleaning::on_scan_result(const ScanResult& found) {
    scan_.add(found);
    if (--pending_shards_ > 0) return;
    const auto failed =
        std::ranges::count_if(delays_, [](const auto& one) { return one.second.failed; });
    uncleanable_ = scan_.damaged + static_cast<size_t>(failed);
    dirty_percent_ = std::lround(scan_.max_ratio * 100);
    last_run_ = home_.now();
    if (!scan_.best) behind_since_.reset();
    else if (!behind_since_) behind_since_ = home_.now();
    if (!scan_.best || stopped_ || !options_.on || is_paused())
        return schedule_scan(std::max(options_.backoff, min_cleaner_backoff));
    partitions_.home(*scan_.best)
        .post([this, id = *scan_.best, log_dir = scan_.log_dir, options = options_] {
            begin(id, log_dir, options);
        });
}

Partition* Cleaning::find_healthy(const TopicPartition& id) const {
    const auto found = partitions_.find(id);
    return found.ok() && (*found)->health().ok() ? *found : nullptr;
}

void Cleaning::begin(const TopicPartition& id, size_t log_dir, const CleaningOptions& options) {
    Partition* partition = find_healthy(id);
    const auto now = io::trusted_clock();
    const auto high_watermark = partition ? partition->high_watermark() : 0;
    const auto dirty = partition ? partition->log().compaction().find_dirty(high_watermark, now)
                                 : storage::cleaner::Dirty();
    if (!dirty.due || is_paused())
        return home_.post([this, id] { on_pass_ended(id, std::nullopt); });
    auto job = std::make_shared<Job>(id, log_dir, partition->log(), options, high_watermark, dirty);
    job->started_at = job->due = partitions_.home(id).now();
    partition->pause_retention();
    step(job);
}

void Cleaning::step(const std::shared_ptr<Job>& job) {
    shards_.background([this, job] {
        const auto free = partitions_.free_bytes(job->log_dir);
        const bool has_space = !free.ok() || *free >= min_free_bytes;
        auto step = has_space
                        ? run_chunk(job->pass)
                        : base::Result<Pass::Step>(base::exhausted("the disk is almost full"));
        partitions_.home(job->id).post([this, job, step = std::move(step)] { on_step(job, step); });
    });
}

void Cleaning::on_step(const std::shared_ptr<Job>& job, const base::Result<Pass::Step>& step) {
    Partition* partition = find_healthy(job->id);
    if (partition == nullptr) return abandon(job, base::precondition("the partition is not here"));
    if (!step.ok()) {
        if (absl::IsDataLoss(step.status())) partition->suspect(job->pass.current_segment());
        return abandon(job, step.status());
    }
    if (*step == Pass::Step::copied) return swap(job, *partition);
    if (*step == Pass::Step::done) return finish(job, *partition);
    if (!partition->log().compaction().is_current(job->pass))
        return abandon(job, base::precondition("the log was changed meanwhile"));
    home_.post([this, job] { throttle(job); });
}

void Cleaning::swap(const std::shared_ptr<Job>& job, Partition& partition) {
    if (job->pass.discard_copy_across(partition.log().start()))
        return home_.post([this, job] { throttle(job); });
    auto copy = job->pass.take_copy();
    const auto grown = static_cast<int64_t>(copy.segment->bytes() - copy.source_bytes);
    auto started = partition.log().compaction().begin_swap(std::move(copy));
    if (!started.ok()) {
        partition.log_compacted();
        return abandon(job, started.status());
    }
    shards_.block([this, job, grown, swap = *std::move(started)]() mutable {
        auto done = swap.run();
        partitions_.home(job->id).post(
            [this, job, grown, swap = std::move(swap), done = std::move(done)]() mutable {
                Partition* partition = find_healthy(job->id);
                if (partition == nullptr)
                    return abandon(job, base::precondition("the partition is not here"));
                done = partition->log().compaction().end_swap(std::move(swap), done);
                partition->log_compacted();
                if (!done.ok()) return abandon(job, done);
                job->bytes_left += grown;
                home_.post([this, job] { throttle(job); });
            });
    });
}

void Cleaning::finish(const std::shared_ptr<Job>& job, Partition& partition) {
    const auto done = partition.log().compaction().finish(job->pass);
    partition.log_compacted();
    if (!done.ok()) return abandon(job, done);
    spdlog::info("[{}] compacted up to offset {}: {} of {} bytes left, {} ms", job->name,
                 job->pass.end(), job->bytes_left, job->bytes_before,
                 partition.shard().now() - job->started_at);
    partition.resume_retention(io::trusted_clock());
    const bool made_progress = job->pass.end() > job->from;
    home_.post([this, id = job->id, made_progress] {
        on_pass_ended(id, made_progress ? std::nullopt
                                        : std::optional(Delay{home_.now() + cleaner_retry_ms}));
    });
}

/// It is not a failure if the log was truncated, deleted or given another policy meanwhile.
void Cleaning::abandon(const std::shared_ptr<Job>& job, const base::Status& reason) {
    const bool failed = !absl::IsFailedPrecondition(reason);
    if (failed)
        spdlog::error("[{}] compaction failed, next attempt in {} s: {}", job->name,
                      cleaner_retry_ms / 1000, base::message(reason));
    else spdlog::info("[{}] compaction abandoned: {}", job->name, base::message(reason));
    if (const auto found = partitions_.find(job->id); found.ok())
        (*found)->resume_retention(io::trusted_clock());
    home_.post([this, id = job->id, failed] {
        on_pass_ended(id, Delay{home_.now() + cleaner_retry_ms, failed});
    });
}

void Cleaning::throttle(const std::shared_ptr<Job>& job) {
    if (stopped_) return;
    const uint64_t bytes = job->pass.bytes();
    const uint64_t spent = bytes - std::exchange(job->paced, bytes);
    const double allowed_ms =
        static_cast<double>(spent) * 1000 / std::max(options_.bytes_per_s, 1.0);
    job->due += static_cast<base::InstantMs>(std::min(allowed_ms, 1e9));
    const auto now = home_.now();
    if (now - behind_since_.value_or(now) < max_cleaner_yield_ms)
        job->due = std::max(job->due, partitions_.background().spend(spent, now));
    if (job->due <= now) {
        job->due = now;
        return step(job);
    }
    throttled_ = job;
    timer_ = home_.after(milliseconds(job->due - now), [this] { end_throttle(); });
}

void Cleaning::end_throttle() {
    const auto job = std::exchange(throttled_, nullptr);
    if (!job) return;
    const auto spent = std::move(timer_);
    job->due = std::min(job->due, home_.now());
    step(job);
}

void Cleaning::on_pass_ended(const TopicPartition& id, std::optional<Delay> wait) {
    if (wait) delays_.insert_or_assign(id, *wait);
    // There may be more to do.
    schedule_scan(milliseconds(wait ? 1000 : 0));
}

}  // namespace replication
