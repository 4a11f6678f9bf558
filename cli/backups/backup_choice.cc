#include "cli/backups/backup_choice.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "cli/node/logging.h"
#include "cli/terminal/time_text.h"
#include "common/base/text_file.h"
#include "common/config/broker_options.h"

namespace cli {
namespace {

base::Result<int64_t> last_backup_before(broker::OpenBucket& bucket, base::TimestampMs time_ms) {
    ASSIGN_OR_RETURN(const auto backups, backup::read_summaries(bucket.objects()));
    // Times are shown in whole seconds.
    constexpr int64_t rounding_ms = 999;
    const auto last = std::find_if(backups.rbegin(), backups.rend(), [&](const auto& one) {
        return !one.error.empty() || one.time_ms <= time_ms + rounding_ms;
    });
    if (last != backups.rend()) {
        if (last->error.empty()) return last->id;
        return base::precondition(
            absl::StrCat("the time of backup ", last->id, " is unknown: ", last->error));
    }
    return base::not_found("no backup in " + bucket.url() + " is from " + utc_text(time_ms) +
                           " or earlier");
}

bool is_store_option(const std::string& name) {
    return name.starts_with("bucket.") && name != config::bucket_key_file;
}

/// The backups are opened with the node's own keys, which the restored cluster needs too.
base::Status use_store_of_file(const std::string& path, config::Configs& options) {
    ASSIGN_OR_RETURN(const std::string text, base::read_text_file(path));
    const auto properties = config::parse_properties(text);
    if (!properties.ok()) return base::invalid(path + " " + base::message(properties.status()));
    std::erase_if(options, [](const auto& option) { return is_store_option(option.first); });
    for (const auto& property : *properties) {
        const std::string value(base::trimmed(property.value));
        if (is_store_option(property.key)) options[property.key] = value;
        else if (property.key == config::bucket_key_file) options.try_emplace(property.key, value);
    }
    return base::ok();
}

/// Brokers use these options later, from another directory.
base::Status check_store_options(config::Configs& options) {
    for (auto& [name, value] : options) {
        if (!is_store_option(name)) continue;
        const base::Option* option = config::broker_options().find(name);
        if (option == nullptr) return base::invalid("there is no option " + name);
        RETURN_IF_ERROR(base::parse(*option, value).status());
        const bool is_path = name.ends_with(".file") ||
                             (name == config::bucket_url && value.find("://") == std::string::npos);
        if (is_path && !value.empty()) value = std::filesystem::absolute(value).lexically_normal();
    }
    return base::ok();
}

}  // namespace

base::Result<std::unique_ptr<broker::OpenBucket>> BackupChoice::open() const {
    log_to_stderr("warning");
    ASSIGN_OR_RETURN(const auto properties, configuration.read());
    config::Configs options = broker::settings_from(properties).static_configs;
    if (!store_file.empty()) RETURN_IF_ERROR(use_store_of_file(store_file, options));
    for (const std::string& argument : store_options) {
        ASSIGN_OR_RETURN(const auto option, parse_set_argument(argument));
        if (!is_store_option(option.first))
            return base::invalid("--from-set takes the bucket.* options, except bucket.key.file");
        options[option.first] = option.second;
    }
    if (!url.empty()) options[config::bucket_url] = url;
    if (options[config::bucket_url].empty())
        return base::invalid(
            "which bucket? Name it with --from, or a broker's options with --config");
    if (!options.contains(config::bucket_key_file))
        return base::invalid(
            "backups are encrypted\nName the key with --set bucket.key.file=FILE, or a broker's "
            "options with --config");
    RETURN_IF_ERROR(check_store_options(options));
    return broker::OpenBucket::open(options);
}

base::Result<backup::Manifest> BackupChoice::find(broker::OpenBucket& bucket) const {
    int64_t id = 0;
    const bool is_id = absl::SimpleAtoi(backup, &id);
    const auto time_ms = parse_time(backup, io::wall_clock());
    if (!is_id && !time_ms && backup != "latest")
        return base::invalid(
            "'" + backup +
            "' is no backup: name an id, 'latest', or a time such as 2h or '2026-03-01 14:30'");
    const auto listed = backup::list_backups(bucket.objects());
    if (!listed.ok())
        return base::Status(
            listed.status().code(),
            base::message(listed.status()) +
                "\nIf the backups have another region, endpoint or credentials than "
                "this configuration, name them with --from-set or --from-config.");
    const std::vector<int64_t>& ids = *listed;
    bucket.wait_out_outages();
    if (ids.empty())
        return base::not_found("there is no backup in " + bucket.url() +
                               "\nName the bucket.url of the cluster that has taken it.");
    if (!is_id) {
        ASSIGN_OR_RETURN(id, time_ms ? last_backup_before(bucket, *time_ms) : ids.back());
    }
    if (!std::ranges::binary_search(ids, id))
        return base::not_found(absl::StrCat("there is no backup ", id, " in ", bucket.url(),
                                            ": the oldest is ", ids.front(), ", and the latest ",
                                            ids.back()));
    return backup::read_manifest(bucket.objects(), id);
}

std::string backup_text(const backup::Manifest& manifest) {
    return absl::StrCat("backup ", manifest.id(), " of cluster ",
                        displayable(manifest.cluster_id()), ", as of ",
                        utc_text(manifest.time_ms()));
}

Json backup_json(const kafka::BackupSummary& one) {
    if (!one.error.empty()) return {{"id", one.id}, {"error", one.error}};
    return {{"id", one.id},
            {"time_ms", one.time_ms},
            {"cluster", one.cluster_id},
            {"topics", one.topics},
            {"partitions", one.partitions},
            {"bytes", one.bytes},
            {"uploaded_bytes", one.uploaded_bytes},
            {"duration_ms", one.duration_ms},
            {"incomplete_partitions", one.incomplete_partitions},
            {"first_gap", one.first_gap.empty() ? Json() : Json(one.first_gap)},
            {"excluded_topics", one.excluded_topics},
            {"error", nullptr}};
}

std::vector<std::string> incomplete_warnings(const backup::Manifest& manifest) {
    constexpr int max_names = 10;
    const int count = manifest.incomplete_partitions_size();
    std::vector<std::string> out;
    for (int i = 0; i < std::min(count, max_names); ++i)
        out.push_back("the backup is incomplete in " + backup::gap_text(manifest, i));
    if (count > max_names)
        out.push_back("and in " + counted(count - max_names, "more partition") +
                      ", which moldau backup verify -o json lists");
    return out;
}

backup::OnBytes ReadProgress::callback() {
    return [this](uint64_t bytes) {
        const std::lock_guard lock(mutex_);
        done_ += bytes;
        const uint64_t percent =
            std::min<uint64_t>(100 * done_ / std::max<uint64_t>(total_, 1), 100);
        // A log gets a line for each new text, so that changes only by tenths.
        const auto shown = static_cast<int64_t>(total_ * (percent / 10) / 10);
        progress_.tell(absl::StrCat(what_, ": ", bytes_text(shown), " of ",
                                    bytes_text(static_cast<int64_t>(total_))),
                       static_cast<int>(percent));
    };
}

}  // namespace cli
