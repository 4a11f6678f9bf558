#include "broker/tiering/tiers.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "broker/replicas/metadata_follower.h"
#include "common/base/backoff.h"
#include "common/config/bucket_options.h"
#include "common/io/run_on.h"
#include "common/metadata/bucket.h"
#include "common/metadata/tier.h"
#include "spdlog/spdlog.h"
#include "storage/tiering/context.h"
#include "storage/tiering/names.h"

namespace broker {

namespace {

constexpr size_t kMaxUploadMemoryBytes = size_t{160} << 20;
constexpr uint64_t kMinShardCacheBytes = uint64_t{32} << 20;
constexpr std::chrono::milliseconds kBucketCheckInterval{10'000};
constexpr base::Backoff kBucketCheckBackoff{500, kBucketCheckInterval.count()};
/// A broker that starts waits a moment for the others' reports. These checks report no error.
constexpr base::Backoff kAgreementBackoff{25, 2000};
constexpr int kQuietChecks = 8;
/// Longer than the pause between a partition's retries.
constexpr base::InstantMs kShowTierErrorMs = 30'000;
constexpr std::chrono::milliseconds kCommitTierTimeout{5000};
/// An upload that began before its topic was removed has ended after this.
constexpr base::InstantMs kLateUploadMs = 360'000;

bool has_tiered_topics(const metadata::Image& image) {
    for (const auto& [name, topic] : image.topics())
        if (metadata::is_tiered(*topic->configs)) return true;
    return false;
}

}  // namespace

class Tiers::OfShard final : public tiering::Committer {
  public:
    OfShard(Tiers& tiers, Local& local, io::Shards& threads, uint64_t cache_bytes)
        : bucket(*tiers.setup_.store, std::bind_front(&OfShard::get_source, this),
                 tiers.setup_.keys, threads, local.shard),
          cache(bucket, local.shard, cache_bytes),
          context{local.shard,
                  bucket,
                  cache,
                  *this,
                  tiers.upload_memory_,
                  [&random = local.random] { return random(); }},
          tiers_(tiers) {
        local.bucket_figures = [this] { return figures(); };
        local.claim_bucket = [this](base::Function<void(base::Status)> done) {
            claim(std::move(done));
        };
        context.on_lasting_failure = [&tiers](std::string text) {
            tiers.first_.shard.post([&tiers, text = std::move(text)]() mutable {
                tiers.tier_error_ = std::move(text);
                tiers.tier_failed_at_ = tiers.first_.shard.now();
            });
        };
    }

    void read_bucket_id(base::Function<void(base::Result<int64_t>)> done) override {
        tiers_.check_.read_id(std::nullopt, context.shard, std::move(done));
    }

    void commit(const tiering::Leadership& leadership, const base::Tier& tier,
                base::Function<void(base::Status)> done) override {
        tiers_.controller_.ask(
            kafka::CommitTierRequest{tiers_.self_.value, leadership.id.topic, leadership.id.index,
                                     leadership.epoch, tier},
            kCommitTierTimeout, context.shard,
            [this, done = std::move(done)](const auto& outcome) mutable {
                if (!outcome) return done(base::unavailable("commit: " + outcome.error().message));
                if (const auto& response = outcome->response;
                    response.error_code != kafka::ErrorCode::none)
                    return done(base::precondition("the controller rejects its commit: " +
                                                   response.error_message.value_or("")));
                if (is_stopped) return done(base::unavailable("the broker is stopping"));
                tiers_.metadata_->when_at(
                    outcome->index, context.shard,
                    [done = std::move(done)]() mutable { done(base::ok()); }, kCommitTierTimeout);
            });
    }

    tiering::Bucket bucket;
    tiering::Cache cache;
    tiering::Context context;
    bool is_stopped = false;

  private:
    void get_source(const std::string& key, io::object::Range range,
                    BackupSource::Done done) const {
        if (tiers_.setup_.source) tiers_.setup_.source->get(key, range, std::move(done));
        else done(base::precondition("this broker has no bucket.url"));
    }

    void claim(base::Function<void(base::Status)> done) {
        auto reply = [this, done = std::move(done)](const base::Status& status) mutable {
            context.shard.post([status, done = std::move(done)]() mutable { done(status); });
        };
        tiers_.first_.shard.post(
            [this, reply = std::move(reply)]() mutable { tiers_.check_.claim(std::move(reply)); });
    }

    BucketFigures figures() const {
        BucketFigures out{.uploaded_bytes = context.uploaded_bytes,
                          .downloaded_bytes = cache.downloaded_bytes(),
                          .failed_downloads = cache.failed_downloads(),
                          .cached_bytes = cache.used_bytes()};
        if (context.shard.index() != 0) return out;
        out.error = tiers_.error_;
        out.copy_status = tiers_.check_.copy_status();
        if (context.shard.now() - tiers_.tier_failed_at_ < kShowTierErrorMs)
            out.tier_error = tiers_.tier_error_;
        return out;
    }

