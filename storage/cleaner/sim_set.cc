// The main loop of a run, its checks, and replication as replication/replica/ does it.
#include "storage/cleaner/sim_set.h"

#include <algorithm>

#include "common/base/check.h"
#include "storage/cleaner/cleanable_log.h"
#include "storage/cleaner/purged.h"
#include "storage/cleaner/table_reader.h"

namespace storage::cleaner {

namespace {

constexpr int set_steps = 200;

Progress progress_of(const PartitionLog& log) {
    return {log.start(), log.compaction().cleaned(), log.compaction().purged()};
}

}  // namespace

ReplicaSetSim::ReplicaSetSim(uint64_t seed, Fault fault) : Workload(seed), fault_(fault) {
    config_.segment_bytes = static_cast<uint32_t>(300 + below(400));
    config_.index_interval_bytes = static_cast<uint32_t>(below(300));
    config_.cleanup_compact = true;
    config_.cleaning.delete_retention_ms = odd_ ? retention_ms / 10 : 0;
    for (const char* name : {"A", "B", "C"}) {
        Node& node = nodes_.emplace_back(Node{name, random_map()});
        node.disk = std::make_unique<io::MemoryDisk>(random_());
        node.store = std::make_unique<MemoryStore>();
        CHECK(node.disk->make_directories("data").ok() && node.disk->sync_directory("/").ok());
        open(node);
    }
}

std::string ReplicaSetSim::run() {
    elect(nodes_.front());
    while (failure_.empty() && steps_ < set_steps) {
        ++steps_;
        step();
        check_touched();
    }
    if (failure_.empty()) finish();
    return failure_;
}

void ReplicaSetSim::step() {
    now_ += static_cast<base::TimestampMs>(below(10));
    const uint64_t roll = below(1000);
    if (roll < 200) {
        append(random_batch());
    } else if (roll < 350) {
        if (auto marker = random_marker(static_cast<int64_t>(below(producer_count))))
            append(*std::move(marker));
    } else if (roll < 430) commit();
    else if (roll < 660) follow(any());
    else if (roll < 860) clean(any());
    else if (roll < 920) repair(any());
    else if (roll < 940) crash(any());
    else if (roll < 950) lose_log(any());
    else if (roll < 975) reassign(any());
    else if (roll < 988) elect_cleanly();
    else if (roll < 997) elect_uncleanly();
    else advance_start();
    exchange_offsets();
}

bool ReplicaSetSim::expect(const Node& node, const base::Status& status) {
    if (!status.ok()) fail(node.name + ": " + base::message(status));
    return status.ok();
}

Log::Place ReplicaSetSim::place_of(const Node& node) {
    return {"data/topic-0", {{1, 2}, 0}, node.disk.get(), node.store.get()};
}

void ReplicaSetSim::open(Node& node) {
    auto opened = open_log(place_of(node), config_, now_);
    CHECK(opened.ok()) << opened.status();
    node.log = *std::move(opened);
    node.high_watermark = std::min(node.high_watermark, node.log->end());
    node.touched = true;
}

void ReplicaSetSim::check_touched() {
    for (Node& node : nodes_) {
        if (!std::exchange(node.touched, false) || !failure_.empty()) continue;
        check_rows(*node.log, node.history ? *node.history : model_);
        if (failure_.empty() && node.attached) check_table(node);
        if (!failure_.empty()) failure_ += " | checking " + node.name;
    }
}

/// Once a replica has all stable records, a consumer finds the last value of each key there.
void ReplicaSetSim::check_table(const Node& node) {
    const PartitionLog& log = *node.log;
    const base::Offset stable = model_.stable();
    if (log.start() != model_.start || log.last_stable_offset(node.high_watermark) != stable)
        return;
    TableReader reader(log.start());
    while (reader.position() < stable) {
        const base::Offset at = reader.position();
        if (!reader.fetch(log, node.high_watermark, 1 << 20) || reader.position() == at)
            return fail("a consumer stands still at " + std::to_string(at));
    }
    const auto expected = model_.table(stable);
    for (const auto& [key, value] : reader.values())
        if (!expected.contains(key)) return fail("the deleted " + key + " is back");
    if (reader.values() != expected) fail("a consumer of committed records has other values");
}

/// All replicas return and catch up. No transaction may hold back a last stable offset.
void ReplicaSetSim::finish() {
    end_all_transactions();
    commit();
    for (Node& node : nodes_) {
        node.member = true;
        do follow(node);
        while (failure_.empty() && node.log->end() < model_.end());
        if (node.log->last_stable_offset(node.high_watermark) != model_.end())
            fail("consumers of committed records don't get to the end of " + node.name);
        node.touched = true;
    }
    check_touched();
}

/// After an unclean election the log may have forgotten sequences that the model knows.
void ReplicaSetSim::append(Model::Batch batch) {
    note((batch.entries.empty() ? "end " : "append ") + std::to_string(batch.first));
    PartitionLog& log = *leader_->log;
    const auto marker = kafka::parse_marker(kafka::BatchView(batch.bytes));
    const auto done = marker ? log.append_marker(*marker, 1, epoch_, now_)
                             : log.append(batch.bytes, epoch_, now_, Sequences::unchecked);
    if (!done.ok()) return fail("append: " + done.error().message);
    model_.batches.push_back(std::move(batch));
    leader_->touched = true;
}

void ReplicaSetSim::commit() {
    sync_now(*leader_->log);
    model_.high_watermark = leader_->high_watermark = model_.end();
    note("committed " + std::to_string(model_.end()));
    if (chance(30)) expect(*leader_, leader_->log->checkpoint(model_.end()));
    leader_->touched = true;
}

void ReplicaSetSim::advance_start() {
    const auto more = static_cast<uint64_t>(model_.high_watermark - model_.start);
    model_.start += static_cast<base::Offset>(below(more / 2 + 1));
    note("start to " + std::to_string(model_.start));
    PartitionLog& log = *leader_->log;
    if (expect(*leader_, log.advance_start(model_.start)))
        expect(*leader_, log.remove_deleted(model_.high_watermark, now_).status());
    leader_->touched = true;
}

void ReplicaSetSim::follow(Node& node) {
    if (!node.member || &node == leader_) return;
    PartitionLog& log = *node.log;
    node.touched = true;
    if (!node.attached || log.end() < model_.start) attach(node);
    expect(node, log.advance_start(model_.start));
    exchange_offsets();
    for (uint64_t n = 1 + below(4); n > 0 && log.end() < model_.end(); --n)
        copy(*leader_->log, log, model_.end());
    if (chance(80)) sync_now(log);
    node.high_watermark = std::min(model_.high_watermark, log.end());
    if (chance(30)) expect(node, log.checkpoint(node.high_watermark));
    expect(node, log.remove_deleted(node.high_watermark, now_).status());
    note(node.name + " at " + std::to_string(log.end()));
}

void ReplicaSetSim::attach(Node& node) {
    PartitionLog& log = *node.log;
    while (failure_.empty() && truncate_diverged(node)) {
        // It may be elected, or crash, before it has copied anything.
        check_rows(log, node.history ? *node.history : model_);
    }
    // The model has one start for all replicas.
    if (log.end() < model_.start || log.start() > model_.start || must_copy_again(node)) {
        note(node.name + " begins again");
        expect(node, log.restart_at(model_.start));
    }
    node.history = nullptr;
    node.attached = true;
}

/// KIP-101; false: the logs don't diverge.
bool ReplicaSetSim::truncate_diverged(Node& node) {
    PartitionLog& log = *node.log;
    if (log.last_epoch() < 0 || log.end() < model_.start) return false;
    const EpochEnd known = leader_->log->end_of_epoch(log.last_epoch());
    if (known.epoch == log.last_epoch() && known.end >= log.end()) return false;
    base::Offset to = std::min(known.end, log.end());
    if (const EpochEnd own = log.end_of_epoch(known.epoch); own.epoch >= 0)
        to = std::min(to, own.end);
    note(node.name + " truncates to " + std::to_string(to));
    return expect(node, log.truncate_to(std::max(to, log.start())));
}

bool ReplicaSetSim::must_copy_again(const Node& node) const {
    const Progress follower = progress_of(*node.log);
    const Progress leader = progress_of(*leader_->log);
    const base::LeaderEpoch last = node.log->last_epoch();
    if (leader.start > 0 && last >= 0 && last < epoch_ &&
        leader_->log->end_of_epoch(last).end == leader.start)
        return true;
    return (fault_ != Fault::returning_log_kept && last >= 0 && needs_purged(follower, leader)) ||
           (fault_ != Fault::unclean_leader_trusted && last < recovery_epoch_ &&
            purged_too_much(follower, leader));
}

void ReplicaSetSim::detach(Node& node) {
    node.attached = false;
    node.all_cleaned = -1;
}

/// Exchanges the offsets that offers and acknowledgements carry besides records.
void ReplicaSetSim::exchange_offsets() {
    bool all_attached = true;
    base::Offset all_cleaned = leader_->log->compaction().cleaned();
    base::Offset purged = leader_->log->compaction().purged();
    for (const Node& node : nodes_) {
        if (node.member) all_attached = all_attached && node.attached;
        if (!node.attached) continue;
        all_cleaned = std::min(all_cleaned, node.log->compaction().cleaned());
        purged = std::max(purged, std::min(node.log->compaction().purged(), node.log->end()));
    }
    if (!all_attached) leader_->all_cleaned = -1;
    for (Node& node : nodes_) {
        if (!node.attached) continue;
        if (all_attached) node.all_cleaned = all_cleaned;
        if (fault_ != Fault::purged_not_inherited)
            expect(node, node.log->compaction().raise_purged(purged));
    }
}

}  // namespace storage::cleaner
