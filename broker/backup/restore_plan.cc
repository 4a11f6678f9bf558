#include "broker/backup/restore_plan.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "broker/replicas/assignments.h"
#include "common/base/broker_list.h"
#include "common/base/contains.h"
#include "common/config/view.h"
#include "common/io/posix_disk.h"
#include "common/metadata/broker_flags.h"
#include "common/metadata/tier.h"
#include "common/security/rights/acls.h"
#include "spdlog/fmt/fmt.h"

namespace broker {

namespace {

std::string without_last_slash(std::string url) {
    while (url.ends_with('/')) url.pop_back();
    return url;
}

std::string own_bucket_url(const Settings& settings) {
    return without_last_slash(
        config::ConfigView(settings.static_configs).broker_string(config::bucket_url));
}

std::vector<base::BrokerId> default_brokers(const Settings& settings,
                                            const metadata::Image& backed_up) {
    if (settings.cluster.voters.empty()) return {settings.id};
    std::vector<base::BrokerId> ids;
    for (const auto& [id, broker] : backed_up.brokers())
        if (!metadata::has_left(backed_up, id)) ids.push_back(id);
    return ids;
}

std::vector<base::BrokerId> sorted_voters(const Settings& settings) {
    std::vector<base::BrokerId> ids;
    for (const auto& voter : settings.cluster.voters) ids.push_back(voter.id);
    if (ids.empty()) ids.push_back(settings.id);
    std::ranges::sort(ids);
    return ids;
}

base::Status check_target(const Settings& settings, const RestorePlan& plan,
                          const std::string& source_url) {
    const bool is_listed = base::contains(plan.target.brokers, settings.id);
    if (settings.cluster.broker != is_listed)
        return base::precondition(fmt::format(
            "node {} is {} broker, but the restored cluster's brokers are {}\nName them with "
            "--brokers, the same on every node.",
            settings.id.value, settings.cluster.broker ? "a" : "no",
            base::broker_list(plan.target.brokers)));
    if (!settings.cluster_id.empty() && settings.cluster_id != plan.target.cluster_id)
        return base::precondition(
            "a restored cluster has a new id\nRemove cluster.id, or set it to " +
            plan.target.cluster_id);
    if (own_bucket_url(settings) == without_last_slash(source_url))
        return base::precondition(
            "bucket.url is the backup's, which a restore never changes\nGive the restored cluster "
            "another prefix or folder.");
    const bool has_tiers = config::ConfigView(settings.static_configs)
                               .broker_bool(config::remote_storage_system_enable) &&
                           !own_bucket_url(settings).empty();
    for (const auto& [name, topic] : plan.image->topics())
        if (!has_tiers && metadata::is_tiered(*topic->configs))
            return base::precondition(
                "topic " + name +
                " is tiered\nSet remote.log.storage.system.enable=true and a new "
                "bucket.url on all nodes, also on those that are only controllers.");
    return base::ok();
}

base::Status add_partitions(const Settings& settings, backup::Objects& source, RestorePlan& plan) {
    for (const auto& entry : plan.manifest.topics()) {
        const auto topic = plan.image->topic(entry.name());
        if (!topic || std::ssize(topic->partitions) != entry.partitions())
            return base::data_loss("the backup's metadata does not match its topic " +
                                   entry.name());
        backup::TopicIndex& index = plan.indexes[entry.name()];
        ASSIGN_OR_RETURN(index, backup::read_index(source, entry));
        for (const auto& row : topic->partitions) {
            const backup::Partition& p = index.partitions(row->index);
            if (has_replica(*row, settings.id))
                plan.replicas.push_back(
                    {topic, row->index, &p, backup::stored_bytes(p, p.local_start(), p.end())});
            if (settings.id == plan.founder && p.start() < p.local_start())
                plan.tiers.push_back(
                    {topic, row->index, &p, backup::stored_bytes(p, p.start(), p.local_start())});
        }
    }
    return base::ok();
}

base::Result<int64_t> free_bytes_at(std::filesystem::path path) {
    path = std::filesystem::absolute(path);
    for (std::error_code error; !std::filesystem::exists(path, error) && path.has_relative_path();)
        path = path.parent_path();
    ASSIGN_OR_RETURN(const uint64_t bytes, io::posix_disk()->free_bytes(path));
    return static_cast<int64_t>(bytes);
}

/// The largest first, each where most space is left. Empty ones take turns.
base::Status choose_log_dirs(const Settings& settings, RestorePlan& plan) {
    std::vector<int64_t> room;
    for (const std::string& dir : settings.log_dirs) {
        ASSIGN_OR_RETURN(room.emplace_back(), free_bytes_at(dir));
    }
    std::ranges::stable_sort(plan.replicas, std::greater(), &RestorePlan::Partition::bytes);
    for (auto& replica : plan.replicas) {
        const auto largest = std::ranges::max_element(room);
        replica.log_dir = settings.log_dirs[static_cast<size_t>(largest - room.begin())];
        *largest -= static_cast<int64_t>(replica.bytes) + 1;
    }
    if (const auto smallest = std::ranges::min_element(room); *smallest < 0)
        plan.warnings.push_back(fmt::format(
            "{} has {} bytes too little free space",
            settings.log_dirs[static_cast<size_t>(smallest - room.begin())], -*smallest));
    return base::ok();
}

void add_restore_warnings(const Settings& settings, RestorePlan& plan) {
    const metadata::Image& image = *plan.image;
    if (image.had_users() || !image.scram_users().empty() || !image.acls()->matching({}).empty())
        plan.warnings.emplace_back(
            "users, passwords, tokens and ACLs are as they were then: revoke again what was "
            "revoked since");
    if (!settings.authorizer && !image.acls()->matching({}).empty())
        plan.warnings.emplace_back(
            "the backup has ACLs, but this node has no authorizer.class.name, so it allows "
            "everything");
    if (!image.links().empty())
        plan.warnings.emplace_back(
            "links are paused, and need the old cluster's link secret: moldau link resume NAME");
}

}  // namespace

uint64_t total_bytes(const std::vector<RestorePlan::Partition>& partitions) {
    uint64_t bytes = 0;
    for (const auto& partition : partitions) bytes += partition.bytes;
    return bytes;
}

base::Result<std::unique_ptr<RestorePlan>> plan_restore(const Settings& settings,
                                                        OpenBucket& source,
                                                        backup::Manifest manifest,
                                                        std::vector<base::BrokerId> brokers,
                                                        const std::string& running_cluster) {
    auto plan = std::make_unique<RestorePlan>();
    ASSIGN_OR_RETURN(const auto backed_up, backup::read_image(source.objects(), manifest));
    const auto voters = sorted_voters(settings);
    plan->founder = voters.front();
    plan->target = backup::Target::of(
        fmt::format("{}\n{}\n{}\n{}", manifest.cluster_id(), manifest.nonce(),
                    base::broker_list(voters), own_bucket_url(settings)),
        brokers.empty() ? default_brokers(settings, *backed_up) : std::move(brokers));
    const bool is_late = running_cluster == plan->target.cluster_id &&
                         settings.id != plan->founder &&
                         base::contains(plan->target.brokers, settings.id);
    if (!running_cluster.empty() && !is_late)
        return base::already_exists("cluster " + running_cluster +
                                    " runs at the voters' addresses");
    plan->manifest = std::move(manifest);
    ASSIGN_OR_RETURN(plan->image, backup::restored_image(*backed_up, plan->target));
    RETURN_IF_ERROR(check_target(settings, *plan, source.url()));
    RETURN_IF_ERROR(add_partitions(settings, source.objects(), *plan));
    RETURN_IF_ERROR(choose_log_dirs(settings, *plan));
    add_restore_warnings(settings, *plan);
    return plan;
}

}  // namespace broker
