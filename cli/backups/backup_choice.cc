#include "cli/backups/backup_choice.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "cli/node/logging.h"
#include "cli/terminal/time_text.h"
#include "common/io/object/location.h"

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

}  // namespace

base::Result<std::unique_ptr<broker::OpenBucket>> BackupChoice::open() const {
    log_to_stderr("warning");
    ASSIGN_OR_RETURN(const auto properties, configuration.read());
    const config::Configs options = broker::settings_from(properties).static_configs;
    const auto own = options.find(config::bucket_url);
    if (url.empty() && (own == options.end() || own->second.empty()))
        return base::invalid(
            "which bucket? Name it with --from, or a broker's options with --config");
    if (!options.contains(config::bucket_key_file))
        return base::invalid(
            "backups are encrypted\nName the key with --set bucket.key.file=FILE, or a broker's "
            "options with --config");
    if (url.empty()) return broker::OpenBucket::open(options, own->second);
    const bool is_path = url.find("://") == std::string::npos;
    return broker::OpenBucket::open(
        options, is_path ? std::filesystem::absolute(url).lexically_normal().string() : url);
}

base::Result<backup::Manifest> BackupChoice::find(broker::OpenBucket& bucket) const {
    int64_t id = 0;
    const bool is_id = absl::SimpleAtoi(backup, &id);
    const auto time_ms = parse_time(backup, io::wall_clock());
    if (!is_id && !time_ms && backup != "latest")
        return base::invalid(
            "'" + backup +
            "' is no backup: name an id, 'latest', or a time such as 2h or '2026-03-01 14:30'");
    ASSIGN_OR_RETURN(const auto ids, backup::list_backups(bucket.objects()));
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
            {"error", nullptr}};
}

std::string incomplete_warning(const backup::Manifest& manifest) {
    constexpr size_t max_names = 10;
    const auto& names = manifest.incomplete_partitions();
    if (names.empty()) return "";
    return "the backup lacks the oldest records of " +
           abridged({names.begin(), names.end()}, max_names) +
           ", which were deleted while it was taken";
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
