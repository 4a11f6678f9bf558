#include "services/backup/cut.h"

#include <algorithm>
#include <set>
#include <utility>

#include "common/base/backoff.h"
#include "common/metadata/internal_topics.h"
#include "fmt/core.h"

namespace backup {

namespace {

using Action = kafka::CutBackupRequest::Action;
using Coordinators = std::map<base::BrokerId, std::set<int32_t>>;

constexpr int32_t kPauseMs = 120'000;
constexpr base::InstantMs kExtendPauseEveryMs = 20'000;
constexpr base::Backoff kDrainBackoff{1, 16};

/// In the order in which their ends are read, as each refers to records of the next.
enum class Stage : uint8_t { positions, records, schemas, skipped };

Stage stage_of(const metadata::Topic& topic) {
    if (topic.name == metadata::transactions_topic) return Stage::skipped;
    if (topic.name == metadata::offsets_topic || topic.name == metadata::share_state_topic)
        return Stage::positions;
    return metadata::is_registry_topic(topic) ? Stage::schemas : Stage::records;
}

base::Result<kafka::CutBackupResponse> call_broker(Cluster& cluster, base::BrokerId broker,
                                                   kafka::CutBackupRequest request) {
    ASSIGN_OR_RETURN(auto response, cluster.call(broker, std::move(request)));
    if (response.error_code == kafka::ErrorCode::none) return response;
    return absl::AbortedError(
        fmt::format("broker {}: {}", broker.value, response.error_message.value_or("")));
}

base::Status check_leaders(const metadata::Image& image) {
    for (const auto& [name, topic] : image.topics())
        for (const auto& p : topic->partitions)
            if (p->leader == metadata::kNoBroker)
                return absl::AbortedError(partition_name(*topic, p->index) + " has no leader");
    return base::ok();
}

/// Clients' topics may come and go. After any other change, an end or a hold may be a deposed
/// leader's, a position may be of an earlier topic, or an undeleted topic would count as empty.
base::Status check_changes(const metadata::Image& before, const metadata::Image& after) {
    for (const auto& [name, topic] : after.topics()) {
        const auto namesake = before.topic(name);
        const bool may_grow =
            stage_of(*topic) == Stage::records && (!namesake || namesake->id == topic->id);
        for (const auto& p : topic->partitions) {
            const auto* old = before.partition({topic->id, p->index});
            if (old != nullptr ? old->leader_epoch != p->leader_epoch
                               : !may_grow || p->leader_epoch > 0)
                return absl::AbortedError(partition_name(*topic, p->index) +
                                          " has changed its leader during the cut");
        }
    }
    return check_leaders(after);
}

/// Returns them in the order of the request.
base::Result<std::vector<Ends>> list_ends(Cluster& cluster, base::BrokerId leader,
                                          const kafka::CutBackupRequest& request) {
    ASSIGN_OR_RETURN(auto response, call_broker(cluster, leader, request));
    size_t count = 0;
    for (const auto& topic : request.topics) count += topic.partitions.size();
    response.ends.resize(count, {.error_code = kafka::ErrorCode::unknown_server_error});
    return std::move(response.ends);
}

base::Status check_ends(const Ends& ends, const metadata::Topic& topic,
                        const metadata::Partition& p) {
    if (ends.error_code == kafka::ErrorCode::none) return base::ok();
    return absl::AbortedError(fmt::format("can't read the end of {} from broker {}: {}",
                                          partition_name(topic, p.index), p.leader.value,
                                          kafka::name(ends.error_code)));
}

base::Status check_ends(const Cut& cut) {
    for (const auto& [id, ends] : cut.ends) {
        const metadata::Topic& topic = *cut.image->topic(id);
        for (size_t i = 0; i < ends.size(); ++i)
            RETURN_IF_ERROR(check_ends(ends[i], topic, *topic.partitions[i]));
    }
    return base::ok();
}

/// Requests the ends that have an error.
base::Status read_missing_ends(Cluster& cluster, Cut& cut) {
    std::map<base::BrokerId, kafka::CutBackupRequest> requests;
    for (const auto& [id, ends] : cut.ends) {
        const metadata::Topic& topic = *cut.image->topic(id);
        for (size_t i = 0; i < ends.size(); ++i) {
            if (ends[i].error_code == kafka::ErrorCode::none) continue;
            const metadata::Partition& p = *topic.partitions[i];
            auto& topics = requests[p.leader].topics;
            if (topics.empty() || topics.back().name != topic.name) topics.push_back({topic.name});
            topics.back().partitions.push_back({p.index, p.leader_epoch});
        }
    }
    for (const auto& [leader, request] : requests) {
        ASSIGN_OR_RETURN(const auto ends, list_ends(cluster, leader, request));
        auto next = ends.begin();
        for (const auto& topic : request.topics)
            for (const auto& p : topic.partitions)
                cut.ends[cut.image->topic(topic.name)->id][static_cast<size_t>(p.index)] = *next++;
    }
    return base::ok();
}

/// Forgets the ends of deleted topics.
base::Status update_image(Cluster& cluster, Cut& cut) {
    ASSIGN_OR_RETURN(auto image, cluster.newest_image());
    RETURN_IF_ERROR(check_changes(*cut.image, *image));
    cut.image = std::move(image);
    std::erase_if(cut.ends, [&](const auto& entry) { return !cut.image->topic(entry.first); });
    return base::ok();
}

/// Gives `ends` to the stage's partitions that have none yet.
void add_partitions(Stage stage, const Ends& ends, Cut& cut) {
    for (const auto& [name, topic] : cut.image->topics())
        if (stage_of(*topic) == stage) cut.ends[topic->id].resize(topic->partitions.size(), ends);
}

/// Retries, as the leader of a new partition may not have opened it yet.
base::Status read_stage(Cluster& cluster, Stage stage, base::InstantMs deadline, Cut& cut) {
    add_partitions(stage, {.error_code = kafka::ErrorCode::operation_not_attempted}, cut);
    for (int64_t retries = 0;; ++retries) {
        RETURN_IF_ERROR(read_missing_ends(cluster, cut));
        if (auto status = check_ends(cut); status.ok() || cluster.now() >= deadline) return status;
        RETURN_IF_ERROR(cluster.sleep(std::chrono::milliseconds(kDrainBackoff.delay_ms(retries))));
        RETURN_IF_ERROR(update_image(cluster, cut));
    }
}

base::Status read_stages(Cluster& cluster, base::InstantMs deadline, Cut& cut) {
    RETURN_IF_ERROR(read_stage(cluster, Stage::positions, deadline, cut));
    // Neither a position nor a commit of the cut can refer to a partition that is created later.
    RETURN_IF_ERROR(update_image(cluster, cut));
    RETURN_IF_ERROR(read_stage(cluster, Stage::records, deadline, cut));
    return read_stage(cluster, Stage::schemas, deadline, cut);
}

/// The transaction coordinators' part in a cut.
class CommitHold {
  public:
    CommitHold(Cluster& cluster, const metadata::Image& image, std::chrono::milliseconds max_hold)
        : cluster_(cluster), id_{cluster.random(), cluster.random()}, max_hold_(max_hold) {
        if (const auto topic = image.topic(metadata::transactions_topic))
            for (const auto& p : topic->partitions) coordinators_[p->leader].insert(p->index);
    }

