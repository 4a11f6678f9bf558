#include "broker/backup/backups.h"

#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "broker/backup/compaction_pauses.h"
#include "broker/backup/home_cluster.h"
#include "broker/tiering/bucket_setup.h"
#include "common/base/backoff.h"
#include "common/config/bucket_options.h"
#include "common/config/view.h"
#include "common/io/heap.h"
#include "common/io/priority.h"
#include "common/kafka/backup_status.h"
#include "common/metadata/bucket.h"
#include "common/metadata/tier.h"
#include "replication/partitions.h"
#include "services/backup/writer.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

constexpr std::chrono::seconds kScheduleTick{1};
constexpr base::InstantMs kListBackupsEveryMs = 60'000;
constexpr base::Backoff kListBackupsBackoff{1000, kListBackupsEveryMs};
/// Without this limit, each backup of a busy cluster could take longer than the one before.
constexpr base::InstantMs kMaxBackupYieldMs = 120'000;
constexpr int64_t kRetryIncompleteMs = 300'000;
constexpr base::Backoff kScheduleBackoff{2000, 300'000};

/// A backup uses no more memory than the requests may, but it needs one thread.
backup::Writer::Options writer_options(const Memory& memory) {
    constexpr size_t thread_memory_bytes = size_t{50} << 20;
    backup::Writer::Options options;
    options.threads =
        std::clamp<size_t>(memory.requests.size() / thread_memory_bytes, 1, options.threads);
    return options;
}

class NodeBackups final : public Backups {
  public:
    NodeBackups(Services& services, Local& first, BucketSetup bucket)
        : services_(services),
          bucket_(std::move(bucket)),
          cluster_(services, first),
          objects_(*bucket_.store, bucket_.keys,
                   backup::brief_retry([this](auto time) { return cluster_.sleep(time); })),
          writer_(cluster_, objects_, writer_options(services.memory)) {
        state_.list_error =
            bucket_.is_configured ? "this broker has not read the bucket yet" : no_bucket;
    }

    void start() override {
        lister_ = std::thread([this] { run_lister(); });
        if (bucket_.is_configured) runner_ = std::thread([this] { run_backups(); });
    }

    void stop() override {
        {
            const std::lock_guard lock(mutex_);
            is_stopped_ = true;
        }
        changed_.notify_all();
        cluster_.stop();
        bucket_.store->stop();
        if (lister_.joinable()) lister_.join();
        if (runner_.joinable()) runner_.join();
        if (bucket_.threads) bucket_.threads->stop();
        for (auto& done : std::exchange(refreshes_, {})) done();
    }

    base::Result<int64_t> create(bool full) override {
        if (!bucket_.is_configured) return base::precondition(no_bucket);
        const std::lock_guard lock(mutex_);
        return request_run(full);
    }

    kafka::DescribeBackupsResponse describe() const override {
        const std::lock_guard lock(mutex_);
        kafka::DescribeBackupsResponse out = state_;
        const auto& progress = writer_.progress();
        out.copied_partitions = progress.copied_partitions;
        out.partitions = progress.partitions;
        return out;
    }

    void refresh(base::Function<void()> done) override {
        std::unique_lock lock(mutex_);
        if (is_stopped_ || !bucket_.is_configured) {
            lock.unlock();
            return done();
        }
        refreshes_.push_back(std::move(done));
        changed_.notify_all();
    }

    bool change_pause(const kafka::CutBackupRequest& request) override {
        const std::lock_guard lock(mutex_);
        const bool is_changed = pauses_.change(request, io::monotonic_clock());
        services_.partitions.pause_cleaning_until(pauses_.end());
        return is_changed;
    }

    bool is_paused() const override {
        const std::lock_guard lock(mutex_);
        return io::monotonic_clock() < pauses_.end();
    }

  private:
    static constexpr char no_bucket[] = "this broker has no bucket.url";

    config::ConfigView configs(const metadata::Image& image) const {
        return {image, services_.settings.id, services_.settings.static_configs};
    }

    /// With the mutex held. A run that has begun may have its cut already, so the next one is it.
    int64_t request_run(bool full) {
        is_requested_ = true;
        is_full_ = is_full_ || full;
        changed_.notify_all();
        return started_runs_ + 1;
    }

    void run_lister() {
        base::InstantMs list_at = 0;
        int64_t failures = 0;
        std::unique_lock lock(mutex_);
        while (!is_stopped_) {
            auto refreshes = std::exchange(refreshes_, {});
            lock.unlock();
            const metadata::ImagePtr image = cluster_.image();
            const bool is_due = is_scheduled(*image);
            if (bucket_.is_configured &&
                (is_due || !refreshes.empty() || cluster_.now() >= list_at)) {
                failures = list(*image) ? 0 : failures + 1;
                list_at = cluster_.now() + (failures > 0 ? kListBackupsBackoff.delay_ms(failures)
                                                         : kListBackupsEveryMs);
            }
            for (auto& done : refreshes) done();
            // The listing may have found another broker's backup.
            const bool is_still_due = is_due && is_scheduled(*image);
            BucketFigures figures = cluster_.bucket_figures();
            const int64_t source_bytes = metadata::source_bytes(*image);
            lock.lock();
            state_.bucket_error = std::move(figures.error);
            state_.tier_error = std::move(figures.tier_error);
            state_.source_bytes = source_bytes;
            if (is_still_due) request_run(false);
            changed_.wait_for(lock, kScheduleTick,
                              [this] { return is_stopped_ || !refreshes_.empty(); });
        }
    }

    /// Whether this broker should take a backup now.
    bool is_scheduled(const metadata::Image& image) {
        const int64_t interval_ms = configs(image).broker_int(config::backup_interval_ms);
        const std::lock_guard lock(mutex_);
        state_.interval_ms = interval_ms;
        if (interval_ms == 0 || !bucket_.is_configured ||
            metadata::bucket_keeper(image) != services_.settings.id || is_requested_ ||
            started_runs_ > state_.finished_run || cluster_.now() < retry_at_)
            return false;
        const kafka::BackupSummary* last = kafka::last_backup(state_);
        if (last == nullptr) return true;
        const int64_t due_after_ms = last->incomplete_partitions > 0
                                         ? std::min(interval_ms, kRetryIncompleteMs)
                                         : interval_ms;
        return std::abs(cluster_.wall_time() - last->time_ms) >= due_after_ms;
    }

    bool list(const metadata::Image& image) {
        const auto claimed = objects_.claim(image.cluster_id(), std::nullopt);
        auto backups =
            claimed.ok() ? backup::read_summaries(objects_, describe().backups) : claimed.status();
        const std::lock_guard lock(mutex_);
        state_.list_error = base::message(backups.status());
        if (backups.ok()) state_.backups = *std::move(backups);
        return state_.list_error.empty();
    }

    void run_backups() {
        io::lower_thread_priority();
        int64_t failures = 0;
        std::unique_lock lock(mutex_);
        while (true) {
            changed_.wait(lock, [this] { return is_stopped_ || is_requested_; });
            if (is_stopped_) return;
            is_requested_ = false;
            const bool full = std::exchange(is_full_, false);
            const int64_t run = ++started_runs_;
            lock.unlock();
            const base::Result<int64_t> id = take_backup(full);
            services_.shards.block([] { io::return_free_heap(); });
            lock.lock();
            if (absl::IsCancelled(id.status())) return;
            failures = id.ok() ? 0 : failures + 1;
            retry_at_ = id.ok() ? 0 : cluster_.now() + kScheduleBackoff.delay_ms(failures);
            state_.finished_run = run;
            state_.finished_backup = id.value_or(0);
            state_.run_error = base::message(id.status());
        }
    }

    base::Result<int64_t> take_backup(bool full) {
        cluster_.yield_until(cluster_.now() + kMaxBackupYieldMs);
        const metadata::ImagePtr image = cluster_.image();
        const config::ConfigView options = configs(*image);
        const auto manifest =
            writer_.create({full,
                            {options.broker_list(config::backup_topics_include),
                             options.broker_list(config::backup_topics_exclude)},
                            options.broker_int(config::backup_check_interval_ms)});
        if (!manifest.ok()) {
            RETURN_IF_ERROR(cluster_.sleep({}));
            spdlog::error("backup failed: {}", base::message(manifest.status()));
            return manifest.status();
        }
        log_backup(*manifest);
        const auto deleted = writer_.apply_retention(
            configs(*cluster_.image()).broker_int(config::backup_retention_ms));
        if (!deleted.ok())
            spdlog::warn("failed to delete expired backups: {}", base::message(deleted.status()));
        else if (*deleted > 0) spdlog::info("deleted {} expired backups", *deleted);
        list(*cluster_.image());
        cluster_.announce_backup();
        return manifest->id();
    }

    void log_backup(const backup::Manifest& manifest) const {
        const int gaps = manifest.incomplete_partitions_size();
        spdlog::info("backup {} is {}: {} topics, uploaded {} bytes in {} ms", manifest.id(),
                     gaps == 0 ? "complete" : "incomplete", manifest.topics_size(),
                     manifest.uploaded_bytes(), manifest.duration_ms());
        if (gaps > 0)
            spdlog::warn("backup {} is incomplete in {} partitions, such as {}", manifest.id(),
                         gaps, backup::gap_text(manifest, 0));
        if (const int32_t damaged = writer_.progress().damaged_partitions; damaged > 0)
            spdlog::warn(
                "backup {} has copied {} partitions again, as objects of earlier backups are "
                "missing "
                "or damaged; moldau backup verify names them",
                manifest.id(), damaged);
    }

    Services& services_;
    BucketSetup bucket_;
    HomeCluster cluster_;
    backup::Objects objects_;
    backup::Writer writer_;
    std::thread lister_;
    std::thread runner_;

    /// Guards the rest, which all shards and both threads use.
    mutable std::mutex mutex_;
    std::condition_variable changed_;
    kafka::DescribeBackupsResponse state_;
    std::vector<base::Function<void()>> refreshes_;
    CompactionPauses pauses_;
    int64_t started_runs_ = 0;
    base::InstantMs retry_at_ = 0;  // of the schedule
    bool is_requested_ = false;
    bool is_full_ = false;
    bool is_stopped_ = false;
};

}  // namespace

base::Result<std::unique_ptr<Backups>> Backups::open(Services& services, Local& first) {
    ASSIGN_OR_RETURN(auto bucket, BucketSetup::open(services.settings));
    return std::unique_ptr<Backups>(
        std::make_unique<NodeBackups>(services, first, std::move(bucket)));
}

}  // namespace broker
