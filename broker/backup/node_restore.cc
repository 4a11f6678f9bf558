#include "broker/backup/node_restore.h"

#include <utility>
#include <vector>

#include "absl/random/random.h"
#include "broker/backup/restore_marker.h"
#include "broker/membership/formation.h"
#include "broker/membership/stopped_node.h"
#include "broker/shard/topic_rules.h"
#include "common/base/contains.h"
#include "common/io/posix_disk.h"
#include "common/metadata/delta.h"
#include "common/metadata/records.h"
#include "common/metadata/restored_ids.h"
#include "common/metadata/tier.h"
#include "controller/quorum/recovery.h"
#include "services/backup/parallel.h"
#include "services/backup/restored_log.h"
#include "services/backup/restored_tier.h"
#include "spdlog/fmt/fmt.h"
#include "storage/store/rocks_store.h"

namespace broker {

namespace {

using replication::Partitions;

constexpr size_t kRestoreThreads = 4;
const std::string kRestoredNodesFolder = "restored-nodes/";

uint64_t random_number() { return absl::Uniform<uint64_t>(absl::BitGen()); }

std::string restored_node_key(const Settings& settings) {
    return kRestoredNodesFolder + std::to_string(settings.id.value);
}

/// Null if the restored cluster has none.
base::Result<std::unique_ptr<OpenBucket>> open_own_bucket(const Settings& settings) {
    const std::string url =
        config::ConfigView(settings.static_configs).broker_string(config::bucket_url);
    if (url.empty()) return nullptr;
    return OpenBucket::open(settings.static_configs, url);
}

/// The store and the partitions' directories.
base::Result<std::vector<std::string>> data_paths(io::Disk& disk, const Settings& settings) {
    std::vector<std::string> paths;
    if (const std::string store = Directories::store_path(settings); disk.exists(store))
        paths.push_back(store);
    for (const std::string& dir : settings.log_dirs) {
        if (!disk.exists(dir)) continue;
        ASSIGN_OR_RETURN(const auto names, disk.list(dir));
        for (const std::string& name : names)
            if (Partitions::parse_directory_name(name))
                paths.push_back(fmt::format("{}/{}", dir, name));
    }
    return paths;
}

class NodeRestore {
  public:
    NodeRestore(const Settings& settings, OpenBucket& source, const RestorePlan& plan,
                const backup::OnBytes& on_bytes)
        : settings_(settings), source_(source), plan_(plan), on_bytes_(on_bytes) {}

    base::Status run() {
        RETURN_IF_ERROR(check_store_owner(settings_.metadata_dir));
        ASSIGN_OR_RETURN(const auto directories, Directories::open(*disk_, settings_));
        RETURN_IF_ERROR(check_blank(settings_));
        RETURN_IF_ERROR(claim_own_bucket());
        RETURN_IF_ERROR(begin());
        RETURN_IF_ERROR(backup::for_each_parallel(
            plan_.replicas.size(), kRestoreThreads,
            [this](size_t i) { return write_replica(plan_.replicas[i]); }));
        // Either ends with a synced write, which makes the logs' rows durable too.
        RETURN_IF_ERROR(
            settings_.id == plan_.founder
                ? write_metadata()
                : open_metadata_log(*store_, settings_, plan_.target.cluster_id).status());
        store_.reset();
        RETURN_IF_ERROR(directories->belong_to(
            plan_.target.cluster_id,
            metadata::restored_log_dir_id(plan_.target.cluster_id, settings_.id)));
        if (own_) RETURN_IF_ERROR(own_->objects().put_unchanged(restored_node_key(settings_), {}));
        RETURN_IF_ERROR(disk_->remove(restore_marker_path(settings_)));
        return disk_->sync_directory(settings_.metadata_dir);
    }

  private:
    base::Status claim_own_bucket() {
        ASSIGN_OR_RETURN(own_, open_own_bucket(settings_));
        if (!own_) return base::ok();
        const auto id = own_->objects().claim(plan_.target.cluster_id,
                                              static_cast<int64_t>(random_number() >> 1U));
        if (absl::IsFailedPrecondition(id.status()))
            return base::precondition(
                base::message(id.status()) +
                "\nIf another node was just restored there, use its --backup and --brokers.");
        ASSIGN_OR_RETURN(bucket_id_, id);
        return base::ok();
    }

    /// Removes what an unfinished restore has left.
    base::Status begin() {
        RETURN_IF_ERROR(io::replace_file(*disk_, restore_marker_path(settings_), {}));
        ASSIGN_OR_RETURN(const auto paths, data_paths(*disk_, settings_));
        for (const std::string& path : paths) RETURN_IF_ERROR(disk_->remove_all(path));
        ASSIGN_OR_RETURN(store_, storage::open_rocks_store(Directories::store_path(settings_)));
        return base::ok();
    }

