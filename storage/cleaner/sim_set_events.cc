// Events in the replica set: compaction, repairs, crashes, reassignments and elections.
#include <algorithm>

#include "storage/cleaner/cleanable_log.h"
#include "storage/cleaner/sim_set.h"
#include "storage/lost_records.h"

namespace storage::cleaner {

void ReplicaSetSim::clean(Node& node) {
    if (!node.attached) return;
    PartitionLog& log = *node.log;
    if (node.all_cleaned >= 0) expect(node, log.compaction().settle(node.all_cleaned, now_));
    const auto end = cleaner::clean(log, node.high_watermark, now_, node.map);
    if (!expect(node, end.status())) return;
    note(node.name + " cleaned to " + std::to_string(*end) + ", purged " +
         std::to_string(log.compaction().purged()));
    node.touched = true;
}

/// The segments are only marked as damaged, so a restart finds an unrepaired one intact.
void ReplicaSetSim::repair(Node& node) {
    if (!node.attached) return;
    PartitionLog& log = *node.log;
    for (int n = chance(25) ? 2 : 1; n > 0; --n) {
        const auto from = static_cast<base::Offset>(below(static_cast<uint64_t>(log.end()) + 1));
        const auto segment = log.repair().closed_segment(from, node.high_watermark);
        if (!segment || segment->base < model_.start) continue;
        // A log that began within a batch can't copy that batch from a source that has all of it.
        if (std::ranges::count(model_.batches, segment->base, &Model::Batch::first) > 0)
            log.repair().mark_damaged(*segment);
    }
    while (failure_.empty() && log.repair().last_damaged())
        if (!repair_last(node)) return crash(node);
    node.touched = true;
}

bool ReplicaSetSim::repair_last(Node& node) {
    const ClosedSegment segment = *node.log->repair().last_damaged();
    std::vector<const Node*> sources;
    for (const Node& other : nodes_)
        if (other.attached && &other != &node && other.log->end() >= segment.end)
            sources.push_back(&other);
    if (sources.empty()) return false;
    const Node& source = *sources[below(sources.size())];
    note(node.name + " repairs " + std::to_string(segment.base) + ".." +
         std::to_string(segment.end) + " from " + source.name);
    auto copy = node.log->repair().begin_copy(segment);
    if (!expect(node, copy.status()) || !fill(**copy, *source.log, source.log->end()) ||
        !expect(node, (*copy)->sync()))
        return false;
    const bool power_fails = chance(10);
    if (power_fails) node.disk->stop_after(below(3));
    const auto done = node.log->repair().install(*std::move(copy));
    return !power_fails && expect(node, done);
}

void ReplicaSetSim::crash(Node& node) {
    restart(node);
    if (&node == leader_) elect(node);
}

void ReplicaSetSim::restart(Node& node) {
    const bool kill = chance(50);
    note(node.name + (kill ? " is killed" : " loses power"));
    node.log.reset();
    node.disk = kill ? node.disk->after_process_crash() : node.disk->after_power_loss(random_());
    node.store = kill ? node.store->after_process_crash() : node.store->after_power_loss(random_());
    detach(node);
    open(node);
}

void ReplicaSetSim::lose_log(Node& node) {
    if (&node == leader_) return;
    note(node.name + " starts over");
    node.log.reset();
    expect(node, start_over(place_of(node), random_()));
    detach(node);
    open(node);
}

/// The broker is down while its replica is unassigned, and so still has the log when it returns.
void ReplicaSetSim::reassign(Node& node) {
    if (&node == leader_) return;
    if (node.member) restart(node);
    node.member = !node.member;
    note(node.name + (node.member ? " is given back" : " is moved away"));
    for (Node& other : nodes_) other.all_cleaned = -1;
}

void ReplicaSetSim::elect_cleanly() {
    Node& node = any();
    if (!node.attached || node.log->end() < model_.high_watermark ||
        node.log->start() != model_.start)
        return;
    elect(node);
}

/// All replicas crash, and any of them is elected. Values that the lost records superseded may be
/// compacted away, so every key is written again.
void ReplicaSetSim::elect_uncleanly() {
    Node& node = any();
    node.member = true;
    for (Node& other : nodes_) restart(other);
    note("unclean");
    elect(node);
    recovery_epoch_ = epoch_;
    end_all_transactions();
    Model::Batch batch{.first = model_.end(), .appended_at = now_};
    for (uint64_t key = 0; key < key_count; ++key) {
        Entry& entry = batch.entries.emplace_back(Entry{.key = key_of(key)});
        if (chance(50)) entry.value = "";
    }
    batch.next = batch.first + std::ssize(batch.entries);
    batch.bytes = batch_of(batch.entries, {.base_offset = batch.first}, now_);
    append(std::move(batch));
    commit();
}

void ReplicaSetSim::elect(Node& node) {
    PartitionLog& log = *node.log;
    note(node.name + " leads from " + std::to_string(log.end()));
    const auto history = std::make_shared<const Model>(model_);
    for (Node& other : nodes_) {
        if (!other.history) other.history = history;
        detach(other);
    }
    model_ = *std::exchange(node.history, nullptr);
    model_.cut_back(log.end());
    if (model_.end() < log.end()) {
        // The log is empty and begins within a batch. A placeholder stands for the deleted part.
        const std::vector<Entry> entries{{"deleted", ""}};
        model_.batches.push_back({model_.end(), log.end(), batch_of(entries), entries});
    }
    model_.start = log.start();
    model_.high_watermark = std::min(model_.high_watermark, log.end());
    sync_now(log);
    expect(node, log.begin_epoch(++epoch_));
    node.high_watermark = model_.high_watermark;
    node.attached = node.touched = true;
    leader_ = &node;
}

void ReplicaSetSim::end_all_transactions() {
    for (int64_t producer = 0; producer < producer_count; ++producer)
        if (auto marker = random_marker(producer)) append(*std::move(marker));
}

}  // namespace storage::cleaner