    /// Returns once no commit is in progress anywhere.
    base::Status begin() {
        const base::InstantMs deadline = cluster_.now() + max_hold_.count();
        for (int64_t retries = 0;; ++retries) {
            ASSIGN_OR_RETURN(const bool is_drained, send(Action::hold_commits));
            if (is_drained) return base::ok();
            const int64_t delay = kDrainBackoff.delay_ms(retries);
            if (cluster_.now() + delay >= deadline)
                return absl::AbortedError(fmt::format(
                    "the commits in progress have not completed within {} ms", max_hold_.count()));
            RETURN_IF_ERROR(cluster_.sleep(std::chrono::milliseconds(delay)));
        }
    }

    /// Fails unless all coordinators have held their commits since begin().
    base::Status end() {
        ASSIGN_OR_RETURN(const bool has_held, send(Action::release_commits));
        if (has_held) return base::ok();
        return absl::AbortedError("a transaction coordinator has moved, or resumed its commits");
    }

  private:
    /// Returns whether all coordinators are in the responses. An error does not end the round.
    base::Result<bool> send(Action action) {
        base::Status status;
        bool has_all = true;
        for (const auto& [broker, partitions] : coordinators_) {
            auto response = call_broker(cluster_, broker,
                                        {id_, action, static_cast<int32_t>(max_hold_.count())});
            status.Update(response.status());
            if (!response.ok()) continue;
            std::ranges::sort(response->coordinators);
            has_all = has_all && std::ranges::includes(response->coordinators, partitions);
        }
        RETURN_IF_ERROR(status);
        return has_all;
    }

