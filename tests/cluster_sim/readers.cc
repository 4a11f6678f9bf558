#include "tests/cluster_sim/readers.h"

#include "common/kafka/records/batch.h"
#include "replication/streams/chunks.h"

namespace cluster_sim {

namespace {

int32_t first_sequence_of(const storage::LogRead& read) {
    return kafka::BatchView(replication::streams::load(read)->bytes()).base_sequence();
}

}  // namespace

void Watcher::tick(const Producer& producer) {
    const auto* newest = newest_row(machines_, producer.topic());
    if (!newest || producer.acknowledged().empty()) return;
    for (const auto& machine : machines_) {
        if (!machine->broker() || machine->id() == newest->leader.value) continue;
        const auto* row = machine->broker()->image()->partition({producer.topic(), 0});
        if (row && row->leader.value == machine->id()) request_end(machine->id(), producer);
    }
}

void Watcher::request_end(int broker, const Producer& producer) {
    Broker& deposed = *machines_.at(static_cast<size_t>(broker))->broker();
    deposed.shard().post([this, &deposed, broker, topic = producer.topic(),
                          acknowledged = producer.acknowledged().back().offset] {
        const auto found = deposed.partitions().find({topic, 0});
        if (!found.ok()) return;
        (*found)->settle([this, &deposed, broker, acknowledged, partition = *found](bool settled) {
            if (settled && partition->knows_newest() && partition->high_watermark() <= acknowledged)
                stale_ends_.push_back({broker, world_.now(), deposed.has_session()});
        });
    });
}

std::vector<int32_t> local_sequences(const replication::Partition& partition) {
    std::vector<int32_t> sequences;
    const storage::Log& log = partition.log();
    for (base::Offset offset = log.start(); offset < log.end(); ++offset) {
        const auto read = log.read(offset, log.end(), 1, true);
        CHECK(read.ok()) << read.status();
        sequences.push_back(first_sequence_of(*read));
    }
    return sequences;
}

void consume(const replication::Partition& leader, std::vector<int32_t>& sequences) {
    while (leader.tier().is_loaded(std::ssize(sequences))) {
        const auto read =
            leader.read({.offset = std::ssize(sequences), .max_bytes = 1, .at_least_one = true});
        if (!read.ok() || read->records.bytes == 0) return;
        sequences.push_back(first_sequence_of(read->records));
    }
}

}  // namespace cluster_sim
