#include "broker/tiering/bucket_check.h"

#include <sys/stat.h>

#include <utility>

#include "common/io/host.h"
#include "common/metadata/bucket.h"
#include "common/metadata/features.h"
#include "common/metadata/tier.h"
#include "spdlog/fmt/fmt.h"
#include "storage/tiering/names.h"

namespace broker {

namespace {

constexpr std::chrono::milliseconds kReportBucketTimeout{5000};
constexpr base::InstantMs kWaitForBrokersMs = 10'000;

std::string disk_id_of(const metadata::Broker& broker) {
    return (broker.log_dirs.empty() ? base::Uuid() : broker.log_dirs.front()).to_string();
}

/// Empty if no partition has records in the bucket.
std::string key_of_any_manifest(const metadata::Image& image) {
    for (const auto& [name, topic] : image.topics())
        for (const auto& p : topic->partitions)
            if (const base::Tier& tier = metadata::tier_of(*topic, p->index);
                !tier.manifest.empty())
                return tiering::partition_folder({topic->id, p->index}) + tier.manifest;
    return "";
}

}  // namespace

std::string BucketCheck::place_of(const std::string& directory) {
    struct stat status {};
    ::stat(directory.c_str(), &status);
    return fmt::format("{}/{}/{}", io::boot_id(), status.st_dev, status.st_ino);
}

BucketCheck::BucketCheck(BucketSetup& setup, const Settings& settings, const Local& first,
                         ControllerLink& controller, base::Function<uint64_t()> random)
    : setup_(setup),
      self_(settings.id),
      has_other_voters_(settings.cluster.controller && settings.cluster.voters.size() > 1),
      first_(first),
      controller_(controller),
      random_(std::move(random)) {}

void BucketCheck::start(const std::string& cluster_id, std::string place) {
    cluster_id_ = cluster_id;
    started_at_ = first_.shard.now();
    place_ = std::move(place);
}

int64_t BucketCheck::random_id() { return static_cast<int64_t>(random_() >> 1U) | 1; }

void BucketCheck::read_id(std::optional<int64_t> new_id, io::Shard& shard, OnId done) {
    tiering::claim_bucket(*setup_.store, cluster_id_, new_id,
                          [&shard, done = std::move(done)](base::Result<int64_t> id) mutable {
                              shard.post([done = std::move(done), id = std::move(id)]() mutable {
                                  done(std::move(id));
                              });
                          });
}

void BucketCheck::run(OnId done) {
    // A folder that has had the claim and lacks it now is not mounted.
    const bool is_first_use = !has_seen_claim_ && metadata::known_bucket_id(*first_.image) == 0;
    read_id(is_first_use ? std::optional(random_id()) : std::nullopt, first_.shard,
            [this, done = std::move(done)](base::Result<int64_t> id) mutable {
                has_seen_claim_ = has_seen_claim_ || id.ok();
                const int64_t known = metadata::known_bucket_id(*first_.image);
                if (id.ok() && !place_.empty() && (known == 0 || known == *id))
                    check_disk(*id, std::move(done));
                else done(judge(std::move(id)));
            });
}

void BucketCheck::check_disk(int64_t id, OnId done) {
    const metadata::Broker* self = first_.image->broker(self_);
    if (self == nullptr) return done(absl::AbortedError("this broker is not registered"));
    if (!disk_)
        disk_.emplace(*setup_.store, disk_id_of(*self), place_, self->incarnation.to_string());
    auto on_shard = [this, id, done = std::move(done)](const base::Status& status) mutable {
        if (status.ok()) return check_peers(0, id, std::move(done));
        if (!absl::IsUnavailable(status) || !copy_status_.ok()) copy_status_ = status;
        done(judge(status));
    };
    disk_->check(first_.shard.now(), [this, on_shard = std::move(on_shard)](
                                         const base::Status& status) mutable {
        first_.shard.post([status, on_shard = std::move(on_shard)]() mutable { on_shard(status); });
    });
}

std::vector<const metadata::Broker*> BucketCheck::peers() const {
    const metadata::Image& image = *first_.image;
    std::vector<const metadata::Broker*> out;
    for (const auto& [broker, view] : image.bucket().views)
        if (broker != self_ && view.bucket_id != 0 && image.active(broker))
            out.push_back(image.broker(broker));
    return out;
}

void BucketCheck::check_peers(size_t next, int64_t id, OnId done) {
    const auto all = peers();
    while (next < all.size() && seen_[all[next]->id] == all[next]->incarnation) ++next;
    if (next >= all.size()) return done(judge_peers(id));
    auto on_shard = [this, next, id, peer = all[next]->id, incarnation = all[next]->incarnation,
                     done = std::move(done)](const base::Result<std::string>& stored) mutable {
        if (!stored.ok()) return done(judge(stored.status()));
        if (*stored == incarnation.to_string()) seen_[peer] = incarnation;
        check_peers(next + 1, id, std::move(done));
    };
    tiering::DiskClaim::read_incarnation(
        *setup_.store, disk_id_of(*all[next]),
        [this, on_shard = std::move(on_shard)](const auto& stored) mutable {
            first_.shard.post(
                [stored, on_shard = std::move(on_shard)]() mutable { on_shard(stored); });
        });
}

/// After a tie both sides keep their reports, or each would take the other's absence for consent.
base::Result<int64_t> BucketCheck::judge_peers(int64_t id) {
    int lead = 1;
    for (const metadata::Broker* peer : peers())
        lead += seen_[peer->id] == peer->incarnation ? 1 : -1;
    copy_status_ = lead > 0
                       ? base::ok()
                       : absl::AbortedError(
                             "the other brokers write to another copy of this bucket; all need "
                             "the same bucket.url");
    if (lead < 0) return judge(copy_status_);
    RETURN_IF_ERROR(judge(id).status());
    RETURN_IF_ERROR(copy_status_);
    return id;
}

/// The first broker of a new cluster would be its own majority.
bool BucketCheck::awaits_other_brokers() const {
    return has_other_voters_ && first_.image->brokers().size() == 1 &&
           first_.shard.now() - started_at_ < kWaitForBrokersMs;
}

base::Result<int64_t> BucketCheck::judge(base::Result<int64_t> id) {
    const metadata::Image& image = *first_.image;
    const metadata::BucketView view{id.value_or(0), setup_.keys.ids()};
    const bool takes_part = setup_.is_configured || image.bucket().views.contains(self_);
    if (takes_part && metadata::bucket_served(image) && !awaits_other_brokers() &&
        metadata::after_report(image, self_, view) != image.bucket())
        controller_.ask(kafka::ReportBucketRequest{self_.value, view.bucket_id, view.key_ids},
                        kReportBucketTimeout, first_.shard, [](const auto&) {});
    if (id.ok()) RETURN_IF_ERROR(metadata::check_bucket_view(image, view));
    return id;
}

void BucketCheck::claim(base::Function<void(base::Status)> done) {
    if (absl::IsFailedPrecondition(copy_status_)) return done(copy_status_);
    for (const auto& [broker, view] : first_.image->bucket().views)
        if (!setup_.keys.encrypts() && broker != self_ && !view.key_ids.empty())
            return done(base::precondition(fmt::format(
                "this broker has no bucket.key.file, but broker {} has", broker.value)));
    const int64_t known = metadata::known_bucket_id(*first_.image);
    auto write_marker = [this, id = known != 0 ? known : random_id(),
                         done = std::move(done)](const base::Status& has_tiers) mutable {
        if (!has_tiers.ok())
            return done(base::precondition("this broker's bucket.url lacks the tiered records: " +
                                           base::message(has_tiers)));
        read_id(id, first_.shard, [this, done = std::move(done)](const auto& stored) mutable {
            if (stored.ok()) send_claim(*stored, std::move(done));
            else done(stored.status());
        });
    };
    const std::string witness = key_of_any_manifest(*first_.image);
    if (witness.empty()) return write_marker(base::ok());
    setup_.store->get(witness, std::nullopt,
                      [write_marker = std::move(write_marker)](const auto& manifest) mutable {
                          write_marker(manifest.status());
                      });
}

void BucketCheck::send_claim(int64_t id, base::Function<void(base::Status)> done) {
    if (!metadata::bucket_served(*first_.image)) return done(base::ok());
    controller_.ask(kafka::ReportBucketRequest{self_.value, id, setup_.keys.ids(), true},
                    kReportBucketTimeout, first_.shard,
                    [done = std::move(done)](const auto& outcome) mutable {
                        if (!outcome) return done(base::unavailable(outcome.error().message));
                        const auto& response = outcome->response;
                        done(response.error_code == kafka::ErrorCode::none
                                 ? base::ok()
                                 : base::precondition(response.error_message.value_or("")));
                    });
}

}  // namespace broker
