#include "broker/backup/node_restore.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "absl/random/random.h"
#include "broker/backup/restore_marker.h"
#include "broker/backup/restore_progress.h"
#include "broker/membership/formation.h"
#include "broker/membership/stopped_node.h"
#include "broker/shard/topic_rules.h"
#include "common/base/contains.h"
#include "common/base/file.h"
#include "common/io/posix_disk.h"
#include "common/metadata/delta.h"
#include "common/metadata/records.h"
#include "common/metadata/restored_ids.h"
#include "common/metadata/tier.h"
#include "controller/quorum/recovery.h"
#include "services/backup/parallel.h"
#include "services/backup/restored_log.h"
#include "services/backup/restored_tier.h"
#include "services/backup/source_tier.h"
#include "spdlog/fmt/fmt.h"
#include "storage/destroy.h"
#include "storage/store/rocks_store.h"

namespace broker {

namespace {

using replication::Partitions;

constexpr size_t kRestoreThreads = 4, kManifestThreads = 16;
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
    return OpenBucket::open(settings.static_configs);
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

    base::Result<std::vector<std::string>> run() {
        RETURN_IF_ERROR(check_store_owner(settings_.metadata_dir));
        ASSIGN_OR_RETURN(const auto directories, Directories::open(*disk_, settings_));
        RETURN_IF_ERROR(check_blank(settings_));
        RETURN_IF_ERROR(claim_own_bucket());
        RETURN_IF_ERROR(begin());
        RETURN_IF_ERROR(backup::for_each_parallel(
            plan_.replicas.size(), kRestoreThreads,
            [this](size_t i) { return write_replica(plan_.replicas[i]); }));
        ASSIGN_OR_RETURN(const auto image, write_tiers());
        // A restore that fails from here on starts over, as it may have written metadata.
        ASSIGN_OR_RETURN(auto gaps, progress().end());
        gaps.insert(gaps.end(), plan_.gaps.begin(), plan_.gaps.end());
        RETURN_IF_ERROR(
            settings_.id == plan_.founder
                ? write_metadata(image)
                : open_metadata_log(*store_, settings_, plan_.target.cluster_id).status());
        store_.reset();
        RETURN_IF_ERROR(directories->belong_to(
            plan_.target.cluster_id,
            metadata::restored_log_dir_id(plan_.target.cluster_id, settings_.id)));
        if (own_) RETURN_IF_ERROR(own_->objects().put_unchanged(restored_node_key(settings_), {}));
        RETURN_IF_ERROR(disk_->remove(restore_marker_path(settings_)));
        RETURN_IF_ERROR(disk_->sync_directory(settings_.metadata_dir));
        return gaps;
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
                "\nIf an earlier run or another node has begun a restore there, use its "
                "--backup, --brokers, --include and --exclude.");
        ASSIGN_OR_RETURN(bucket_id_, id);
        own_->wait_out_outages();
        return base::ok();
    }

    using Step = RestoreProgress::Step;

    RestoreProgress progress() const { return RestoreProgress(*store_); }

    /// Continues an unfinished restore of the same cluster, and removes any other.
    base::Status begin() {
        const std::string marker = restore_marker_path(settings_);
        const std::string store = Directories::store_path(settings_);
        if (base::read_file(marker).value_or("") == plan_.target.cluster_id) {
            store_ = storage::open_rocks_store(store).value_or(nullptr);
            is_resumed_ = store_ && progress().has_any().value_or(false);
            if (is_resumed_) return base::ok();
            store_.reset();
        }
        RETURN_IF_ERROR(io::replace_file(*disk_, marker, {}));
        ASSIGN_OR_RETURN(const auto paths, data_paths(*disk_, settings_));
        for (const std::string& path : paths) RETURN_IF_ERROR(disk_->remove_all(path));
        ASSIGN_OR_RETURN(store_, storage::open_rocks_store(store));
        return io::replace_file(*disk_, marker, base::as_bytes(plan_.target.cluster_id));
    }

    static std::string name_of(const RestorePlan::Partition& p) {
        return fmt::format("{}-{}", p.topic->name, p.index);
    }

    static base::Status in_partition(const RestorePlan::Partition& p, const base::Status& status) {
        if (status.ok() || base::message(status).ends_with(backup::accept_gaps_advice))
            return status;
        return {status.code(), "can't restore " + name_of(p) + ": " + base::message(status)};
    }

    backup::PartitionReader reader_of(const RestorePlan::Partition& p) const {
        const auto on_gap = [this, &p](const backup::Chunk& chunk,
                                       const base::Status& cause) -> base::Status {
            ASSIGN_OR_RETURN(
                const std::string gap,
                backup::describe_gap(source_.objects(), plan_.manifest, name_of(p), chunk, cause));
            if (plan_.choices.accepts_gaps) return progress().add_gap(gap);
            return base::data_loss("can't restore " + gap + backup::accept_gaps_advice);
        };
        return {source_.objects(), *p.stored, on_bytes_, on_gap};
    }

    /// The earlier run may have chosen another log directory.
    base::Status remove_unfinished(const storage::Log::Place& place) const {
        for (const std::string& dir : settings_.log_dirs)
            if (const std::string path = dir + "/" + Partitions::directory_name(place.id);
                disk_->exists(path))
                RETURN_IF_ERROR(disk_->remove_all(path));
        storage::WriteBatch rows;
        RETURN_IF_ERROR(storage::remove_rows(place, rows));
        return store_->write(rows, storage::Store::Durability::buffered);
    }

