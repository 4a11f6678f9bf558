#include "tests/cluster_sim/producer.h"

#include "common/kafka/records/builder.h"

namespace cluster_sim {

namespace {
constexpr std::chrono::milliseconds kRequestTimeout{5000};
}  // namespace

const metadata::Partition* newest_row(Machines& machines, const base::TopicId& topic) {
    const metadata::Partition* newest = nullptr;
    for (const auto& machine : machines) {
        const auto* row =
            machine->broker() ? machine->broker()->image()->partition({topic, 0}) : nullptr;
        if (row && (!newest || row->partition_epoch > newest->partition_epoch)) newest = row;
    }
    return newest;
}

void Producer::tick(bool adds) {
    // A broker accepts any first sequence number of a producer, so the first record goes alone.
    const size_t max_in_flight = acknowledged_.empty() ? 1 : kMaxInFlight;
    if (pending_.empty()) responded_at_ = world_.now();
    if (adds && pending_.size() < max_in_flight) pending_.push_back(world_.now());
    const auto* row = newest_row(machines_, topic_);
    const bool has_moved = row && row->leader_epoch > leader_epoch_;
    if (has_moved) {
        leader_ = row->leader.value;
        leader_epoch_ = row->leader_epoch;
    }
    if (has_moved || world_.now() - responded_at_ > kRequestTimeout.count()) {
        ++attempt_;
        sent_ = 0;
        responded_at_ = world_.now();
    }
    send_pending();
}

void Producer::send_pending() {
    if (leader_ < 0 || !machines_.at(static_cast<size_t>(leader_))->broker()) return;
    for (; sent_ < pending_.size(); ++sent_)
        send(static_cast<int32_t>(acknowledged_.size() + sent_));
}

void Producer::send(int32_t sequence) {
    Broker& leader = *machines_.at(static_cast<size_t>(leader_))->broker();
    auto respond = [this, sequence,
                    attempt = attempt_](const kafka::Outcome<storage::Appended>& outcome) {
        if (attempt == attempt_) receive(sequence, outcome);
    };
    leader.shard().post([&leader, topic = topic_, sequence, respond] {
        const auto partition = leader.partitions().find({topic, 0});
        if (!partition.ok()) return respond(partition.error());
        kafka::BatchBuilder builder(
            {.producer_id = {1}, .producer_epoch = 0, .base_sequence = sequence});
        builder.add(io::wall_clock(), "key", "value");
        auto batch = std::move(builder).build();
        (*partition)->append(batch, replication::Acks::all, kRequestTimeout, respond);
    });
}

void Producer::receive(int32_t sequence, const kafka::Outcome<storage::Appended>& outcome) {
    responded_at_ = world_.now();
    if (!outcome.ok())
        world_.trace("record %d at broker %d: %s", sequence, leader_,
                     outcome.error().message.c_str());
    if (!outcome.ok() || sequence != std::ssize(acknowledged_)) {
        ++attempt_;
        sent_ = 0;
        return;
    }
    acknowledged_.push_back({pending_.front(), world_.now(), outcome->first});
    pending_.pop_front();
    --sent_;
}

}  // namespace cluster_sim
