#include "broker/replicas/load_reporter.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/config/balancer_options.h"
#include "common/config/broker_options.h"
#include "common/config/view.h"
#include "common/metadata/broker_flags.h"
#include "common/metadata/features.h"

namespace broker {

struct LoadReporter::Round {
    metadata::ImagePtr image;
    base::InstantMs began_ms = 0;
    std::vector<TrafficRates::Sample> samples = {};
    kafka::ReportLoadRequest request = {};
};

LoadReporter::LoadReporter(const Dependencies& deps, OnInflows on_inflows)
    : deps_(deps),
      on_inflows_(std::move(on_inflows)),
      rates_(deps.home.now()),
      deleted_space_(deps.partitions) {}

void LoadReporter::update(metadata::ImagePtr image) {
    if (std::exchange(image_, std::move(image)) == nullptr) schedule(0);
    report_if_cordon_changed();
}

void LoadReporter::stop() {
    stopped_ = true;
    timer_.reset();
}

void LoadReporter::schedule(size_t replicas) {
    if (stopped_) return;
    // A millisecond for each replica keeps the cost of reports flat.
    const std::chrono::milliseconds interval(std::clamp<size_t>(replicas, 2000, 10'000));
    timer_ = deps_.home.after(interval, [this] { begin_round(); });
}

bool LoadReporter::can_report() const {
    return metadata::balancer_served(*image_) && image_->active(deps_.settings.id);
}

bool LoadReporter::is_cordoned() const {
    const base::BrokerId self = deps_.settings.id;
    // The controller sees a dynamic `*` itself, and without delay when it is removed.
    if (metadata::cordoned_by_wildcard(*image_, self)) return false;
    const config::ConfigView configs(*image_, self, deps_.settings.static_configs);
    return std::ranges::all_of(deps_.partitions.log_dirs(), [&](const std::string& dir) {
        return config::is_cordoned(configs, dir);
    });
}

void LoadReporter::report_if_cordon_changed() {
    if (timer_ != nullptr && can_report() && is_cordoned() != reported_cordoned_) begin_round();
}

void LoadReporter::begin_round() {
    if (!can_report()) return schedule(0);
    timer_.reset();
    sample_shard({image_, deps_.home.now()}, 0);
}

/// Visits the shards in turn, then the pool, as a disk may block, and returns to the home shard.
void LoadReporter::sample_shard(Round round, size_t shard) {
    if (shard == deps_.shards.count())
        return deps_.shards.block([self = shared_from_this(), round = std::move(round)]() mutable {
            self->add_disks(round);
            io::Shard& home = self->deps_.home;
            home.post([self = std::move(self), round = std::move(round)]() mutable {
                self->send(std::move(round));
            });
        });
    deps_.shards.at(shard).post(
        [self = shared_from_this(), round = std::move(round), shard]() mutable {
            self->deps_.partitions.each(
                self->deps_.shards.at(shard),
                [&](const base::TopicPartition& id, size_t, const replication::Partition* p) {
                    if (p == nullptr) return;
                    round.samples.push_back(
                        {id, p->log().size_bytes(), p->traffic().bytes_in, p->traffic().bytes_out});
                });
            self->sample_shard(std::move(round), shard + 1);
        });
}

void LoadReporter::add_disks(Round& round) {
    const base::BrokerId self = deps_.settings.id;
    const config::ConfigView configs(*round.image, self, deps_.settings.static_configs);
    const auto& dirs = deps_.partitions.log_dirs();
    const auto cordoned = [&](const std::string& dir) { return config::is_cordoned(configs, dir); };
    const bool all_cordoned = std::ranges::all_of(dirs, cordoned);
    const DiskSpaces spaces = disk_spaces(deps_.partitions);
    round.request.topics_to_erase = deleted_space_.topics_to_erase(
        *round.image, spaces, configs.broker_int(config::kDeletedTopicMinFree), round.began_ms);
    std::vector<std::string> volumes;
    int64_t total = 0, free = 0;
    for (size_t i = 0; i < dirs.size(); ++i) {
        const auto same = [&](const std::string& other) {
            return deps_.disk.same_volume(dirs[i], other);
        };
        if (deps_.partitions.fenced(i) || (!all_cordoned && cordoned(dirs[i])) ||
            std::ranges::any_of(volumes, same))
            continue;
        const auto& space = spaces[i];
        if (!space) return;
        volumes.push_back(dirs[i]);
        total += static_cast<int64_t>(space->total_bytes);
        free += static_cast<int64_t>(space->free_bytes);
    }
    // A broker whose directories have all failed is full, not unknown.
    round.request.disk_total_bytes = std::max<int64_t>(total, 1);
    round.request.disk_free_bytes = free;
}

void LoadReporter::send(Round round) {
    if (stopped_) return;
    auto rates = rates_.update(round.samples, deps_.home.now());
    on_inflows_(*image_, std::move(rates.recent_inflows));
    round.request.broker_id = deps_.settings.id.value;
    round.request.broker_epoch = round.image->broker(deps_.settings.id)->epoch;
    reported_cordoned_ = is_cordoned();
    round.request.cordoned = reported_cordoned_;
    round.request.partitions = std::move(rates.smoothed);
    // A lost report is not sent again: the next one replaces it.
    constexpr std::chrono::milliseconds timeout{2000};
    deps_.controller.ask(std::move(round.request), timeout, deps_.home,
                         [self = shared_from_this(), replicas = round.samples.size()](const auto&) {
                             self->schedule(replicas);
                             self->report_if_cordon_changed();
                         });
}

}  // namespace broker
