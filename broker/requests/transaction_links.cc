#include "broker/requests/transaction_links.h"

#include <utility>

#include "broker/requests/resolve.h"
#include "broker/settings.h"
#include "config/view.h"
#include "replication/partitions.h"
#include "transactions/coordinators.h"

namespace broker {

using kafka::ErrorCode;
using std::chrono::milliseconds;

namespace {

/// Of __transaction_state; null if there is none.
const metadata::Partition* coordinating(const metadata::Image& image, int32_t index) {
    const auto topic = image.topic(transactions_topic);
    return topic ? topic->partition(index) : nullptr;
}

}  // namespace

rpc::PartitionAnswer coordinator_answer(ErrorCode error, const metadata::Partition* coordinating,
                                        base::BrokerId self, uint64_t markers_sent) {
    if (coordinating == nullptr || coordinating->leader != self)
        return {.error = error == ErrorCode::none ? ErrorCode::not_coordinator : error};
    return {.error = error,
            .coordinator_epoch = coordinating->leader_epoch,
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

bool TransactionLinks::open(const base::TopicPartition& id,
                            const transactions::Producer& producer) const {
    const auto partition = partitions_.find(id);
    if (!partition.ok()) return false;
    const auto& known = (*partition)->log().producers().states();
    const auto state = known.find(base::ProducerId{producer.id});
    return state != known.end() && state->second.epoch == producer.epoch &&
           state->second.current_transaction_start >= 0;
}

bool TransactionLinks::verifies(const base::TopicPartition& id) const {
    const auto& local = *locals_[replication::Partitions::shard_of(id, locals_.size())];
    const config::ConfigView configs(*local.image, settings_.id, settings_.static_configs);
    return configs.broker_bool("transaction.partition.verification.enable");
}

void TransactionLinks::ask(io::Shard& from, const TransactionQuestion& question,
                           milliseconds timeout,
                           base::Function<void(TransactionGate::Answer)> done) {
    const auto& newest = *locals_[from.index()]->newest;
    const auto index =
        coordinating_partition(newest, transactions_topic, question.transactional_id);
    const auto* at = coordinating(newest, index);
    if (at == nullptr || at->leader.value < 0)
        return done({.error = ErrorCode::coordinator_not_available});
    const rpc::PartitionQuestion ask{.transactional_id = question.transactional_id,
                                     .producer = question.producer,
                                     .client_version = question.client_version,
                                     .partition = {question.topic, question.partition.index}};
    // Whoever answers first: the coordinator, or the metadata if another broker took its place.
    const auto waits = std::make_shared<decltype(done)>(std::move(done));
    const auto answered = [waits](const rpc::PartitionAnswer& answer) {
        if (auto told = std::exchange(*waits, nullptr))
            told({answer.error, {answer.coordinator_epoch, answer.markers_sent}});
    };
    if (at->leader == settings_.id) return answer(from, ask, answered);
    watch_.add(from, [index, waits, asked = at->leader, answered](const metadata::Image& newest) {
        const auto* now = coordinating(newest, index);
        if (now == nullptr || now->leader != asked) answered({.error = ErrorCode::not_coordinator});
        return *waits != nullptr;
    });
    calls_->ask(from, at->leader, ask, timeout, [answered](const auto& answer) {
        if (answer.ok()) answered(*answer);
        else answered({.error = ErrorCode::network_exception});
    });
}

void TransactionLinks::answer(io::Shard& from, const rpc::PartitionQuestion& question,
                              base::Function<void(const rpc::PartitionAnswer&)> done) {
    transactions::AddPartitions asked{.transactional_id = question.transactional_id,
                                      .producer = question.producer,
                                      .partitions = {question.partition},
                                      .client_version = question.client_version};
    auto& local = *locals_[from.index()];
    const auto index =
        coordinating_partition(*local.newest, transactions_topic, question.transactional_id);
    auto answered = [this, index, &local, done = std::move(done)](ErrorCode error) mutable {
        // The number is taken now: the transaction's own markers come later, and have higher ones.
        // Should it have been ended just now, they are refused once, and sent again.
        done(coordinator_answer(error, coordinating(*local.newest, index), settings_.id,
                                sender_.sent()));
    };
    if (question.client_version >= 2)
        return coordinators_->add(from, std::move(asked),
                                  [answered = std::move(answered)](const auto& answer) mutable {
                                      answered(answer.error);
                                  });
    coordinators_->verify(
        from, std::move(asked),
        [answered = std::move(answered)](const auto& errors) mutable { answered(errors.front()); });
}

}  // namespace broker
