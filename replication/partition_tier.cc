#include "replication/partition_tier.h"

#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "replication/log_rules.h"
#include "storage/tiering/archiver.h"
#include "storage/tiering/reader.h"

namespace replication {

static_assert(PartitionTier::max_timestamp == tiering::Reader::max_timestamp);

namespace {

kafka::Error tier_not_led() {
    return {kafka::ErrorCode::not_leader_or_follower, "only the leader uses the bucket"};
}

/// The cause is in the broker's log. Clients need not learn the names of objects.
kafka::Error tier_unreadable() {
    return {kafka::ErrorCode::kafka_storage_error, "records in the bucket can't be read"};
}

}  // namespace

/// The state of one leadership. The tier outlives it.
class PartitionTier::Leader final : public tiering::LocalLog {
  public:
    Leader(tiering::Context& context, const Local& local, const base::Tier& tier)
        : leadership{local.id, local.replica.epoch(), local.log.name()},
          archiver(std::make_shared<tiering::Archiver>(context, leadership, *this)),
          reader(context, leadership),
          local_(local),
          tier_(tier) {}

    base::Offset start() const override { return local_.log.start(); }
    std::optional<storage::ClosedSegment> stable_segment(base::Offset offset) const override {
        return closed_segment(offset,
                              local_.log.last_stable_offset(local_.replica.high_watermark()));
    }
    storage::AbortedSearch aborted(base::Offset from, base::Offset to) const override {
        return local_.log.aborted(from, to);
    }
    uint64_t bytes_from(base::Offset offset) const override {
        const auto active = local_.log.repair().active_segment();
        uint64_t bytes = active && active->base >= offset ? active->bytes : 0;
        const base::Offset end = local_.log.end();
        for (auto segment = closed_segment(offset, end); segment;
             segment = closed_segment(segment->end, end))
            bytes += segment->base >= offset ? segment->bytes : 0;
        return bytes;
    }
    void suspect(base::Offset offset) const override {
        if (local_.suspect) local_.suspect(offset);
    }

    uint64_t lag_bytes() const {
        uint64_t bytes = 0;
        for (auto segment = stable_segment(archiver->upload_start()); segment;
             segment = stable_segment(segment->end))
            bytes += segment->bytes;
        return bytes;
    }
    tiering::TierView view() const { return {tier_, archiver->manifest()}; }

    const tiering::Leadership leadership;
    const std::shared_ptr<tiering::Archiver> archiver;
    tiering::Reader reader;

  private:
    std::optional<storage::ClosedSegment> closed_segment(base::Offset offset,
                                                         base::Offset limit) const {
        if (offset >= limit || !local_.failure.ok() || !local_.log.health().ok())
            return std::nullopt;
        return local_.log.repair().closed_segment(offset, limit);
    }

