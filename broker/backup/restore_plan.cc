#include "broker/backup/restore_plan.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "absl/strings/str_join.h"
#include "broker/replicas/assignments.h"
#include "common/base/broker_list.h"
#include "common/base/contains.h"
#include "common/config/view.h"
#include "common/io/posix_disk.h"
#include "common/metadata/broker_flags.h"
#include "common/metadata/tier.h"
#include "common/security/rights/acls.h"
#include "services/backup/parallel.h"
#include "services/backup/source_tier.h"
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
                          const OpenBucket& source) {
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
    const auto endpoint = [](const config::Configs& options) {
        return without_last_slash(
            config::ConfigView(options).broker_string(config::bucket_endpoint));
    };
    if (own_bucket_url(settings) == without_last_slash(source.url()) &&
        endpoint(settings.static_configs) == endpoint(source.options()))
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

/// Partitions without records keep their ends, so that the groups' positions stay valid.
base::Status read_indexes(backup::Objects& source, RestorePlan& plan) {
    constexpr size_t threads = 16;
    const auto& entries = plan.manifest.topics();
    std::vector<base::Result<backup::TopicIndex>> indexes(static_cast<size_t>(entries.size()));
    RETURN_IF_ERROR(backup::for_each_parallel(indexes.size(), threads, [&](size_t i) {
        indexes[i] = backup::read_index(source, entries[static_cast<int>(i)]);
        return backup::is_lost(indexes[i].status()) ? base::ok() : indexes[i].status();
    }));
    auto read = indexes.begin();
    for (const auto& entry : entries) {
        const auto topic = plan.image->topic(entry.name());
        if (!topic || std::ssize(topic->partitions) != entry.partitions())
            return base::data_loss("the backup's metadata does not match its topic " +
                                   entry.name());
        const bool is_excluded =
            entry.is_excluded() || backup::is_excluded(*topic, plan.choices.topics);
        if (is_excluded) plan.empty_topics.push_back(entry.name());
        if (!read->ok() && !is_excluded) {
            const std::string gap = "all of " + entry.name() + ": " + base::message(read->status());
            if (!plan.choices.accepts_gaps)
                return base::data_loss("can't restore " + gap + backup::accept_gaps_advice);
            plan.gaps.push_back(gap);
        }
        auto& index = plan.indexes[entry.name()] =
            std::move(*read++).value_or(backup::TopicIndex());
        while (index.partitions_size() < entry.partitions()) index.add_partitions();
        if (is_excluded)
            for (auto& p : *index.mutable_partitions()) backup::drop_records(p.end(), p);
    }
    return base::ok();
}

void add_partitions(const Settings& settings, RestorePlan& plan) {
    for (const auto& [name, index] : plan.indexes) {
        const auto topic = plan.image->topic(name);
        for (const auto& row : topic->partitions) {
            const backup::Partition& p = index.partitions(row->index);
            if (has_replica(*row, settings.id))
                plan.replicas.push_back(
                    {topic, row->index, &p, backup::stored_bytes(p, p.local_start(), p.end())});
            if (settings.id != plan.founder || p.start() >= p.local_start()) continue;
            const bool is_copied = plan.choices.copies_first || !backup::can_serve_from_backup(p);
            (is_copied ? plan.tiers : plan.source_tiers)
                .push_back(
                    {topic, row->index, &p, backup::stored_bytes(p, p.start(), p.local_start())});
        }
    }
}

/// A pattern that selects nothing is probably a typo.
base::Status check_patterns(const RestorePlan& plan) {
    for (const auto* patterns : {&plan.choices.topics.include, &plan.choices.topics.exclude})
        for (const std::string& pattern : *patterns) {
            const auto matches = [filter = config::NameFilter{{pattern}, {}}](const auto& topic) {
                return filter.matches(topic.name());
            };
            if (pattern != "*" && std::ranges::none_of(plan.manifest.topics(), matches))
                return base::invalid("no topic of the backup matches '" + pattern + "'");
        }
    return base::ok();
}

/// Empty for the default, which leaves the cluster's id as release 0.4.0 derives it.
std::string selection_text(config::NameFilter topics) {
    if (topics.exclude.empty() && topics.include == std::vector<std::string>{"*"}) return "";
    std::ranges::sort(topics.include);
    std::ranges::sort(topics.exclude);
    return "\n" + absl::StrJoin(topics.include, ",") + "\n" + absl::StrJoin(topics.exclude, ",");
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
    if (!std::ranges::all_of(settings.log_dirs, [](auto& path) { return path.starts_with('/'); }))
        plan.warnings.emplace_back(
            "log.dirs is a relative path, so the node finds the data only if it starts in this "
            "working directory. A service has its own, such as /var/lib/moldau/node");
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
                                                        RestoreChoices choices,
                                                        const std::string& running_cluster) {
    auto plan = std::make_unique<RestorePlan>();
    plan->choices = std::move(choices);
    const auto& brokers = plan->choices.brokers;
    ASSIGN_OR_RETURN(const auto backed_up, backup::read_image(source.objects(), manifest));
    const auto voters = sorted_voters(settings);
    plan->founder = voters.front();
    plan->target =
        backup::Target::of(fmt::format("{}\n{}\n{}\n{}{}", manifest.cluster_id(), manifest.nonce(),
                                       base::broker_list(voters), own_bucket_url(settings),
                                       selection_text(plan->choices.topics)),
                           brokers.empty() ? default_brokers(settings, *backed_up) : brokers);
    const bool is_late = running_cluster == plan->target.cluster_id &&
                         settings.id != plan->founder &&
                         base::contains(plan->target.brokers, settings.id);
    if (!running_cluster.empty() && !is_late)
        return base::already_exists("cluster " + running_cluster +
                                    " runs at the voters' addresses");
    plan->manifest = std::move(manifest);
    ASSIGN_OR_RETURN(plan->image, backup::restored_image(*backed_up, plan->target));
    RETURN_IF_ERROR(check_target(settings, *plan, source));
    RETURN_IF_ERROR(check_patterns(*plan));
    RETURN_IF_ERROR(read_indexes(source.objects(), *plan));
    add_partitions(settings, *plan);
    RETURN_IF_ERROR(choose_log_dirs(settings, *plan));
    add_restore_warnings(settings, *plan);
    if (own_bucket_url(settings).starts_with(without_last_slash(source.url()) + "/"))
        plan->warnings.emplace_back(
            "bucket.url lies within the backup's, so never delete that whole prefix");
    return plan;
}

}  // namespace broker
