// The part of Conductor that waits for uploads and backups.
#include <algorithm>
#include <optional>

#include "cli/cluster/backups.h"
#include "cli/lab/cluster/offsets.h"
#include "cli/lab/run/conductor.h"
#include "common/kafka/backup_status.h"

namespace lab {

base::Status Conductor::back_up_cluster() {
    RETURN_IF_ERROR(
        perform({.action = FaultAction::back_up_cluster, .topic = load_.options.topics.front()}));
    screen_.note("took a backup");
    return base::ok();
}

/// The load goes on, and pushes those records out of the local retention.
base::Status Conductor::wait_until_tiered(double seconds) {
    const std::string& topic = load_.options.topics.front();
    Offsets ends;
    const auto are_tiered = [&](cli::KafkaClient& client) -> base::Result<bool> {
        if (ends.empty()) {
            ASSIGN_OR_RETURN(ends, end_offsets(client, topic));
            // An empty partition would pass without any upload.
            for (base::Offset& end : ends) end = std::max<base::Offset>(end, 1);
        }
        return have_left_disks(client, topic, ends);
    };
    return poll_cluster(are_tiered, seconds, "not all records have moved to the bucket");
}

base::Status Conductor::wait_for_next_backup(double seconds) {
    std::optional<int64_t> previous;
    const auto is_taken = [&](cli::KafkaClient& client) -> base::Result<bool> {
        ASSIGN_OR_RETURN(const auto state,
                         cli::describe_backups(client, cli::broker_with_backups(client), true));
        if (!state.list_error.empty()) return false;
        const kafka::BackupSummary* const last = kafka::last_good_backup(state);
        const int64_t id = last == nullptr ? 0 : last->id;
        if (!previous) previous = id;
        return id > *previous;
    };
    return poll_cluster(is_taken, seconds, "there is no new backup");
}

base::Status Conductor::wait_for_bucket() {
    constexpr double timeout_seconds = 420;  // above the longest backoff after failures
    base::Status status = wait_until_tiered(timeout_seconds);
    if (status.ok() && scenario_.backups) status = wait_for_next_backup(timeout_seconds);
    if (!status.ok()) failed_ = "uploads go on after the last fault";
    return status;
}

base::Status Conductor::poll_cluster(base::Function<base::Result<bool>(cli::KafkaClient&)> reached,
                                     double seconds, const std::string& what) {
    base::Status polled;
    const auto is_over = [&] {
        bool is_reached = false;
        polled = send_request([&](cli::KafkaClient& client) -> base::Status {
            ASSIGN_OR_RETURN(is_reached, reached(client));
            return base::ok();
        });
        return is_reached || absl::IsCancelled(polled);
    };
    RETURN_IF_ERROR(wait_until(is_over, seconds, what));
    return polled;
}

}  // namespace lab
