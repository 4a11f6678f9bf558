#include "services/backup/sim/model_cluster.h"

#include <algorithm>

#include "common/metadata/features.h"
#include "common/metadata/records.h"
#include "common/metadata/snapshot.h"

namespace backup::sim {

namespace {

using Action = kafka::CutBackupRequest::Action;
using Kind = ModelLog::Entry::Kind;

const std::array<std::string, ModelCluster::topic_count> kTopicNames{
    "debits", "credits", "table", "events", "__consumer_offsets", "__transaction_state"};
constexpr int kDecided = 3;

void damage_an_offset(base::Bytes& batches, int64_t index) {
    base::View rest = batches;
    while (const auto batch = kafka::take_batch(rest))
        if (index-- == 0 && batch->count() > 0)
            kafka::BatchEditor(
                base::MutableView(batches).last(rest.size() + batch->size()).first(batch->size()))
                .set_base_offset(batch->base_offset() ^ (1 << 20));
}

}  // namespace

ModelCluster::ModelCluster(base::sim::World& world, Planted planted)
    : world_(world), planted_(planted) {
    logs_[table].is_compacted = logs_[offsets].is_compacted = true;
    for (ModelLog& log : logs_) log.leader = {static_cast<int32_t>(world_.below(2))};
}

ModelCluster::Topic ModelCluster::topic_named(const std::string& name) {
    return static_cast<Topic>(std::ranges::find(kTopicNames, name) - kTopicNames.begin());
}

const Contents* ModelCluster::contents_at(Topic topic, base::TimestampMs time) const {
    const auto found = snapshots_.at(topic).upper_bound(time);
    return found == snapshots_.at(topic).end() ? nullptr : &found->second;
}

void ModelCluster::advance() {
    now_ += 1 + world_.below(3);
    for (const auto& [topic, until] : std::map(offline_until_)) {
        if (now_ < until) continue;
        offline_until_.erase(topic);
        elect(topic);
    }
    for (int64_t steps = world_.below(3); steps > 0; --steps) step();
    if (has_faults && world_.below(150) == 0) inject_fault();
}

void ModelCluster::report(base::BrokerId broker, const metadata::BucketView& view) {
    bucket_ = metadata::after_report(**newest_image(), broker, view);
    image_ = nullptr;
}

void ModelCluster::take_offline(Topic topic, base::InstantMs until) {
    offline_until_[topic] = until;
    elect(topic);
}

void ModelCluster::step() {
    const int64_t choice = world_.below(100);
    const int64_t value = world_.below(1'000'000);
    if (choice < 60) return step_transaction(world_.below(std::ssize(transactions_)));
    if (choice < 68) return step_events(value);
    // The group has consumed all debits.
    if (choice < 76) return logs_[offsets].append({.value = logs_[debits].end});
    if (choice < 90)
        return logs_[table].append(
            {world_.chance(30) ? Kind::tombstone : Kind::value, world_.below(6), value});
    if (choice == 90) return logs_[events].trim(logs_[events].end - world_.below(8));
    ModelLog& log = logs_[world_.chance(70) ? table : offsets];
    if (log.leader != metadata::kNoBroker && !is_paused(log.leader)) log.compact(world_.chance(50));
}

void ModelCluster::step_events(int64_t value) {
    ModelLog& log = logs_[events];
    if (!are_events_tiered_) return log.append({.value = value});
    const int64_t producer = world_.below(2);
    log.append({.value = value, .producer = producer});
    if (world_.chance(60))
        log.append({.kind = world_.chance(50) ? Kind::commit : Kind::abort, .producer = producer});
    log.tier_up_to(log.end - world_.below(4));
}

void ModelCluster::step_transaction(int64_t producer) {
    Transaction& t = transactions_.at(static_cast<size_t>(producer));
    const Kind marker = t.commits ? Kind::commit : Kind::abort;
    if (t.step == 0) t = {0, 1 + world_.below(1'000'000), world_.chance(80)};
    if (t.step == kDecided - 1 && t.commits && is_held() &&
        planted_ != Planted::commits_are_not_held)
        return;
    if (t.step == 0) logs_[debits].append({.value = -t.amount, .producer = producer});
    if (t.step == 1) logs_[credits].append({.value = t.amount, .producer = producer});
    if (t.step == kDecided) logs_[debits].append({.kind = marker, .producer = producer});
    if (t.step == kDecided + 1) logs_[credits].append({.kind = marker, .producer = producer});
    t.step = (t.step + 1) % (kDecided + 2);
}

void ModelCluster::inject_fault() {
    const int64_t choice = world_.below(5);
    if (choice == 4)
        return take_offline(static_cast<Topic>(world_.below(topic_count)),
                            now_ + world_.below(8000));
    if (choice == 0) return elect(static_cast<Topic>(world_.below(topic_count)));
    if (choice == 1) {
        now_ += world_.chance(50) ? 5000 : 200'000;  // the writer's process was frozen
    } else if (choice == 2) {
        ModelLog& log = logs_[events];
        log.truncate(are_events_tiered_ ? log.local_start : log.end - world_.below(6));
        if (planted_ != Planted::an_unclean_election_keeps_its_epoch) elect(events);
    } else {
        const base::BrokerId restarted{static_cast<int32_t>(world_.below(2))};
        pauses_.at(static_cast<size_t>(restarted.value)).clear();
        for (size_t topic = 0; topic < topic_count; ++topic)
            if (logs_.at(topic).leader == restarted) elect(static_cast<Topic>(topic));
    }
}

void ModelCluster::elect(Topic topic) {
    ++logs_.at(topic).epoch;
    logs_.at(topic).leader = {
        offline_until_.contains(topic) ? -1 : static_cast<int32_t>(world_.below(2))};
    if (topic == transactions) hold_ = {};
    image_ = nullptr;
}

bool ModelCluster::is_paused(base::BrokerId broker) const {
    return planted_ != Planted::compaction_is_not_paused &&
           std::ranges::any_of(pauses_.at(static_cast<size_t>(broker.value)),
                               [this](const auto& pause) { return now_ < pause.second; });
}

base::Result<metadata::ImagePtr> ModelCluster::newest_image() {
    advance();
    if (image_) return image_;
    std::vector records{
        metadata::cluster_record("cluster"),
        metadata::feature_record(metadata::kMetadataVersion, metadata::kLevelWithBucket),
        metadata::broker_record({.id = {2}, .epoch = 1})};
    if (planted_ == Planted::bucket_is_not_in_the_metadata)
        records.push_back(
            metadata::feature_record(metadata::kMetadataVersion, metadata::kLevelWithTiers));
    else records.push_back(metadata::bucket_record(bucket_));
    for (const int32_t id : {0, 1})
        records.push_back(metadata::broker_record({.id = {id}, .epoch = 1, .fenced = false}));
    for (size_t i = 0; i < topic_count; ++i) {
        const ModelLog& log = logs_.at(i);
        const base::TopicId id{0, i + 1};
        records.push_back(metadata::topic_record(kTopicNames.at(i), id));
        records.push_back(metadata::partition_record(id, {.replicas = {{0}, {1}},
                                                          .isr = {{0}, {1}},
                                                          .leader = log.leader,
                                                          .leader_epoch = log.epoch}));
    }
    ASSIGN_OR_RETURN(image_, metadata::image_of(records, {}));
    return image_;
}

base::Result<kafka::CutBackupResponse> ModelCluster::call(base::BrokerId broker,
                                                          kafka::CutBackupRequest request) {
    advance();
    if (has_faults && world_.below(200) == 0) return absl::AbortedError("the request is lost");
    auto response = handle(broker, request);
    if (has_faults && world_.below(200) == 0) return absl::AbortedError("the response is lost");
    return response;
}

kafka::CutBackupResponse ModelCluster::handle(base::BrokerId broker,
                                              const kafka::CutBackupRequest& request) {
    if (request.action == Action::hold_commits || request.action == Action::release_commits)
        return change_hold(broker, request);
    if (request.action != Action::list_ends) return change_pause(broker, request);
    kafka::CutBackupResponse response;
    for (const auto& topic : request.topics) {
        response.ends.push_back(
            ends_of(broker, topic_named(topic.name), topic.partitions.front().leader_epoch));
        advance();
    }
    return response;
}

kafka::CutBackupResponse::Ends ModelCluster::ends_of(base::BrokerId broker, Topic topic,
                                                     base::LeaderEpoch epoch) {
    const ModelLog& log = logs_.at(topic);
    if (log.leader != broker || log.epoch != epoch)
        return {.error_code = kafka::ErrorCode::fenced_leader_epoch};
    snapshots_.at(topic)[now_] = log.contents();
    return {.start = log.start,
            .local_start = planted_ == Planted::local_start_is_hidden ? 0 : log.local_start,
            .end = log.end,
            .purged = planted_ == Planted::purged_offset_is_hidden ? 0 : log.purged,
            .is_compacted = log.is_compacted};
}

kafka::CutBackupResponse ModelCluster::change_hold(base::BrokerId broker,
                                                   const kafka::CutBackupRequest& request) {
    if (logs_[transactions].leader != broker) return {};
    if (request.action == Action::hold_commits && !is_held()) {
        hold_ = {request.id, now_ + request.duration_ms};
        ++commit_holds;
    }
    if (!is_held() || hold_.id != request.id) return {};
    const auto is_committing = [](const Transaction& t) { return t.commits && t.step >= kDecided; };
    if (request.action == Action::release_commits) hold_ = {};
    else if (planted_ != Planted::commits_are_not_drained &&
             std::ranges::any_of(transactions_, is_committing))
        return {};
    return {.coordinators = {0}};
}

kafka::CutBackupResponse ModelCluster::change_pause(base::BrokerId broker,
                                                    const kafka::CutBackupRequest& request) {
    base::InstantMs& end = pauses_.at(static_cast<size_t>(broker.value))[request.id];
    if (request.action == Action::extend_pause && end <= now_ &&
        planted_ != Planted::a_lost_pause_is_extended)
        return {.error_code = kafka::ErrorCode::operation_not_attempted};
    end = request.action == Action::resume_compaction ? 0 : now_ + request.duration_ms;
    return {};
}

base::Result<Fetched> ModelCluster::fetch(const metadata::Topic& topic,
                                          const metadata::Partition& row, base::Offset from,
                                          Isolation isolation) {
    advance();
    const ModelLog& log = logs_.at(topic_named(topic.name));
    if (log.epoch != row.leader_epoch) return absl::AbortedError("the leader has changed");
    if (from < log.start || from > log.end) {
        ++out_of_range_fetches;
        return absl::OutOfRangeError("");
    }
    if (world_.chance(3)) return Fetched();
    base::Bytes batches = log.read(from, 4 + static_cast<int>(world_.below(20)));
    if (has_faults && world_.below(300) == 0) damage_an_offset(batches, world_.below(4));
    Fetched out{.batches = std::move(batches)};
    if (isolation == Isolation::read_committed && log.entries.at(from).outcome == Kind::abort)
        out.aborted_producers.push_back({log.entries.at(from).producer});
    return out;
}

base::Status ModelCluster::sleep(std::chrono::milliseconds time) {
    now_ += time.count();
    advance();
    return base::ok();
}

}  // namespace backup::sim