    base::Status write_replica(const RestorePlan::Partition& p) const {
        const base::TopicPartition id{p.topic->id, p.index};
        ASSIGN_OR_RETURN(const auto finished, progress().find(Step::replica, id));
        if (finished) {
            on_bytes_(p.bytes);
            return base::ok();
        }
        const config::ConfigView configs(*plan_.image, settings_.id, settings_.static_configs);
        const storage::Log::Place place{
            .directory = p.log_dir + "/" + Partitions::directory_name(id),
            .id = id,
            .disk = disk_.get(),
            .store = store_.get()};
        if (is_resumed_) RETURN_IF_ERROR(remove_unfinished(place));
        const auto log =
            storage::Log::open(place, partition_settings(configs, *p.topic).log, io::wall_clock());
        if (!log.ok()) return in_partition(p, log.status());
        RETURN_IF_ERROR(in_partition(p, backup::restore_log(reader_of(p), *p.topic, p.index,
                                                            plan_.manifest.time_ms(), **log)));
        return progress().finish(Step::replica, id);
    }

    base::Result<metadata::v1::Record> write_tier(const RestorePlan::Partition& p,
                                                  bool copies) const {
        const base::TopicPartition id{p.topic->id, p.index};
        ASSIGN_OR_RETURN(const auto finished, progress().find(Step::tier, id));
        metadata::v1::Record record;
        if (finished && record.ParseFromString(*finished) &&
            (!copies || record.tier().source_bytes() == 0)) {
            if (copies) on_bytes_(p.bytes);
            return record;
        }
        const backup::TierTarget target{own_->objects(), bucket_id_, random_number,
                                        io::wall_clock()};
        const auto tier = copies ? backup::restore_tier(reader_of(p), id, target)
                                 : backup::refer_to_backup(*p.stored, id, target);
        RETURN_IF_ERROR(in_partition(p, tier.status()));
        record = metadata::tier_record(id, *tier);
        RETURN_IF_ERROR(progress().finish(Step::tier, id, record.SerializeAsString()));
        return record;
    }

    base::Status add_tiers(const std::vector<RestorePlan::Partition>& tiers, bool copies,
                           metadata::Delta& delta) const {
        std::vector<metadata::v1::Record> records(tiers.size());
        const size_t threads = copies ? kRestoreThreads : kManifestThreads;
        RETURN_IF_ERROR(
            backup::for_each_parallel(tiers.size(), threads, [&](size_t i) -> base::Status {
                ASSIGN_OR_RETURN(records[i], write_tier(tiers[i], copies));
                return base::ok();
            }));
        for (const auto& record : records) RETURN_IF_ERROR(delta.replay(record));
        return base::ok();
    }

    /// Returns the image with the tiers.
    base::Result<metadata::ImagePtr> write_tiers() const {
        if (plan_.tiers.empty() && plan_.source_tiers.empty()) return plan_.image;
        if (!own_)
            return base::precondition("the backup has tiered records, which need a bucket.url");
        const base::Bytes description =
            BackupSource::describe(source_.options(), backup::manifest_key(plan_.manifest.id()));
        if (!plan_.source_tiers.empty())
            RETURN_IF_ERROR(
                own_->objects().put(BackupSource::description_key, description).status());
        metadata::Delta delta(plan_.image);
        RETURN_IF_ERROR(add_tiers(plan_.source_tiers, false, delta));
        RETURN_IF_ERROR(add_tiers(plan_.tiers, true, delta));
        return delta.apply();
    }

    base::Result<metadata::ImagePtr> with_restore_options(const metadata::ImagePtr& image) const {
        // Records that are older than an earlier restore keep its pause too.
        const config::Configs no_file;
        const base::RetentionPause earlier =
            config::retention_pause(config::ConfigView(*image, metadata::kNoBroker, no_file));
        const base::TimestampMs start_ms = std::max<int64_t>(
            plan_.manifest.time_ms() - std::max<int64_t>(earlier.end_ms - earlier.start_ms, 0), 0);
        const std::map<std::string, std::optional<std::string>> options{
            {config::retention_pause_start_ms, std::to_string(start_ms)},
            {config::retention_pause_end_ms, std::nullopt},  // until the first start
            {config::restore_accept_gaps,
             plan_.choices.accepts_gaps ? std::optional("true") : std::nullopt}};
        metadata::Delta delta(image);
        for (const auto& [name, value] : options)
            RETURN_IF_ERROR(
                delta.replay(metadata::broker_config_record(metadata::kNoBroker, name, value)));
        return delta.apply();
    }

    /// As after a forced recovery, this node is the only voter, and the others get their votes as
    /// they join.
    base::Status write_metadata(const metadata::ImagePtr& with_tiers) const {
        ASSIGN_OR_RETURN(const auto image, with_restore_options(with_tiers));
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
    bool is_resumed_ = false;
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

base::Result<std::vector<std::string>> restore_node(const Settings& settings, OpenBucket& source,
                                                    const RestorePlan& plan,
                                                    const backup::OnBytes& on_bytes) {
    return NodeRestore(settings, source, plan, on_bytes).run();
}

}  // namespace broker
