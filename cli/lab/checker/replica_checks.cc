#include "cli/lab/checker/replica_checks.h"

#include <algorithm>
#include <string>

namespace lab {
namespace {

std::string node(uint32_t id) { return "node " + std::to_string(id); }

}  // namespace

ReplicaChecks::Copy& ReplicaChecks::copy(const Event& e) {
    auto& of_partition = copies_[e.partition];
    const auto found = std::ranges::find(of_partition, e.process, &Copy::node);
    if (found != of_partition.end()) return *found;
    of_partition.push_back({.node = e.process});
    return of_partition.back();
}

void ReplicaChecks::take(const Event& e) {
    Copy& of_node = copy(e);
    if (e.op == Op::replica_hash) {
        of_node.blocks[e.offset] = e.hash;
        return;
    }
    of_node.start = e.offset;
    of_node.end = e.until;
}

void ReplicaChecks::judge(Trace& trace) const {
    // Each removes by itself what it has to, so that they may begin at different offsets then.
    const bool removes = std::ranges::any_of(
        trace.partitions, [](const PartitionTrace& p) { return p.removed_until > 0; });
    for (const auto& [partition, copies] : copies_) {
        const Copy& first = copies.front();
        for (size_t i = 1; i < copies.size(); ++i) {
            const Copy& other = copies[i];
            const std::string who = node(first.node) + " and " + node(other.node);
            if (first.end != other.end)
                trace.found(Anomaly::replica_hash, partition, std::min(first.end, other.end), 0,
                            who + " end at " + std::to_string(first.end) + " and " +
                                std::to_string(other.end));
            if (first.start != other.start && !removes && !trace.partitions[partition].pruned)
                trace.found(Anomaly::replica_hash, partition, std::min(first.start, other.start), 0,
                            who + " begin at " + std::to_string(first.start) + " and " +
                                std::to_string(other.start));
            // Each compacts by itself, and so may have other bytes.
            if (trace.partitions[partition].compacted) continue;
            for (const auto& [offset, hash] : first.blocks) {
                // One of them has only a part of this block.
                if (first.start != other.start && offset < std::max(first.start, other.start))
                    continue;
                const auto same = other.blocks.find(offset);
                if (same != other.blocks.end() && same->second != hash)
                    trace.found(Anomaly::replica_hash, partition, offset, 0,
                                who + " differ in the block that begins there");
            }
        }
    }
}

uint64_t ReplicaChecks::compared_blocks() const {
    uint64_t out = 0;
    for (const auto& [partition, copies] : copies_)
        for (size_t i = 1; i < copies.size(); ++i) out += copies[i].blocks.size();
    return out;
}

}  // namespace lab