    static base::Status in_partition(const RestorePlan::Partition& p, const base::Status& status) {
        if (status.ok()) return status;
        return {status.code(), fmt::format("can't restore {}-{}: {}", p.topic->name, p.index,
                                           base::message(status))};
    }

    base::Status write_replica(const RestorePlan::Partition& p) const {
        const base::TopicPartition id{p.topic->id, p.index};
        const config::ConfigView configs(*plan_.image, settings_.id, settings_.static_configs);
        const storage::Log::Place place{
            .directory = p.log_dir + "/" + Partitions::directory_name(id),
            .id = id,
            .disk = disk_.get(),
            .store = store_.get()};
        const auto log =
            storage::Log::open(place, partition_settings(configs, *p.topic).log, io::wall_clock());
        if (!log.ok()) return in_partition(p, log.status());
        return in_partition(
            p, backup::restore_log({source_.objects(), *p.stored, on_bytes_}, *p.topic, p.index,
                                   plan_.manifest.time_ms(), **log));
    }

    base::Result<metadata::ImagePtr> write_tiers() const {
        if (!plan_.tiers.empty() && !own_)
            return base::precondition("the backup has tiered records, which need a bucket.url");
        std::vector<base::Tier> tiers(plan_.tiers.size());
        RETURN_IF_ERROR(backup::for_each_parallel(tiers.size(), kRestoreThreads, [&](size_t i) {
            const RestorePlan::Partition& p = plan_.tiers[i];
            auto tier = backup::restore_tier(
                {source_.objects(), *p.stored, on_bytes_}, {p.topic->id, p.index},
                {own_->objects(), bucket_id_, random_number, io::wall_clock()});
            if (tier.ok()) tiers[i] = *tier;
            return in_partition(p, tier.status());
        }));
        metadata::Delta delta(plan_.image);
        for (size_t i = 0; i < tiers.size(); ++i)
            RETURN_IF_ERROR(delta.replay(
                metadata::tier_record({plan_.tiers[i].topic->id, plan_.tiers[i].index}, tiers[i])));
        return delta.apply();
    }

    /// As after a forced recovery, this node is the only voter, and the others get their votes as
    /// they join.
    base::Status write_metadata() const {
        ASSIGN_OR_RETURN(const auto image, write_tiers());
        raft::Configuration voters;
        for (const auto& voter : settings_.cluster.voters)
            voters.voters[{voter.id.value, {}}] = voter.address;
        const raft::Recovery recovery{.number = 1, .founder = new_member(settings_)};
        return quorum::write_recovered_log(
            *store_, recovery, *image,
            quorum::recovered_configuration(voters, recovery.founder, settings_.cluster.address));
    }

    const Settings& settings_;
    OpenBucket& source_;
    const RestorePlan& plan_;
    const backup::OnBytes& on_bytes_;
    const std::shared_ptr<io::Disk> disk_ = io::posix_disk();
    std::unique_ptr<OpenBucket> own_;
    int64_t bucket_id_ = 0;
    std::unique_ptr<storage::Store> store_;
};

}  // namespace

base::Status check_blank(const Settings& settings) {
    RETURN_IF_ERROR(check_settings(settings));
    const auto disk = io::posix_disk();
    if (disk->exists(restore_marker_path(settings))) return base::ok();
    ASSIGN_OR_RETURN(const bool is_new, Directories::inspect(*disk, settings));
    ASSIGN_OR_RETURN(const auto paths, data_paths(*disk, settings));
    if (is_new && paths.empty()) return base::ok();
    return base::already_exists(fmt::format("node {} has data in {}", settings.id.value,
                                            paths.empty() ? settings.metadata_dir : paths.front()));
}

base::Result<std::string> check_first_restore(const Settings& settings) {
    ASSIGN_OR_RETURN(const auto own, open_own_bucket(settings));
    if (own && !io::posix_disk()->exists(restore_marker_path(settings))) {
        ASSIGN_OR_RETURN(const auto restored, own->objects().list(kRestoredNodesFolder));
        if (base::contains(restored, restored_node_key(settings)))
            return base::already_exists(fmt::format(
                "node {} has been restored with this bucket.url before", settings.id.value));
    }
    ASSIGN_OR_RETURN(const auto replies, probe_peers(settings, new_member(settings), {}));
    for (const auto& [id, reply] : replies)
        if (reply.ok() && !reply->cluster_id.empty()) return reply->cluster_id;
    return "";
}

base::Status restore_node(const Settings& settings, OpenBucket& source, const RestorePlan& plan,
                          const backup::OnBytes& on_bytes) {
    return NodeRestore(settings, source, plan, on_bytes).run();
}

}  // namespace broker
