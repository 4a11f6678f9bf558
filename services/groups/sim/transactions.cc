// Offsets that clients commit in transactions, and the markers that end those transactions.
#include "services/groups/sim/harness.h"

namespace groups::sim {

using kafka::ErrorCode;

bool Harness::open_transaction(base::ProducerId producer) {
    auto& transaction = transactions_[producer];
    if (transaction.state == Transaction::ended) {
        transaction = {Transaction::open, transaction.number + 1};
        world_.after(world_.below(5'000), [this, producer, number = transaction.number] {
            end_transaction(producer, number, world_.chance(70));
        });
    }
    return transaction.state == Transaction::open;
}

void Harness::send_in_transaction(kafka::TxnOffsetCommitRequest request) {
    auto& topic = request.topics.at(0);
    topic.topic_id = topic_id(topic.name);
    const auto& partition = topic.partitions.at(0);
    Call call{
        [](const Answer::Body*) {},
        request.group_id,
        request.member_id,
        request.generation_id_or_member_epoch,
        {{{request.group_id, topic.name, partition.partition_index}, partition.committed_offset}}};
    const auto number = transactions_.at({request.producer_id}).number;
    transport(std::move(call), 5'000, [this, request = std::move(request), number](RequestId id) {
        return serve(request, number, id, 5);
    });
}

void Harness::end_transactions() {
    for (const auto& [producer, transaction] : transactions_)
        end_transaction(producer, transaction.number, world_.chance(50));
}

/// Models a leader that has verified that the transaction is open, and has seen no marker since.
Effects Harness::serve(const kafka::TxnOffsetCommitRequest& request, uint64_t number, RequestId id,
                       int16_t version) {
    const auto& transaction = transactions_.at({request.producer_id});
    if (transaction.state != Transaction::open || transaction.number != number) {
        Effects refused;
        refused.answers.push_back({id, refuse(request, ErrorCode::invalid_producer_epoch)});
        return refused;
    }
    const auto expected = expected_commit(request);
    auto effects = groups_->commit(world_.clocks(), request, id, version);
    check_commit(request.member_id, effects, expected);
    const auto& topic = request.topics[0];
    const OffsetKey key{request.group_id, topic.name, topic.partitions[0].partition_index};
    if (!effects.writes.empty() && !groups_->offsets().unstable(key))
        broken("a position is told as stable that is on its way");
    return effects;
}

void Harness::end_transaction(base::ProducerId producer, uint64_t number, bool commit) {
    auto& transaction = transactions_.at(producer);
    if (transaction.state != Transaction::open || transaction.number != number) return;
    transaction.state = Transaction::ending;
    transaction.commit = commit;
    bring_marker(producer, number);
}

/// Resends the marker until the coordinator reports it durable. A duplicate marker ends nothing.
void Harness::bring_marker(base::ProducerId producer, uint64_t number) {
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
    serve_now(std::move(call), [&](RequestId id) {
        return groups_->end_transaction(
            world_.clocks(), {{.producer = producer, .committed = transaction.commit}}, id);
    });
}

}  // namespace groups::sim