    const Local& local_;
    const base::Tier& tier_;
};

PartitionTier::PartitionTier(const Local& local) : local_(local) {}

PartitionTier::~PartitionTier() = default;

base::Offset PartitionTier::start() const {
    return tier_.has_records() ? tier_.start : std::max(tier_.start, local_.log.start());
}

bool PartitionTier::has_only(base::Offset offset) const {
    return tier_.has_records() && offset >= tier_.start && offset < local_.log.start();
}

std::optional<PartitionTier::Figures> PartitionTier::figures() const {
    if (!leader_) return std::nullopt;
    return Figures{.lag_bytes = config_.uploads ? leader_->lag_bytes() : 0,
                   .writes_fail = leader_->archiver->is_failing(),
                   .reads_fail = leader_->reader.is_failing()};
}

PartitionTier::Usage PartitionTier::usage() const {
    if (!leader_ || tier_.manifest.empty()) return {};
    const auto& manifest = leader_->archiver->manifest();
    if (!manifest) return {.bytes = -1};
    const tiering::Entry all = tiering::page_entry("", *manifest);
    return {static_cast<int64_t>(all.bytes), all.lost_offsets};
}

// ----------------------------------------------------------------------------------------- reads

bool PartitionTier::is_loaded(base::Offset offset) const {
    if (!leader_ || !has_only(offset)) return true;
    const auto block = leader_->reader.block_at(leader_->view(), offset);
    return !block.ok() || *block != nullptr;
}

void PartitionTier::load(base::Offset offset, base::Function<void()> done) const {
    context_->cache.wait([this, leader = std::weak_ptr(leader_),
                          offset] { return leader.expired() || is_loaded(offset); },
                         std::chrono::milliseconds(config_.fetch_wait_ms), std::move(done));
}

kafka::Outcome<storage::LogRead> PartitionTier::read(base::Offset from, base::Offset limit,
                                                     uint32_t max_bytes, bool at_least_one) const {
    if (!leader_) return tier_not_led();
    auto records = leader_->reader.read(leader_->view(), from, limit, max_bytes, at_least_one);
    if (!records.ok()) return tier_unreadable();
    return *std::move(records);
}

storage::AbortedSearch PartitionTier::aborted(base::Offset from, base::Offset& to) const {
    if (leader_) return leader_->reader.aborted(leader_->view(), from, to);
    to = from;
    return {};
}

kafka::Outcome<std::optional<PartitionTier::Search>> PartitionTier::try_search(
    base::TimestampMs target) const {
    if (!has_only(tier_.start)) return std::optional(Search{});
    if (!leader_) return tier_not_led();
    auto found = leader_->reader.find(leader_->view(), target);
    if (!found.ok()) return tier_unreadable();
    auto& search = *found;
    if (!search) return std::optional<Search>();
    return std::optional(Search{search->target, std::move(search->batches)});
}

void PartitionTier::search(base::TimestampMs target,
                           std::optional<std::chrono::milliseconds> timeout,
                           base::Function<void(kafka::Outcome<Search>)> done) const {
    using std::chrono::milliseconds;
    if (!has_only(tier_.start)) return done(Search{});
    if (!leader_) return done(tier_not_led());
    const milliseconds left = timeout.value_or(milliseconds(config_.search_timeout_ms));
    if (left.count() <= 0)
        return done(kafka::Error{kafka::ErrorCode::request_timed_out, "the bucket is too slow"});
    const std::weak_ptr leader = leader_;
    const base::InstantMs deadline = context_->shard.now() + left.count();
    // Keeps the blocks, which may be evicted once they are found.
    const auto found =
        std::make_shared<kafka::Outcome<std::optional<Search>>>(std::optional<Search>());
    // In steps, as only a lookup repeats a download that has failed.
    context_->cache.wait(
        [this, leader, target, found] {
            if (leader.expired()) return true;
            *found = try_search(target);
            return !found->ok() || (*found)->has_value();
        },
        std::min(left, milliseconds(config_.fetch_wait_ms)),
        [this, leader, target, deadline, found, done = std::move(done)]() mutable {
            if (leader.expired()) return done(tier_not_led());
            if (!found->ok()) return done(found->error());
            if (auto& result = **found) return done(*std::move(result));
            search(target, milliseconds(deadline - context_->shard.now()), std::move(done));
        });
}

// --------------------------------------------------------------------------- for the partition

void PartitionTier::assign(const replica::Assignment& to) {
    // A registration repeats the assignments of an image that may be older.
    if (to.tier.version < tier_.version || to.tier.start < tier_.start) return;
    tier_ = to.tier;
    config_ = to.tier_config;
}

void PartitionTier::follow_role() {
    const bool is_needed =
        context_ != nullptr && local_.replica.leading() && (config_.enabled || tier_.version > 0);
    if (!is_needed || (leader_ && leader_->leadership.epoch != local_.replica.epoch())) close();
    if (!is_needed) return;
    if (!leader_) leader_ = std::make_shared<Leader>(*context_, local_, tier_);
    leader_->archiver->update(tier_, config_);
}

bool PartitionTier::needs_roll(base::TimestampMs now) const {
    return leader_ && config_.uploads && local_.log.expired_segment_end(now) == local_.log.end();
}

void PartitionTier::tick(base::TimestampMs now) {
    if (leader_) leader_->archiver->tick(now);
}

void PartitionTier::close() { leader_.reset(); }

std::optional<replica::Cut> PartitionTier::cut() const {
    const storage::Log& log = local_.log;
    const storage::EpochEnd own = log.end_of_epoch(tier_.last_epoch);
    return log_rules::tier_cut(tier_, {log.start(), log.end(), {own.epoch, own.end}},
                               local_.replica.row(), local_.self);
}

base::Offset PartitionTier::retention_limit(bool has_local_retention) const {
    return log_rules::retention_limit(
        tier_, {.high_watermark = local_.replica.high_watermark(),
                .has_local_retention = has_local_retention,
                .lacks_manifest = leader_ && !leader_->archiver->manifest()});
}

void PartitionTier::commit_start(base::Offset offset,
                                 base::Function<void(std::optional<kafka::Error>)> done) {
    CHECK(leader_ && offset <= local_.replica.high_watermark())
        << local_.log.name() << ": only the leader deletes in the tier, and only committed records";
    context_->committer.commit(
        leader_->leadership, {.start = offset},
        [this, leader = std::weak_ptr(leader_), offset,
         done = std::move(done)](const base::Status& status) mutable {
            if (leader.expired()) return done(tier_not_led());
            if (start() >= offset) return done(std::nullopt);
            done(kafka::Error{kafka::ErrorCode::request_timed_out,
                              "the new log start is not committed: " + base::message(status)});
        });
}

}  // namespace replication
