#include "tests/replication/sim/metadata.h"

#include "broker/replicas/assignments.h"
#include "common/base/check.h"
#include "common/config/broker_options.h"
#include "common/config/view.h"
#include "common/metadata/features.h"
#include "common/metadata/partition_state.h"
#include "common/metadata/records.h"
#include "controller/decisions/configs.h"
#include "controller/decisions/elections.h"
#include "controller/decisions/log_reports.h"
#include "controller/decisions/partitions.h"
#include "controller/decisions/reassignments.h"
#include "controller/decisions/shared_defaults.h"
#include "controller/decisions/topics.h"
#include "replication/report_wire.h"

namespace replica::sim {

namespace {
const std::string kTopic = "t";
}

Metadata::Metadata(const Rules& rules)
    : reports_files_(rules.node_files), sessions_({.session_ms = rules.session_ms}) {
    images_.push_back(controller_.image());
    const int16_t level = rules.log_reports
                              ? metadata::founding_levels({}).at(metadata::kMetadataVersion)
                              : metadata::kLevelWithRecovery;
    commit({metadata::cluster_record("simulated"),
            metadata::feature_record(metadata::kMetadataVersion, level)});
    sessions_.begin(0);
    // Whoever is asked for at first; the processes register under their own names.
    for (int32_t id = 0; id < rules.brokers; ++id) {
        const auto n = static_cast<uint64_t>(id);
        auto& file = files_[BrokerId{id}];
        if (rules.node_files) file["min.insync.replicas"] = std::to_string(rules.min_isr);
        const auto epoch = enroll(BrokerId{id}, {{1, n}, {2, n}}, 0);
        beat(BrokerId{id}, {.epoch = *epoch, .index = index()}, 0);
    }
    kafka::CreateTopicsRequest request;
    auto& topic = request.topics.emplace_back();
    topic.name = kTopic;
    topic.num_partitions = -1;
    topic.replication_factor = -1;
    auto& row = topic.assignments.emplace_back();
    for (int32_t id = 0; id < rules.replicas; ++id) row.broker_ids.push_back(id);
    commit(controller::create_topics(state(), request, {&partition_.topic, 1}, 0));
    if (!rules.node_files) configure("min.insync.replicas", std::to_string(rules.min_isr));
    if (rules.unclean) configure("unclean.leader.election.enable", "true");
}

void Metadata::commit(controller::Records records) {
    if (records.empty()) return;
    const auto* row = image().partition(partition_);
    const auto before = row ? *row : metadata::Partition{};
    const controller::Entry entry{{index() + 1, 1}, std::move(records)};
    const auto delta = controller_.replay({&entry, 1});
    CHECK(delta.ok()) << delta.status();
    images_.push_back(controller_.image());
    ++decisions;
    if (changed) changed(before);
}

int Metadata::min_isr() const {
    return config::min_isr(state().configs(), kTopic, row().replicas.size());
}

bool Metadata::log_reports() const { return metadata::log_reports_served(image()); }

bool Metadata::unclean_elections() const {
    return loss_accepted_ || state().configs().topic_bool(kTopic, "unclean.leader.election.enable");
}

Assignment Metadata::assignment(BrokerId id, int64_t index) const {
    const auto& image = at(index);
    const auto topic = image.topic(partition_.topic);
    if (!topic) return {};
    return broker::assignment(image, {image, id, files_.at(id)}, *topic, *topic->partitions[0], id);
}

std::optional<int64_t> Metadata::enroll(BrokerId id, const Process& process, InstantMs now) {
    if (reports_files_)
        commit(controller::report_file(state(), id, {process.directory, true, files_.at(id)},
                                       [](BrokerId, const auto&) { return true; }));
    metadata::Broker broker;
    broker.id = id;
    broker.incarnation = process.incarnation;
    broker.log_dirs = {process.directory};
    broker.features = metadata::supported_features();
    auto outcome = controller::register_broker(state(), {broker, process.clean_epoch}, index() + 1,
                                               sessions_.alive(image(), id, now));
    if (!outcome.ok()) return std::nullopt;
    const int64_t epoch = commit(*std::move(outcome));
    sessions_.heard({id, epoch}, 0, now);
    return epoch;
}

Metadata::Pulse Metadata::beat(BrokerId id, const Beat& beat, InstantMs now) {
    const controller::Heartbeat heartbeat{.broker = id,
                                          .epoch = beat.epoch,
                                          .metadata_index = beat.index,
                                          .wants_shutdown = beat.stops};
    auto outcome =
        controller::heartbeat(state(), heartbeat, sessions_.withdrawal(image(), {id, beat.epoch}));
    if (!outcome.ok()) return Pulse::unknown;
    sessions_.heard({id, beat.epoch}, beat.index, now);
    const auto answer = commit(*std::move(outcome));
    if (answer.leads_nothing) sessions_.withdrawn({id, beat.epoch}, index());
    return answer.may_stop ? Pulse::may_stop : Pulse::lives;
}

void Metadata::expire(InstantMs now) {
    for (const auto& broker : sessions_.expired(image(), now)) fence(broker.id);
}

void Metadata::lost(BrokerId id, int64_t epoch, InstantMs now) { sessions_.lost({id, epoch}, now); }

void Metadata::fence(BrokerId id) {
    auto outcome = controller::fence_broker(state(), id, image().broker(id)->epoch);
    if (outcome.ok()) commit(*std::move(outcome));
}

Answer Metadata::alter(BrokerId asks, int64_t broker_epoch, const Proposal& proposal) {
    kafka::AlterPartitionRequest request;
    request.broker_id = asks.value;
    request.broker_epoch = broker_epoch;
    auto& topic = request.topics.emplace_back();
    topic.topic_id = partition_.topic;
    auto& row = topic.partitions.emplace_back();
    row.partition_index = partition_.index;
    row.leader_epoch = proposal.epoch;
    row.partition_epoch = proposal.version;
    for (const auto& member : proposal.isr)
        row.new_isr_with_epochs.push_back({member.id.value, member.broker_epoch});
    const auto response = commit(controller::alter_partitions(state(), request));
    // Who asks is not the process that is registered: as if the row had changed.
    if (response.error_code != kafka::ErrorCode::none) return Answer::stale;
    switch (response.topics[0].partitions[0].error_code) {
        case kafka::ErrorCode::none:
        case kafka::ErrorCode::new_leader_elected:
            return Answer::taken;
        case kafka::ErrorCode::ineligible_replica:
            return Answer::ineligible;
        case kafka::ErrorCode::not_controller:
            return Answer::unknown;
        default:
            return Answer::stale;
    }
}

void Metadata::report(BrokerId from, const Report& report) {
    kafka::ReportLogsRequest request;
    request.broker_id = from.value;
    request.broker_epoch = report.broker_epoch;
    request.partitions.push_back(replication::to_wire(partition_, report));
    commit(controller::report_logs(state(), request));
}

void Metadata::move(const std::vector<BrokerId>& to) {
    kafka::AlterPartitionReassignmentsRequest request;
    request.topics.push_back({kTopic, {{partition_.index, metadata::plain_ids(to)}}});
    commit(controller::alter_reassignments(state(), request));
}

void Metadata::take_back_move() {
    kafka::AlterPartitionReassignmentsRequest request;
    request.topics.push_back({kTopic, {{partition_.index, std::nullopt}}});
    commit(controller::alter_reassignments(state(), request));
}

void Metadata::elect_preferred() {
    kafka::ElectLeadersRequest request;
    request.topic_partitions.reset();
    commit(controller::elect_leaders(state(), request));
}

bool Metadata::stuck() const {
    const auto& p = row();
    return p.leader == kNobody && metadata::last_complete_replicas(p).empty();
}

void Metadata::elect_uncleanly() {
    kafka::ElectLeadersRequest request;
    request.election_type = 1;
    request.topic_partitions.reset();
    loss_accepted_ = true;
    commit(controller::elect_leaders(state(), request));
    loss_accepted_ = false;
}

void Metadata::configure(const std::string& option, const std::string& value) {
    configure(2, kTopic, option, value);
}

void Metadata::drain(BrokerId id, bool drained) {
    configure_broker(id, config::kDrained, drained ? "true" : "false");
}

void Metadata::configure_broker(BrokerId id, const std::string& option, const std::string& value) {
    configure(4, std::to_string(id.value), option, value);
}

void Metadata::unregister(BrokerId id) {
    auto outcome = controller::unregister_broker(state(), id);
    if (outcome.ok()) commit(*std::move(outcome));
}

void Metadata::configure(int8_t resource_type, const std::string& name, const std::string& option,
                         const std::string& value) {
    kafka::IncrementalAlterConfigsRequest request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = resource_type;
    resource.resource_name = name;
    auto& config = resource.configs.emplace_back();
    config.name = option;
    config.value = value;
    commit(controller::incremental_alter_configs(state(), request));
}

}  // namespace replica::sim
