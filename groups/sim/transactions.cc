// Offsets that clients commit in transactions, and the markers that end those transactions.
#include "groups/sim/simulation.h"

namespace groups::sim {

using kafka::ErrorCode;

void Simulation::commit_in_transaction(const Client& client) {
    const base::ProducerId producer{client.traits().index};
    auto& transaction = transactions_[producer];
    if (transaction.state == Transaction::ending) return;
    if (transaction.state == Transaction::ended) {
        transaction = {Transaction::open, transaction.number + 1};
        world_.after(world_.below(5'000), [this, producer, number = transaction.number] {
            end_transaction(producer, number, world_.chance(70));
        });
    }
    const bool as_member = world_.chance(70);
    kafka::TxnOffsetCommitRequest request;
    request.producer_id = producer.value;
    request.group_id = as_member || world_.chance(50) ? client.traits().group : "alone";
    if (as_member) {
        request.member_id = client.member_id();
        request.generation_id_or_member_epoch = client.generation() - (world_.chance(10) ? 1 : 0);
    }
    auto& topic = request.topics.emplace_back();
    topic.name = "t";
    topic.topic_id = topic_id_;
    auto& partition = topic.partitions.emplace_back();
    partition.partition_index = static_cast<int32_t>(world_.below(client.traits().partitions));
    partition.committed_offset = ++next_offset_;
    Call call{[](const Answer::Body*) {},
              request.group_id,
              request.member_id,
              request.generation_id_or_member_epoch,
              {{{request.group_id, "t", partition.partition_index}, partition.committed_offset}}};
    transport(std::move(call), 5'000,
              [this, request = std::move(request), number = transaction.number](RequestId id) {
                  return serve(request, number, id, 5);
              });
}

/// Models a leader that has verified that the transaction is open, and has seen no marker since.
Effects Simulation::serve(const kafka::TxnOffsetCommitRequest& request, uint64_t number,
                          RequestId id, int16_t version) {
    const auto& transaction = transactions_.at({request.producer_id});
    if (transaction.state != Transaction::open || transaction.number != number) {
        Effects refused;
        refused.answers.push_back({id, refuse(request, ErrorCode::invalid_producer_epoch)});
        return refused;
    }
    const auto expected = expected_commit(request);
    auto effects = groups_->commit(world_.clocks(), request, id, version);
    check_commit(request.member_id, effects, expected);
    const OffsetKey key{request.group_id, "t", request.topics[0].partitions[0].partition_index};
    if (!effects.writes.empty() && !groups_->offsets().unstable(key))
        broken("a position is told as stable that is on its way");
    return effects;
}

void Simulation::end_transaction(base::ProducerId producer, uint64_t number, bool commit) {
    auto& transaction = transactions_.at(producer);
    if (transaction.state != Transaction::open || transaction.number != number) return;
    transaction.state = Transaction::ending;
    transaction.commit = commit;
    bring_marker(producer, number);
}

/// Resends the marker until the coordinator reports it durable. A duplicate marker ends nothing.
void Simulation::bring_marker(base::ProducerId producer, uint64_t number) {
    const auto& transaction = transactions_.at(producer);
    if (transaction.state != Transaction::ending || transaction.number != number) return;
    world_.after(500 + world_.below(2'000), [=, this] { bring_marker(producer, number); });
    if (!groups_) return;
    Call call;
    call.reply = [=, this](const Answer::Body* body) {
        auto& current = transactions_.at(producer);
        if (std::get<ErrorCode>(*body) != ErrorCode::none || current.number != number ||
            current.state != Transaction::ending)
            return;
        current.state = Transaction::ended;
        ++totals_.transactions;
    };
    const auto id = ++last_request_;
    calls_.emplace(id, std::move(call));
    carry_out(groups_->end_transaction(
        world_.clocks(), {{.producer = producer, .committed = transaction.commit}}, id));
}

}  // namespace groups::sim
