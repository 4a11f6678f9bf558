#include "broker/requests/transaction_links.h"

#include <utility>

#include "broker/requests/resolve.h"
#include "broker/settings.h"
#include "common/config/view.h"
#include "common/metadata/internal_topics.h"
#include "replication/partitions.h"
#include "services/transactions/coordinators.h"

namespace broker {

using kafka::ErrorCode;
using std::chrono::milliseconds;

namespace {

/// Returns that partition of __transaction_state, or null if it does not exist.
const metadata::Partition* transaction_state_partition(const metadata::Image& image,
                                                       int32_t index) {
    const auto topic = image.topic(metadata::transactions_topic);
    return topic ? topic->partition(index) : nullptr;
}

}  // namespace

rpc::AddPartitionResult coordinator_response(ErrorCode error,
                                             const metadata::Partition* state_partition,
                                             base::BrokerId self, uint64_t markers_sent) {
    if (state_partition == nullptr || state_partition->leader != self)
        return {.error = error == ErrorCode::none ? ErrorCode::not_coordinator : error};
    return {.error = error,
            .coordinator_epoch = state_partition->leader_epoch,
            .markers_sent = markers_sent};
}

TransactionLinks::TransactionLinks(const Settings& settings, io::Shards& shards,
                                   const std::vector<std::unique_ptr<Local>>& locals,
                                   replication::Partitions& partitions,
                                   groups::Coordinators& groups, rpc::Forwarder& forwarder)
    : settings_(settings),
      locals_(locals),
      partitions_(partitions),
      calls_(rpc::transaction_calls(forwarder)),
      watch_(locals),
      gate_(shards, *this),
      writer_(marker_writer(partitions, groups, gate_)),
      sender_(settings.id, locals, *writer_, *calls_, watch_) {}

TransactionLinks::~TransactionLinks() = default;

bool TransactionLinks::is_transaction_open(const base::TopicPartition& id,
                                           const transactions::Producer& producer) const {
    const auto partition = partitions_.find(id);
    if (!partition.ok()) return false;
    const auto& known = (*partition)->log().producers().states();
    const auto state = known.find(base::ProducerId{producer.id});
    return state != known.end() && state->second.epoch == producer.epoch &&
           state->second.current_transaction_start >= 0;
}

bool TransactionLinks::is_verification_enabled(const base::TopicPartition& id) const {
    const auto& local = *locals_[replication::Partitions::shard_of(id, locals_.size())];
    const config::ConfigView configs(*local.image, settings_.id, settings_.static_configs);
    return configs.broker_bool("transaction.partition.verification.enable");
}

void TransactionLinks::call_coordinator(
    io::Shard& from, const VerificationRequest& request, milliseconds timeout,
    base::Function<void(TransactionGate::CoordinatorResult)> done) {
    const auto& newest = *locals_[from.index()]->newest;
    const auto index =
        coordinating_partition(newest, metadata::transactions_topic, request.transactional_id);
    const auto* state_partition = transaction_state_partition(newest, index);
    if (state_partition == nullptr || state_partition->leader.value < 0)
        return done({.error = ErrorCode::coordinator_not_available});
    const rpc::AddPartitionRequest partition_request{
        .transactional_id = request.transactional_id,
        .producer = request.producer,
        .client_version = request.client_version,
        .partition = {request.topic, request.partition.index}};
    // The first result wins: the coordinator's response, or metadata that names a new coordinator.
    const auto pending = std::make_shared<decltype(done)>(std::move(done));
    const auto respond = [pending](const rpc::AddPartitionResult& response) {
        if (auto callback = std::exchange(*pending, nullptr))
            callback({response.error, {response.coordinator_epoch, response.markers_sent}});
    };
    if (state_partition->leader == settings_.id)
        return handle_partition_request(from, partition_request, respond);
    watch_.add(from, [index, pending, coordinator = state_partition->leader,
                      respond](const metadata::Image& newest) {
        const auto* current = transaction_state_partition(newest, index);
        if (current == nullptr || current->leader != coordinator)
            respond({.error = ErrorCode::not_coordinator});
        return *pending != nullptr;
    });
    calls_->add_partition(from, state_partition->leader, partition_request, timeout,
                          [respond](const auto& response) {
                              if (response.ok()) respond(*response);
                              else respond({.error = ErrorCode::network_exception});
                          });
}

void TransactionLinks::handle_marker(io::Shard& from, const rpc::MarkerToWrite& marker,
                                     MarkerWriter::Done done) {
    const auto topic = locals_[from.index()]->newest->topic(marker.partition.topic);
    if (!topic) return done(ErrorCode::unknown_topic_or_partition);
    writer_->write(from, topic->name, marker, std::move(done));
}

void TransactionLinks::handle_partition_request(
    io::Shard& from, const rpc::AddPartitionRequest& request,
    base::Function<void(const rpc::AddPartitionResult&)> done) {
    transactions::AddPartitions add_request{.transactional_id = request.transactional_id,
                                            .producer = request.producer,
                                            .partitions = {request.partition},
                                            .client_version = request.client_version};
    auto& local = *locals_[from.index()];
    const auto index = coordinating_partition(*local.newest, metadata::transactions_topic,
                                              request.transactional_id);
    auto respond = [this, index, &local, done = std::move(done)](ErrorCode error) mutable {
        // Read the marker number now: the transaction's own markers come later, with higher
        // numbers. If it has just ended, its markers are rejected once and sent again.
        done(coordinator_response(error, transaction_state_partition(*local.newest, index),
                                  settings_.id, sender_.sent()));
    };
    if (request.client_version >= 2)
        return coordinators_->add(from, std::move(add_request),
                                  [respond = std::move(respond)](const auto& response) mutable {
                                      respond(response.error);
                                  });
    coordinators_->verify(
        from, std::move(add_request),
        [respond = std::move(respond)](const auto& errors) mutable { respond(errors.front()); });
}

}  // namespace broker