    Tiers& tiers_;
};

Tiers::Tiers(BucketSetup setup, const Settings& settings, io::Shards& shards,
             std::vector<std::unique_ptr<Local>>& locals, ControllerLink& controller)
    : upload_memory_(std::min(kMaxUploadMemoryBytes, settings.request_memory_bytes)),
      setup_(std::move(setup)),
      self_(settings.id),
      first_(*locals.front()),
      controller_(controller),
      check_(setup_, settings, first_, controller, [this] { return context(0).random(); }) {
    const auto cache_bytes = static_cast<uint64_t>(
        config::ConfigView(settings.static_configs).broker_int(config::bucket_cache_bytes));
    for (const auto& local : locals)
        shards_.push_back(
            std::make_unique<OfShard>(*this, *local, setup_.threads ? *setup_.threads : shards,
                                      std::max(cache_bytes / locals.size(), kMinShardCacheBytes)));
}

Tiers::~Tiers() = default;

tiering::Context& Tiers::context(size_t shard) { return shards_[shard]->context; }

void Tiers::start(const std::string& cluster_id, int64_t epoch, MetadataFollower& metadata,
                  std::string place) {
    metadata_ = &metadata;
    check_.start(cluster_id, std::move(place));
    first_.shard.post([this, epoch] {
        metadata_->when_at(epoch, first_.shard, [this] {
            if (!stopped_) check_bucket();
        });
    });
}

void Tiers::stop() {
    io::run_on(first_.shard, [this] {
        stopped_ = true;
        check_timer_.reset();
    });
    for (const auto& shard : shards_)
        io::run_on(shard->context.shard, [&shard] {
            shard->is_stopped = true;
            shard->cache.stop();
        });
    setup_.store->stop();
    if (setup_.source) setup_.source->stop();
    if (setup_.threads) setup_.threads->stop();
}

void Tiers::check_bucket() {
    check_.run([this](const base::Result<int64_t>& id) { bucket_checked(id); });
}

void Tiers::report_failed_check(const base::Status& status) {
    const bool waits = absl::IsAborted(status);
    const int64_t delay_ms =
        (waits ? kAgreementBackoff : kBucketCheckBackoff).delay_ms(failed_checks_++);
    schedule_check(std::chrono::milliseconds(delay_ms));
    if (waits && failed_checks_ <= kQuietChecks && error_.empty()) return;
    if (error_.empty())
        spdlog::log(waits ? spdlog::level::warn : spdlog::level::err,
                    "bucket unusable, nothing is uploaded meanwhile: {}", base::message(status));
    error_ = base::message(status);
}

void Tiers::bucket_checked(const base::Result<int64_t>& id) {
    if (stopped_) return;
    const metadata::Image& image = *first_.image;
    // A partition waits while there is no verdict, but counts an error as its own failure.
    std::optional<base::Result<int64_t>> verdict;
    if (!absl::IsAborted(id.status())) verdict = id;
    for (const auto& shard : shards_)
        shard->context.shard.post(
            [&context = shard->context, verdict] { context.bucket_id = verdict; });
    if (!id.ok() && (setup_.is_configured || has_tiered_topics(image)))
        return report_failed_check(id.status());
    failed_checks_ = 0;
    if (!std::exchange(error_, {}).empty() && id.ok()) spdlog::info("bucket usable again");
    std::erase_if(emptied_at_,
                  [&](const auto& one) { return !image.tier_removals().contains(one.first); });
    std::vector<base::TopicId> due;
    if (id.ok() && metadata::bucket_keeper(image) == self_)
        for (const auto& removal : image.tier_removals()) {
            const auto emptied = emptied_at_.find(removal.key);
            if (emptied == emptied_at_.end() ||
                first_.shard.now() - emptied->second > kLateUploadMs)
                due.push_back(removal.key);
        }
    remove_topics(std::move(due));
}

void Tiers::remove_topics(std::vector<base::TopicId> topics) {
    if (topics.empty()) return schedule_check(kBucketCheckInterval);
    const base::TopicId id = topics.back();
    topics.pop_back();
    auto done = [this, id, topics = std::move(topics)](const base::Status& status) mutable {
        if (stopped_) return;
        if (status.ok()) topic_emptied(id);
        else
            spdlog::warn("failed to delete the objects of removed topic {}, retrying: {}",
                         id.to_string(), base::message(status));
        remove_topics(std::move(topics));
    };
    tiering::Bucket& bucket = shards_.front()->bucket;
    bucket.list(tiering::topic_folder(id), [&bucket, done = std::move(done)](auto keys) mutable {
        if (keys.ok()) bucket.remove(*std::move(keys), std::move(done));
        else done(keys.status());
    });
}

/// The removal is reported after a second pass. If the report is lost, there is a third.
void Tiers::topic_emptied(const base::TopicId& id) {
    if (emptied_at_.emplace(id, first_.shard.now()).second)
        return spdlog::info("deleted the objects of removed topic {}", id.to_string());
    controller_.ask(
        kafka::CommitTierRequest{self_.value, id, kafka::CommitTierRequest::topic_removed},
        kCommitTierTimeout, first_.shard, [](const auto&) {});
}

void Tiers::schedule_check(std::chrono::milliseconds delay) {
    check_timer_ = first_.shard.after(delay, [this] { check_bucket(); });
}

}  // namespace broker
