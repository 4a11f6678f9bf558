#include "backup/cut.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/backoff.h"
#include "fmt/core.h"
#include "metadata/internal_topics.h"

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

/// Otherwise an end or a hold may be a deposed leader's, or a partition is missing.
bool has_same_leaders(const metadata::Image& before, const metadata::Image& after) {
    if (before.partition_count() != after.partition_count()) return false;
    for (const auto& [name, topic] : before.topics())
        for (const auto& p : topic->partitions) {
            const auto* now = after.partition({topic->id, p->index});
            if (now == nullptr || now->leader_epoch != p->leader_epoch) return false;
        }
    return true;
}

/// Returns them in the order of the request.
base::Result<std::vector<Ends>> list_ends(Cluster& cluster, base::BrokerId leader,
                                          const kafka::CutBackupRequest& request) {
    ASSIGN_OR_RETURN(auto response, call_broker(cluster, leader, request));
    auto ends = response.ends.begin();
    for (const auto& topic : request.topics)
        for (const auto& p : topic.partitions) {
            const auto error = ends == response.ends.end() ? kafka::ErrorCode::unknown_server_error
                                                           : ends++->error_code;
            if (error != kafka::ErrorCode::none)
                return absl::AbortedError(
                    fmt::format("can't read the end of {}-{} from broker {}: {}", topic.name,
                                p.index, leader.value, kafka::name(error)));
        }
    return std::move(response.ends);
}

base::Status read_stage(Cluster& cluster, Stage stage, Cut& cut) {
    std::map<base::BrokerId, kafka::CutBackupRequest> requests;
    for (const auto& [name, topic] : cut.image->topics()) {
        if (stage_of(*topic) != stage) continue;
        cut.ends[topic->id].resize(topic->partitions.size());
        for (const auto& p : topic->partitions) {
            auto& topics = requests[p->leader].topics;
            if (topics.empty() || topics.back().name != name) topics.push_back({name});
            topics.back().partitions.push_back({p->index, p->leader_epoch});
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
    base::Status status = hold.begin();
    cut.time_ms = cluster.trusted_time();
    for (const Stage stage : {Stage::positions, Stage::records, Stage::schemas})
        if (status.ok()) status = read_stage(cluster, stage, cut);
    status.Update(hold.end());
    RETURN_IF_ERROR(status);
    ASSIGN_OR_RETURN(auto after, cluster.newest_image());
    if (!has_same_leaders(*cut.image, *after))
        return absl::AbortedError("partitions or their leaders have changed during the cut");
    cut.image = std::move(after);
    return cut;
}

base::Result<Ends> read_ends(Cluster& cluster, const metadata::Topic& topic,
                             const metadata::Partition& p) {
    ASSIGN_OR_RETURN(
        const auto ends,
        list_ends(cluster, p.leader, {.topics = {{topic.name, {{p.index, p.leader_epoch}}}}}));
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
