#include "services/backup/cut.h"

#include <algorithm>
#include <utility>

#include "common/metadata/internal_topics.h"
#include "common/metadata/partition_state.h"
#include "fmt/core.h"
#include "services/backup/commit_hold.h"

namespace backup {

namespace {

using Action = kafka::CutBackupRequest::Action;

constexpr int32_t kPauseMs = 120'000;
constexpr base::InstantMs kExtendPauseEveryMs = 20'000;
constexpr base::InstantMs kTolerantDrainMs = 250;
constexpr Ends kUnread{.error_code = kafka::ErrorCode::operation_not_attempted};

/// In the order in which their ends are read, as each refers to records of the next.
enum class Stage : uint8_t { positions, records, schemas, excluded, skipped };

/// Returns them in the order of the request.
base::Result<std::vector<Ends>> list_ends(Cluster& cluster, base::BrokerId leader,
                                          const kafka::CutBackupRequest& request) {
    ASSIGN_OR_RETURN(auto response, call_broker(cluster, leader, request));
    size_t count = 0;
    for (const auto& topic : request.topics) count += topic.partitions.size();
    response.ends.resize(count, {.error_code = kafka::ErrorCode::unknown_server_error});
    return std::move(response.ends);
}

base::Status check_end(const Ends& ends, const metadata::Topic& topic,
                       const metadata::Partition& p) {
    if (ends.error_code == kafka::ErrorCode::none) return base::ok();
    return absl::AbortedError(partition_name(topic, p.index) + ": " + unread_end_reason(p, ends));
}

class Cutter {
  public:
    Cutter(Cluster& cluster, const CutRules& rules) : cluster_(cluster), rules_(rules) {}

    base::Result<Cut> run() {
        ASSIGN_OR_RETURN(cut_.image, cluster_.newest_image());
        RETURN_IF_ERROR(check_health());
        const metadata::ImagePtr first = cut_.image;
        CommitHold hold(cluster_, *first, rules_.max_hold);
        deadline_ = cluster_.now() + rules_.max_hold.count();
        hold.begin(rules_.is_tolerant ? cluster_.now() + kTolerantDrainMs : deadline_);
        base::Status status = check_hold(hold);
        cut_.time_ms = cluster_.wall_time();
        if (status.ok()) status = read_stages();
        hold.end();
        RETURN_IF_ERROR(status);
        RETURN_IF_ERROR(check_hold(hold));
        cut_.unsettled_coordinators = hold.unsettled();
        RETURN_IF_ERROR(update_image());
        RETURN_IF_ERROR(check_changes(*first));
        add_partitions(Stage::records, {});
        add_partitions(Stage::excluded, kUnread);
        read_missing_ends(Stage::excluded).IgnoreError();
        return std::move(cut_);
    }

  private:
    Stage stage_of(const metadata::Topic& topic) const {
        if (topic.name == metadata::transactions_topic) return Stage::skipped;
        if (topic.name == metadata::offsets_topic || topic.name == metadata::share_state_topic)
            return Stage::positions;
        if (metadata::is_registry_topic(topic)) return Stage::schemas;
        return rules_.is_excluded(topic) ? Stage::excluded : Stage::records;
    }

    /// A commit can't complete in a partition that has too few replicas in sync.
    base::Status check_health() const {
        if (rules_.is_tolerant) return base::ok();
        const config::Configs no_file;
        const metadata::PartitionStates states(*cut_.image, no_file);
        for (const auto& [name, topic] : cut_.image->topics()) {
            if (stage_of(*topic) == Stage::excluded) continue;
            for (const auto& p : topic->partitions)
                if (p->leader == metadata::kNoBroker || states.of(*topic, *p).under_min_isr)
                    return absl::AbortedError(partition_name(*topic, p->index) +
                                              " has no leader, or too few replicas in sync");
        }
        return base::ok();
    }

    base::Status check_hold(const CommitHold& hold) const {
        if (rules_.is_tolerant || hold.unsettled().empty()) return base::ok();
        return absl::AbortedError(fmt::format(
            "the coordinator of {}-{} has not completed its commits, or not held others",
            metadata::transactions_topic, *hold.unsettled().begin()));
    }

    /// Clients' topics may come and go. After any other change, an end or a hold may be a deposed
    /// leader's, a position may be of an earlier topic, or an undeleted topic would count as empty.
    base::Status check_changes(const metadata::Image& before) const {
        for (const auto& [name, topic] : cut_.image->topics()) {
            const Stage stage = stage_of(*topic);
            if (stage == Stage::excluded) continue;
            const auto namesake = before.topic(name);
            const bool may_grow =
                stage == Stage::records && (!namesake || namesake->id == topic->id);
            for (const auto& p : topic->partitions) {
                const auto* old = before.partition({topic->id, p->index});
                if (old != nullptr ? old->leader_epoch != p->leader_epoch
                                   : !may_grow || p->leader_epoch > 0)
                    return absl::AbortedError(partition_name(*topic, p->index) +
                                              " has changed its leader during the cut");
            }
        }
        return base::ok();
    }