    Cluster& cluster_;
    const base::Uuid id_;
    const std::chrono::milliseconds max_hold_;
    Coordinators coordinators_;
};

}  // namespace

std::string partition_name(const metadata::Topic& topic, base::PartitionIndex index) {
    return fmt::format("{}-{}", topic.name, index);
}

base::Result<Cut> take_cut(Cluster& cluster, std::chrono::milliseconds max_hold) {
    Cut cut;
    ASSIGN_OR_RETURN(cut.image, cluster.newest_image());
    RETURN_IF_ERROR(check_leaders(*cut.image));
    CommitHold hold(cluster, *cut.image, max_hold);
    const metadata::ImagePtr first = cut.image;
    const base::InstantMs deadline = cluster.now() + max_hold.count();
    base::Status status = hold.begin();
    cut.time_ms = cluster.trusted_time();
    if (status.ok()) status = read_stages(cluster, deadline, cut);
    status.Update(hold.end());
    RETURN_IF_ERROR(status);
    RETURN_IF_ERROR(update_image(cluster, cut));
    RETURN_IF_ERROR(check_changes(*first, *cut.image));
    add_partitions(Stage::records, {}, cut);
    return cut;
}

base::Result<Ends> read_ends(Cluster& cluster, const metadata::Topic& topic,
                             const metadata::Partition& p) {
    ASSIGN_OR_RETURN(
        const auto ends,
        list_ends(cluster, p.leader, {.topics = {{topic.name, {{p.index, p.leader_epoch}}}}}));
    RETURN_IF_ERROR(check_ends(ends.front(), topic, p));
    return ends.front();
}

void report_corruption(Cluster& cluster, const metadata::Topic& topic, const metadata::Partition& p,
                       base::Offset offset) {
    cluster.call(p.leader, {.topics = {{topic.name, {{p.index, p.leader_epoch, offset}}}}})
        .IgnoreError();
}

CompactionPause::CompactionPause(Cluster& cluster, const metadata::Image& image)
    : cluster_(cluster), id_{cluster.random(), cluster.random()}, extended_at_(cluster.now()) {
    for (const auto& [id, broker] : image.brokers())
        if (!broker->fenced && send(id, Action::pause_compaction).ok()) brokers_.push_back(id);
}

CompactionPause::~CompactionPause() {
    for (const base::BrokerId broker : brokers_)
        send(broker, Action::resume_compaction).IgnoreError();
}

base::Status CompactionPause::send(base::BrokerId broker, Action action) {
    return call_broker(cluster_, broker, {id_, action, kPauseMs}).status();
}

void CompactionPause::extend_if_due() {
    base::InstantMs last = extended_at_;
    const base::InstantMs now = cluster_.now();
    if (now - last < kExtendPauseEveryMs || !extended_at_.compare_exchange_strong(last, now))
        return;
    for (const base::BrokerId broker : brokers_) confirm(broker).IgnoreError();
}

base::Status CompactionPause::confirm(base::BrokerId broker) {
    // A request that has failed may arrive after the cut.
    if (std::ranges::find(brokers_, broker) == brokers_.end())
        return absl::AbortedError(
            fmt::format("broker {} has not paused its compaction", broker.value));
    return send(broker, Action::extend_pause);
}

}  // namespace backup
