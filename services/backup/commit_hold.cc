#include "services/backup/commit_hold.h"

#include <utility>

#include "common/base/contains.h"
#include "common/metadata/internal_topics.h"
#include "fmt/core.h"

namespace backup {

base::Result<kafka::CutBackupResponse> call_broker(Cluster& cluster, base::BrokerId broker,
                                                   kafka::CutBackupRequest request) {
    ASSIGN_OR_RETURN(auto response, cluster.call(broker, std::move(request)));
    if (response.error_code == kafka::ErrorCode::none) return response;
    return absl::AbortedError(
        fmt::format("broker {}: {}", broker.value, response.error_message.value_or("")));
}

CommitHold::CommitHold(Cluster& cluster, const metadata::Image& image,
                       std::chrono::milliseconds max_hold)
    : cluster_(cluster), id_{cluster.random(), cluster.random()}, max_hold_(max_hold) {
    if (const auto topic = image.topic(metadata::transactions_topic))
        for (const auto& p : topic->partitions) coordinators_[p->leader].insert(p->index);
}

void CommitHold::begin(base::InstantMs deadline) {
    for (int64_t retries = 0;; ++retries) {
        unsettled_.clear();
        const bool have_all_responded = send(kafka::CutBackupRequest::Action::hold_commits);
        const std::chrono::milliseconds delay(kDrainBackoff.delay_ms(retries));
        if (unsettled_.empty() || !have_all_responded ||
            cluster_.now() + delay.count() >= deadline || !cluster_.sleep(delay).ok())
            return;
    }
}

void CommitHold::end() { send(kafka::CutBackupRequest::Action::release_commits); }

bool CommitHold::send(kafka::CutBackupRequest::Action action) {
    bool have_all_responded = true;
    for (const auto& [broker, partitions] : coordinators_) {
        std::vector<int32_t> listed;
        if (broker != metadata::kNoBroker) {
            auto response = call_broker(cluster_, broker,
                                        {id_, action, static_cast<int32_t>(max_hold_.count())});
            if (response.ok()) listed = std::move(response->coordinators);
            else have_all_responded = false;
        }
        for (const int32_t partition : partitions)
            if (!base::contains(listed, partition)) unsettled_.insert(partition);
    }
    return have_all_responded;
}

}  // namespace backup