    base::Status check_ends() const {
        for (const auto& [id, ends] : cut_.ends) {
            const metadata::Topic& topic = *cut_.image->topic(id);
            for (size_t i = 0; i < ends.size(); ++i)
                RETURN_IF_ERROR(check_end(ends[i], topic, *topic.partitions[i]));
        }
        return base::ok();
    }

    /// For the stage's ends that have an error, by leader.
    std::map<base::BrokerId, kafka::CutBackupRequest> requests_for(Stage stage) const {
        std::map<base::BrokerId, kafka::CutBackupRequest> requests;
        for (const auto& [id, ends] : cut_.ends) {
            const metadata::Topic& topic = *cut_.image->topic(id);
            if (stage_of(topic) != stage) continue;
            for (size_t i = 0; i < ends.size(); ++i) {
                const metadata::Partition& p = *topic.partitions[i];
                if (ends[i].error_code == kafka::ErrorCode::none || p.leader == metadata::kNoBroker)
                    continue;
                auto& topics = requests[p.leader].topics;
                if (topics.empty() || topics.back().name != topic.name)
                    topics.push_back({topic.name});
                topics.back().partitions.push_back({p.index, p.leader_epoch});
            }
        }
        return requests;
    }

    /// A broker's failure does not end the round.
    base::Status read_missing_ends(Stage stage) {
        base::Status status;
        for (const auto& [leader, request] : requests_for(stage)) {
            const auto ends = list_ends(cluster_, leader, request);
            status.Update(ends.status());
            if (!ends.ok()) continue;
            auto next = ends->begin();
            for (const auto& topic : request.topics)
                for (const auto& p : topic.partitions)
                    cut_.ends[cut_.image->topic(topic.name)->id][static_cast<size_t>(p.index)] =
                        *next++;
        }
        return status;
    }

    /// Forgets the ends of deleted topics.
    base::Status update_image() {
        ASSIGN_OR_RETURN(auto image, cluster_.newest_image());
        RETURN_IF_ERROR(check_changes(*std::exchange(cut_.image, std::move(image))));
        std::erase_if(cut_.ends,
                      [&](const auto& entry) { return !cut_.image->topic(entry.first); });
        return base::ok();
    }

    /// Gives `ends` to the stage's partitions that have none yet.
    void add_partitions(Stage stage, const Ends& ends) {
        for (const auto& [name, topic] : cut_.image->topics())
            if (stage_of(*topic) == stage)
                cut_.ends[topic->id].resize(topic->partitions.size(), ends);
    }

    /// Retries, as the leader of a new partition may not have opened it yet.
    base::Status read_stage(Stage stage) {
        add_partitions(stage, kUnread);
        for (int64_t retries = 0;; ++retries) {
            const base::Status calls = read_missing_ends(stage);
            if (rules_.is_tolerant) return base::ok();
            RETURN_IF_ERROR(calls);
            if (auto status = check_ends(); status.ok() || cluster_.now() >= deadline_)
                return status;
            RETURN_IF_ERROR(
                cluster_.sleep(std::chrono::milliseconds(kDrainBackoff.delay_ms(retries))));
            RETURN_IF_ERROR(update_image());
        }
    }

    base::Status read_stages() {
        RETURN_IF_ERROR(read_stage(Stage::positions));
        // Neither a position nor a commit of the cut can refer to a partition that is created
        // later.
        RETURN_IF_ERROR(update_image());
        RETURN_IF_ERROR(read_stage(Stage::records));
        return read_stage(Stage::schemas);
    }

    Cluster& cluster_;
    const CutRules& rules_;
    Cut cut_;
    base::InstantMs deadline_ = 0;
};

}  // namespace

std::string partition_name(const metadata::Topic& topic, base::PartitionIndex index) {
    return fmt::format("{}-{}", topic.name, index);
}

base::Result<Cut> take_cut(Cluster& cluster, const CutRules& rules) {
    return Cutter(cluster, rules).run();
}

std::string unread_end_reason(const metadata::Partition& p, const Ends& ends) {
    if (p.leader == metadata::kNoBroker) return "it has no leader";
    if (ends.error_code == kUnread.error_code)
        return fmt::format("broker {} does not respond", p.leader.value);
    return fmt::format("broker {} can't tell its end: {}", p.leader.value,
                       kafka::name(ends.error_code));
}

base::Result<Ends> read_ends(Cluster& cluster, const metadata::Topic& topic,
                             const metadata::Partition& p) {
    ASSIGN_OR_RETURN(
        const auto ends,
        list_ends(cluster, p.leader, {.topics = {{topic.name, {{p.index, p.leader_epoch}}}}}));
    RETURN_IF_ERROR(check_end(ends.front(), topic, p));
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
