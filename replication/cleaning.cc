#include "replication/cleaning.h"

#include <algorithm>
#include <cmath>
#include <thread>
#include <utility>

#include "absl/random/random.h"
#include "io/host.h"
#include "io/process.h"
#include "io/trusted_clock.h"
#include "replication/partitions.h"
#include "spdlog/spdlog.h"
#include "storage/cleaner/swap.h"

namespace replication {

using base::TopicPartition;
using std::chrono::milliseconds;
using storage::cleaner::Pass;

namespace {

/// Between two of them it looks after the log on its shard.
constexpr uint64_t piece_bytes = 1 << 20;
constexpr uint64_t slice_bytes = 64 << 10;
constexpr base::InstantMs try_again_ms = 60'000;
constexpr milliseconds least_backoff{100};
/// A copy is written beside what it replaces. Produces leave more free, so that on a full disk
/// small segments can be compacted yet; but the store, which has no room left, fails for good.
constexpr uint64_t least_free_bytes = 32 << 20;

/// Goes on for a piece, a fraction of a millisecond at a time, and rests in between, so that it
/// takes a sixth of the machine's processors at most: the priority of its thread counts within this
/// process only, where others, such as clients, are scheduled in groups of their own.
base::Result<Pass::Step> work_on(Pass& pass) {
    static const double rests = std::max(0.0, 6.0 / io::usable_cores() - 1);
    const uint64_t goal = pass.bytes() + piece_bytes;
    while (true) {
        const double began = io::thread_cpu_seconds();
        auto step = pass.go_on(slice_bytes);
        if (!step.ok() || *step != Pass::Step::more || pass.bytes() >= goal) return step;
        const std::chrono::duration<double> worked(io::thread_cpu_seconds() - began);
        std::this_thread::sleep_for(rests * worked);
    }
}

storage::cleaner::Seed drawn_seed() {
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
          options(with),
          from(dirty.from),
          bytes_before(static_cast<int64_t>(dirty.clean_bytes + dirty.dirty_bytes)),
          bytes_left(bytes_before),
          map(std::min(with.map_bytes, storage::cleaner::KeyMap::bytes_for(dirty.to - dirty.from)),
              drawn_seed()),
          pass(log.cleaning_source(high_watermark), dirty, map) {}

    const TopicPartition id;
    const size_t log_dir;
    const std::string name;
    const CleaningOptions options;
    const base::Offset from;
    const int64_t bytes_before;
    int64_t bytes_left;
    base::InstantMs began = 0;
    base::InstantMs due = 0;  // when what was read and written so far was allowed
    uint64_t paced = 0;       // of these bytes
    storage::cleaner::KeyMap map;
    Pass pass;
};

Cleaning::Cleaning(io::Shards& shards, Partitions& partitions)
    : shards_(shards),
      home_(shards.at(0)),
      partitions_(partitions),
      last_run_(io::monotonic_clock()) {}

Cleaning::~Cleaning() = default;

void Cleaning::Found::add(const Found& other) {
    if (other.best && (!best || other.best_ratio > best_ratio)) {
        best = other.best;
        log_dir = other.log_dir;
        best_ratio = other.best_ratio;
    }
    most_ratio = std::max(most_ratio, other.most_ratio);
    damaged += other.damaged;
}

void Cleaning::set_options(const CleaningOptions& options) {
    home_.post([this, options] {
        if (std::exchange(options_, options) == options || busy_) return;
        look_after(std::max(options.backoff, least_backoff));
    });
}

void Cleaning::stop() {
    stopped_ = true;
    timer_.reset();
}

CleaningFigures Cleaning::figures() const {
    return {.uncleanable = uncleanable_.load(std::memory_order_relaxed),
            .dirty_percent = dirty_percent_.load(std::memory_order_relaxed),
            .since_last_run = io::monotonic_clock() - last_run_.load(std::memory_order_relaxed)};
}

void Cleaning::look_after(milliseconds pause) {
    busy_ = false;
    timer_ = nullptr;
    if (options_.on && !stopped_) timer_ = home_.after(pause, [this] { look(); });
}

void Cleaning::look() {
    busy_ = true;
    const auto now = home_.now();
    std::erase_if(waiting_, [&](const auto& one) { return one.second.until <= now; });
    found_ = {};
    awaited_ = shards_.count();
    for (size_t i = 0; i < shards_.count(); ++i)
        shards_.at(i).post([this, &shard = shards_.at(i), waiting = waiting_] {
            home_.post([this, found = look_at(shard, waiting)] { take(found); });
        });
}

Cleaning::Found Cleaning::look_at(io::Shard& shard, const Waitings& waiting) {
    Found out;
    const auto now = io::trusted_clock();
    for (const auto& [id, dir, bytes, lag] : partitions_.usage(shard)) {
        Partition* here = partitions_.fenced(dir) ? nullptr : open(id);
        if (here == nullptr) continue;
        storage::Log& log = here->log();
        // No pass is under way, which may need what goes then.
        const auto all = here->replica().compacted();
        const auto purged = log.purged();
        if (all >= 0 && (!log.settle(all, now).ok() || log.purged() != purged))
            here->log_compacted();
        const auto dirty = log.find_dirty(here->high_watermark(), now);
        const auto wait = waiting.find(id);
        const bool failed = wait != waiting.end() && wait->second.failed;  // which counts already
        if (dirty.dirty_bytes > 0 && log.damaged() && !failed) ++out.damaged;
        out.most_ratio = std::max(out.most_ratio, dirty.ratio());
        if (dirty.due && wait == waiting.end())
            out.add({.best = id, .log_dir = dir, .best_ratio = dirty.ratio()});
    }
    return out;
}

void Cleaning::take(const Found& found) {
    found_.add(found);
    if (--awaited_ > 0) return;
    const auto failed =
        std::ranges::count_if(waiting_, [](const auto& one) { return one.second.failed; });
    uncleanable_ = found_.damaged + static_cast<size_t>(failed);
    dirty_percent_ = std::lround(found_.most_ratio * 100);
    last_run_ = home_.now();
    if (!found_.best || stopped_ || !options_.on)
        return look_after(std::max(options_.backoff, least_backoff));
    partitions_.home(*found_.best)
        .post([this, id = *found_.best, log_dir = found_.log_dir, options = options_] {
            begin(id, log_dir, options);
        });
}

Partition* Cleaning::open(const TopicPartition& id) const {
    const auto found = partitions_.find(id);
    return found.ok() && (*found)->health().ok() ? *found : nullptr;
}

void Cleaning::begin(const TopicPartition& id, size_t log_dir, const CleaningOptions& options) {
    Partition* here = open(id);
    const auto now = io::trusted_clock();
    const auto high_watermark = here ? here->high_watermark() : 0;
    const auto dirty =
        here ? here->log().find_dirty(high_watermark, now) : storage::cleaner::Dirty();
    if (!dirty.due) return home_.post([this, id] { ended(id, std::nullopt); });
    auto job = std::make_shared<Job>(id, log_dir, here->log(), options, high_watermark, dirty);
    job->began = job->due = partitions_.home(id).now();
    here->pause_retention();
    step(job);
}

void Cleaning::step(const std::shared_ptr<Job>& job) {
    shards_.background([this, job] {
        const auto free = partitions_.free_bytes(job->log_dir);
        const bool room = !free.ok() || *free >= least_free_bytes;
        auto step = room ? work_on(job->pass)
                         : base::Result<Pass::Step>(base::exhausted("the disk is almost full"));
        partitions_.home(job->id).post(
            [this, job, step = std::move(step)] { took_step(job, step); });
    });
}

void Cleaning::took_step(const std::shared_ptr<Job>& job, const base::Result<Pass::Step>& step) {
    Partition* here = open(job->id);
    if (here == nullptr) return give_up(job, base::precondition("the partition is not here"));
    if (!step.ok()) {
        if (absl::IsDataLoss(step.status())) here->suspect(job->pass.reads_at());
        return give_up(job, step.status());
    }
    if (*step == Pass::Step::copied) return swap(job, *here);
    if (*step == Pass::Step::done) return finish(job, *here);
    if (!here->log().takes(job->pass))
        return give_up(job, base::precondition("the log was changed meanwhile"));
    home_.post([this, job] { pause(job); });
}

void Cleaning::swap(const std::shared_ptr<Job>& job, Partition& here) {
    if (job->pass.discard_copy_across(here.log().start()))
        return home_.post([this, job] { pause(job); });
    auto copy = job->pass.take_copy();
    const auto grown = static_cast<int64_t>(copy.segment->bytes() - copy.source_bytes);
    auto begun = here.log().begin_swap(std::move(copy));
    if (!begun.ok()) {
        here.log_compacted();
        return give_up(job, begun.status());
    }
    shards_.block([this, job, grown, swap = *std::move(begun)]() mutable {
        auto done = swap.run();
        partitions_.home(job->id).post(
            [this, job, grown, swap = std::move(swap), done = std::move(done)]() mutable {
                Partition* here = open(job->id);
                if (here == nullptr)
                    return give_up(job, base::precondition("the partition is not here"));
                done = here->log().end_swap(std::move(swap), done);
                here->log_compacted();
                if (!done.ok()) return give_up(job, done);
                job->bytes_left += grown;
                home_.post([this, job] { pause(job); });
            });
    });
}

void Cleaning::finish(const std::shared_ptr<Job>& job, Partition& here) {
    const auto done = here.log().set_cleaned(job->pass);
    here.log_compacted();
    if (!done.ok()) return give_up(job, done);
    spdlog::info("[{}] compacted up to offset {}: {} of {} bytes left, {} ms", job->name,
                 job->pass.end(), job->bytes_left, job->bytes_before,
                 here.shard().now() - job->began);
    here.resume_retention(io::trusted_clock());
    const bool further = job->pass.end() > job->from;
    home_.post([this, id = job->id, further] {
        ended(id, further ? std::nullopt : std::optional(Waiting{home_.now() + try_again_ms}));
    });
}

/// A log that was truncated, deleted or given another policy meanwhile is no failure.
void Cleaning::give_up(const std::shared_ptr<Job>& job, const base::Status& why) {
    const bool failed = !absl::IsFailedPrecondition(why);
    if (failed)
        spdlog::error("[{}] compaction failed, next attempt in {} s: {}", job->name,
                      try_again_ms / 1000, base::message(why));
    else spdlog::info("[{}] compaction abandoned: {}", job->name, base::message(why));
    if (const auto found = partitions_.find(job->id); found.ok())
        (*found)->resume_retention(io::trusted_clock());
    home_.post([this, id = job->id, failed] {
        ended(id, Waiting{home_.now() + try_again_ms, failed});
    });
}

void Cleaning::pause(const std::shared_ptr<Job>& job) {
    if (stopped_) return;
    const uint64_t bytes = job->pass.bytes();
    const auto spent = static_cast<double>(bytes - std::exchange(job->paced, bytes));
    const auto allowed = std::min(spent * 1000 / std::max(job->options.bytes_per_s, 1.0), 1e9);
    job->due += static_cast<base::InstantMs>(allowed);
    const auto now = home_.now();
    if (job->due <= now) {
        job->due = now;
        return step(job);
    }
    timer_ = home_.after(milliseconds(job->due - now), [this, job] { step(job); });
}

void Cleaning::ended(const TopicPartition& id, std::optional<Waiting> wait) {
    if (wait) waiting_.insert_or_assign(id, *wait);
    // There may be more to do.
    look_after(milliseconds(wait ? 1000 : 0));
}

}  // namespace replication
