#include "broker/tiering/tiers.h"

#include <algorithm>
#include <utility>

#include "broker/replicas/metadata_follower.h"
#include "common/base/backoff.h"
#include "common/config/bucket_options.h"
#include "common/io/run_on.h"
#include "common/metadata/tier.h"
#include "spdlog/spdlog.h"
#include "storage/tiering/claim.h"
#include "storage/tiering/context.h"
#include "storage/tiering/names.h"

namespace broker {

namespace {

constexpr size_t kMaxUploadMemoryBytes = size_t{160} << 20;
constexpr uint64_t kMinShardCacheBytes = uint64_t{32} << 20;
constexpr std::chrono::milliseconds kBucketCheckInterval{10'000};
constexpr base::Backoff kBucketCheckBackoff{500, kBucketCheckInterval.count()};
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
        : bucket(*tiers.setup_.store, tiers.setup_.keys, threads, local.shard),
          cache(bucket, local.shard, cache_bytes),
          context{local.shard,
                  bucket,
                  cache,
                  *this,
                  tiers.upload_memory_,
                  [&random = local.random] { return random(); }},
          tiers_(tiers) {
        local.bucket_figures = [this] { return figures(); };
    }

    void read_bucket_id(base::Function<void(base::Result<int64_t>)> done) override {
        tiers_.claim(std::nullopt, context.shard, std::move(done));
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
    BucketFigures figures() const {
        return {.error = context.shard.index() == 0 ? tiers_.error_ : "",
                .uploaded_bytes = context.uploaded_bytes,
                .downloaded_bytes = cache.downloaded_bytes(),
                .failed_downloads = cache.failed_downloads(),
                .cached_bytes = cache.used_bytes()};
    }

    Tiers& tiers_;
};

Tiers::Tiers(BucketSetup setup, const Settings& settings, io::Shards& shards,
             std::vector<std::unique_ptr<Local>>& locals, ControllerLink& controller)
    : upload_memory_(std::min(kMaxUploadMemoryBytes, settings.request_memory_bytes)),
      setup_(std::move(setup)),
      self_(settings.id),
      first_(*locals.front()),
      controller_(controller) {
    const auto cache_bytes = static_cast<uint64_t>(
        config::ConfigView(settings.static_configs).broker_int(config::bucket_cache_bytes));
    for (const auto& local : locals)
        shards_.push_back(
            std::make_unique<OfShard>(*this, *local, setup_.threads ? *setup_.threads : shards,
                                      std::max(cache_bytes / locals.size(), kMinShardCacheBytes)));
}

Tiers::~Tiers() = default;

tiering::Context& Tiers::context(size_t shard) { return shards_[shard]->context; }

void Tiers::start(const std::string& cluster_id, MetadataFollower& metadata) {
    cluster_id_ = cluster_id;
    metadata_ = &metadata;
    first_.shard.post([this] { check_bucket(); });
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
    if (setup_.threads) setup_.threads->stop();
}

void Tiers::claim(std::optional<int64_t> new_id, io::Shard& shard,
                  base::Function<void(base::Result<int64_t>)> done) {
    tiering::claim_bucket(*setup_.store, cluster_id_, new_id,
                          [&shard, done = std::move(done)](base::Result<int64_t> id) mutable {
                              shard.post([done = std::move(done), id = std::move(id)]() mutable {
                                  done(std::move(id));
                              });
                          });
}

void Tiers::check_bucket() {
    std::optional<int64_t> new_id;
    // A folder that has had the claim and lacks it now is not mounted.
    if (!has_seen_claim_ && !metadata::bucket_in_use(*first_.image))
        new_id = static_cast<int64_t>(context(0).random() >> 1U);
    claim(new_id, first_.shard,
          [this](base::Result<int64_t> id) { bucket_checked(std::move(id)); });
}

void Tiers::bucket_checked(base::Result<int64_t> id) {
    if (stopped_) return;
    has_seen_claim_ = has_seen_claim_ || id.ok();
    const metadata::Image& image = *first_.image;
    if (const auto in_use = metadata::bucket_in_use(image); id.ok() && in_use && *in_use != *id)
        id = base::precondition(fmt::format(
            "the cluster's records are in another bucket, whose {} has bucket.id={}; all brokers "
            "need the same bucket.url, and a folder must be shared",
            tiering::claim_key, *in_use));
    for (const auto& shard : shards_)
        shard->context.shard.post([&context = shard->context, id] { context.bucket_id = id; });
    if (!id.ok() && (setup_.is_configured || has_tiered_topics(image))) {
        error_ = base::message(id.status());
        if (failed_checks_ == 0)
            spdlog::error("bucket unusable, nothing is uploaded meanwhile: {}", error_);
        return schedule_check(
            std::chrono::milliseconds(kBucketCheckBackoff.delay_ms(failed_checks_++)));
    }
    error_.clear();
    if (std::exchange(failed_checks_, 0) > 0 && id.ok()) spdlog::info("bucket usable again");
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
