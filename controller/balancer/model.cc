#include "controller/balancer/model.h"

#include <algorithm>
#include <map>
#include <string>

#include "common/base/contains.h"
#include "common/config/balancer_options.h"
#include "common/metadata/broker_flags.h"
#include "common/metadata/internal_topics.h"

namespace balancer {

namespace {

void insert_sorted(PartitionList& list, PartitionIndex p) {
    list.insert(std::ranges::lower_bound(list, p), p);
}

void erase_sorted(PartitionList& list, PartitionIndex p) {
    list.erase(std::ranges::lower_bound(list, p));
}

enum class Mode : uint8_t { all, automatic, off };

Mode mode_of(const metadata::Topic& topic) {
    const auto found = topic.configs->find(config::balancer_mode);
    if (found == topic.configs->end() || found->second == "auto") return Mode::automatic;
    return found->second == "all" ? Mode::all : Mode::off;
}

/// The rows lie scattered over the heap, and point to their lists.
void prefetch(std::span<const Partition> next) {
    constexpr size_t lists_ahead = 8, rows_ahead = 16;
    if (next.size() <= rows_ahead) return;
    __builtin_prefetch(next[lists_ahead].row->replicas.data());
    const metadata::Partition& row = *next[rows_ahead].row;
    __builtin_prefetch(&row.replicas);
    __builtin_prefetch(&row.adding_replicas);
    __builtin_prefetch(&row.leader);
    __builtin_prefetch(&row.corrupt_replicas);
    __builtin_prefetch(&row.pinned);
}

bool is_healthy(const metadata::Partition& p) {
    if (p.leader == metadata::kNoBroker || p.recovering || !p.corrupt_replicas.empty())
        return false;
    if (!p.is_reassigning()) return p.isr.size() == p.replicas.size();
    return std::ranges::all_of(p.replicas, [&](base::BrokerId id) {
        return base::contains(p.isr, id) || base::contains(p.adding_replicas, id);
    });
}

/// An only copy stays, too: moving it changes the leader, which may lose the last acks=1 records.
bool is_kept(const metadata::Partition& p) { return p.pinned || p.max_min_isr() == 1; }

bool is_movable(const metadata::Partition& p, Mode mode) {
    if (p.is_reassigning() && p.move == metadata::MoveReason::none) return false;
    return (mode == Mode::all || (mode == Mode::automatic && !is_kept(p))) && is_healthy(p);
}

using PartitionsByTopic = absl::flat_hash_map<base::TopicId, std::span<Partition>>;

void add_load(const kafka::ReportLoadRequest& report, const PartitionsByTopic& by_id,
              Broker& broker) {
    // Resolved in a pass of their own, so that the cache misses of the updates overlap.
    std::vector<std::pair<Partition*, const kafka::ReportLoadRequest::PartitionData*>> resolved;
    resolved.reserve(report.partitions.size());
    int64_t other_bytes = report.disk_total_bytes - report.disk_free_bytes;
    for (const auto& replica : report.partitions) {
        other_bytes -= replica.bytes;
        const auto topic = by_id.find(replica.topic_id);
        const auto index = static_cast<size_t>(replica.partition_index);
        if (topic == by_id.end() || index >= topic->second.size()) continue;
        resolved.emplace_back(&topic->second[index], &replica);
        __builtin_prefetch(&topic->second[index].bytes);
    }
    for (const auto& [p, replica] : resolved) {
        p->bytes = std::max(p->bytes, replica->bytes);
        // Sums, as the average of a former leader decays while that of its successor grows.
        p->bytes_in += replica->bytes_in_per_second;
        p->bytes_out += replica->bytes_out_per_second;
        if (p->reassigning && base::contains(p->row->adding_replicas, broker.id))
            p->copied_bytes = replica->bytes;
    }
    if (report.disk_total_bytes > 0 && report.disk_free_bytes >= 0)
        broker.disk = Disk{report.disk_total_bytes, std::max<int64_t>(other_bytes, 0)};
}

}  // namespace

double Broker::final_usage() const { return peak_usage(-outgoing_bytes); }

double Broker::peak_usage(int64_t more_bytes) const {
    const Disk known = disk.value();
    return static_cast<double>(known.other_bytes + bytes + outgoing_bytes + more_bytes) /
           static_cast<double>(known.total_bytes);
}

bool Partition::has(BrokerIndex broker) const {
    return std::ranges::find(replicas, broker) != replicas.end();
}

Model::Model(const metadata::Image& image, const Loads& loads) {
    add_brokers(image);
    partitions.reserve(image.partition_count());
    for (const auto& [name, topic] : image.topics()) add_topic(*topic);
    add_replicas();
    add_loads(loads);
    sum_bytes();
}

void Model::add_brokers(const metadata::Image& image) {
    std::map<std::string, uint32_t> numbers;
    for (const auto& [id, row] : image.brokers()) {
        Broker& broker = brokers[find_or_add(id)];
        broker.rack = numbers.emplace(row->rack.value_or(""), numbers.size()).first->second;
        broker.registered = true;
        broker.up = image.active(id);
        broker.leaving = metadata::leaving(image, id);
        broker.cordoned = metadata::cordoned(image, id);
        broker.drained = metadata::drained(image, id) || metadata::stop_approved(image, id);
    }
    racks = static_cast<uint32_t>(numbers.size());
}

BrokerIndex Model::find_or_add(base::BrokerId id) {
    const auto [found, added] = indexes_.try_emplace(id.value, brokers.size());
    // The rack of an unregistered broker is unknown, and so unlike any other.
    if (added) brokers.push_back({.id = id, .rack = UINT32_MAX - found->second});
    return found->second;
}

void Model::add_topic(const metadata::Topic& topic) {
    const auto first = static_cast<PartitionIndex>(partitions.size());
    for (const auto& row : topic.partitions)
        partitions.push_back({.row = row.get(), .topic = static_cast<uint32_t>(topics.size())});
    const bool internal = &metadata::topic_policy(topic) != &metadata::ordinary_topic;
    topics.push_back({&topic, first, static_cast<PartitionIndex>(partitions.size()), internal});
}

void Model::add_replicas() {
    for (const Topic& topic : topics) {
        const Mode mode = mode_of(*topic.row);
        for (PartitionIndex index = topic.first; index < topic.end; ++index) {
            prefetch(std::span(partitions).subspan(index));
            Partition& p = partitions[index];
            const metadata::Partition& row = *p.row;
            p.movable = is_movable(row, mode);
            p.busy = p.reassigning = row.is_reassigning();
            p.all_in_sync = row.isr.size() == row.replicas.size();
            p.kept = is_kept(row);
            for (const auto id : row.replicas) {
                const BrokerIndex broker = find_or_add(id);
                if (id == row.leader) p.leader = broker;
                if (p.reassigning && base::contains(row.removing_replicas, id)) continue;
                p.replicas.push_back(broker);
                brokers[broker].replicas.push_back(index);
            }
            brokers[p.replicas.front()].led.push_back(index);
        }
    }
}

void Model::add_loads(const Loads& loads) {
    PartitionsByTopic by_id;
    by_id.reserve(topics.size());
    for (const Topic& topic : topics)
        by_id.emplace(topic.row->id,
                      std::span(partitions).subspan(topic.first, topic.end - topic.first));
    for (Broker& broker : brokers)
        if (const auto found = loads.find(broker.id); broker.up && found != loads.end())
            add_load(*found->second, by_id, broker);
}

void Model::sum_bytes() {
    for (const Partition& p : partitions) {
        for (const BrokerIndex broker : p.replicas) brokers[broker].bytes += p.bytes;
        if (!p.busy) continue;
        for (const auto id : p.row->removing_replicas)
            brokers[index_of(id)].outgoing_bytes += p.bytes;
    }
}

base::TopicPartition Model::id_of(const Partition& p) const {
    return {topics[p.topic].row->id, p.row->index};
}

std::vector<BrokerIndex> Model::targets() const {
    std::vector<BrokerIndex> out;
    for (BrokerIndex b = 0; b < brokers.size(); ++b)
        if (brokers[b].is_target()) out.push_back(b);
    return out;
}

std::span<const PartitionIndex> Model::of_topic(const PartitionList& list, uint32_t topic) const {
    const auto first = std::ranges::lower_bound(list, topics[topic].first);
    return {first, std::lower_bound(first, list.end(), topics[topic].end)};
}

int64_t Model::topic_surplus(PartitionList Broker::*list, uint32_t topic, BrokerIndex from,
                             BrokerIndex to) const {
    return std::ssize(of_topic(brokers[from].*list, topic)) -
           std::ssize(of_topic(brokers[to].*list, topic));
}

bool Model::uses_rack(const Partition& p, uint32_t rack, BrokerIndex except) const {
    return std::ranges::any_of(
        p.replicas, [&](BrokerIndex b) { return b != except && brokers[b].rack == rack; });
}

bool Model::keeps_racks(const Partition& p, BrokerIndex from, BrokerIndex to) const {
    return !uses_rack(p, brokers[to].rack, from) || uses_rack(p, brokers[from].rack, from);
}

void Model::move_replica(PartitionIndex index, BrokerIndex from, BrokerIndex to) {
    Partition& p = partitions[index];
    // Where another broker leads in place of the one that is replaced, it keeps leading.
    if (p.replicas.front() == from && !p.busy && p.has(p.leader))
        set_preferred_leader(index, p.leader);
    if (p.replicas.front() == from) {
        erase_sorted(brokers[from].led, index);
        insert_sorted(brokers[to].led, index);
    }
    std::ranges::replace(p.replicas, from, to);
    erase_sorted(brokers[from].replicas, index);
    insert_sorted(brokers[to].replicas, index);
    brokers[from].bytes -= p.bytes;
    brokers[from].outgoing_bytes += p.bytes;
    brokers[to].bytes += p.bytes;
    if (base::contains(p.row->removing_replicas, brokers[to].id))
        brokers[to].outgoing_bytes -= p.bytes;
    p.busy = true;
}

void Model::set_preferred_leader(PartitionIndex index, BrokerIndex leader) {
    Partition& p = partitions[index];
    erase_sorted(brokers[p.replicas.front()].led, index);
    insert_sorted(brokers[leader].led, index);
    std::iter_swap(p.replicas.begin(), std::ranges::find(p.replicas, leader));
    p.busy = true;
}

}  // namespace balancer
