#include "replication/streams/leaders.h"

#include <utility>

namespace replication::streams {

Leaders::Leaders(std::shared_ptr<Shared> shared, io::Shard& home, Partitions& partitions,
                 const Options& options)
    : shared_(std::move(shared)), home_(home), partitions_(partitions), options_(options) {}

template <class Work>
void Leaders::on_shard(size_t index, Work work) {
    if (closed_) return;
    Leaders& target = *shared_->by_shard[index];
    if (&target == this) return work(target);
    target.home_.post([&target, work = std::move(work)] {
        if (!target.closed_) work(target);
    });
}

size_t Leaders::home_of(const base::TopicPartition& id) const {
    return Partitions::shard_of(id, shard_count());
}

/// Until it says so, as many as here.
uint32_t Leaders::shards_of(base::BrokerId broker) const {
    const auto found = shards_of_.find(broker);
    return found == shards_of_.end() ? shard_count() : found->second;
}

void Leaders::send(const base::TopicPartition& id, base::BrokerId to,
                   const replica::Attach& attach) {
    const Route route = route_of(id, shard_count(), to, shards_of(to));
    if (const auto last = last_attaches_.find(id);
        last != last_attaches_.end() && last->second.route != route)
        drop(id, last->second.route);
    last_attaches_.insert_or_assign(id, LastAttach{route, attach});
    on_shard(route.follower_shard, [route, id, attach, after_loss = in_lost_](Leaders& owner) {
        owner.attach(route, id, attach, after_loss);
    });
}

void Leaders::send(const base::TopicPartition& id, base::BrokerId to,
                   const replica::Acknowledgement& acknowledgement) {
    const auto last = last_attaches_.find(id);
    if (last == last_attaches_.end() || last->second.route.leader != to) return;
    const Route route = last->second.route;
    on_shard(route.follower_shard, [route, id, acknowledgement](Leaders& owner) {
        owner.link(route).acknowledge(id, acknowledgement);
    });
}

void Leaders::unfollow(const base::TopicPartition& id) {
    const auto last = last_attaches_.extract(id);
    if (last.empty()) return;
    const Route route = last.mapped().route;
    on_shard(route.follower_shard, [route, id](Leaders& owner) { owner.link(route).leave(id); });
}

void Leaders::closed(const base::TopicPartition& id) {
    if (const auto last = last_attaches_.extract(id); !last.empty()) drop(id, last.mapped().route);
}

void Leaders::drop(const base::TopicPartition& id, const Route& route) {
    on_shard(route.follower_shard, [route, id](Leaders& owner) { owner.link(route).drop(id); });
}

void Leaders::reroute(const base::TopicPartition& id, const Route& wrong, uint32_t leader_shards) {
    shards_of_[wrong.leader] = leader_shards;
    const auto last = last_attaches_.find(id);
    if (last == last_attaches_.end() || last->second.route != wrong) return;
    send(id, wrong.leader, replica::Attach(last->second.attach));
}

void Leaders::deliver(const LeaderMessage& message) {
    const auto find = [this](const base::TopicPartition& id) {
        return home_of(id) == home_.index() ? open_partition(partitions_, id) : nullptr;
    };
    for (const auto& [id, reply] : message.replies)
        if (Partition* here = find(id)) here->receive(reply);
    for (const auto& records : message.records)
        if (Partition* here = find(records.id)) here->receive(records.offer, records.batches);
}

/// A partition that has since attached elsewhere is not affected.
void Leaders::lost(const base::TopicPartition& id, const Route& route) {
    const auto last = last_attaches_.find(id);
    if (last != last_attaches_.end() && last->second.route != route) return;
    in_lost_ = true;
    if (Partition* here = open_partition(partitions_, id)) here->leader_lost();
    in_lost_ = false;
}

LeaderLink& Leaders::link(const Route& route) {
    auto& link = links_[route];
    if (link != nullptr) return *link;
    LeaderLink::Events events;
    events.on_welcome = [this, route](const Welcome& welcome) { welcomed(route, welcome); };
    events.on_message = [this, route](const LeaderMessage& message) { received(route, message); };
    events.on_error = [this, route](const std::string& error) {
        shared_->outages.failed(route.leader, error);
    };
    events.on_lost = [this, route](const std::vector<base::TopicPartition>& ids) {
        for (const auto& id : ids)
            on_shard(home_of(id), [id, route](Leaders& home) { home.lost(id, route); });
    };
    link = std::make_unique<LeaderLink>(
        home_, options_, LeaderLink::To{route.leader, route.leader_shard}, std::move(events));
    link->set_cut(cut_.contains(route.leader.value));
    link->set_address(address_of(route.leader));
    return *link;
}

std::string Leaders::address_of(base::BrokerId broker) const {
    const auto found = addresses_.find(broker);
    return found == addresses_.end() ? std::string() : found->second;
}

/// The partition's shard may have assumed another shard count than the leader has.
void Leaders::attach(const Route& route, const base::TopicPartition& id,
                     const replica::Attach& attach, bool after_loss) {
    LeaderLink& stream = link(route);
    const auto leader_shards = stream.leader_shard_count();
    if (!leader_shards || route_of(id, shard_count(), route.leader, *leader_shards) == route)
        return stream.attach(id, attach, after_loss);
    on_shard(home_of(id), [id, route, count = *leader_shards](Leaders& home) {
        home.reroute(id, route, count);
    });
}

void Leaders::welcomed(const Route& route, const Welcome& welcome) {
    shared_->outages.connected(route.leader);
    shards_of_[route.leader] = welcome.shards;
    for (const auto& [id, waiting] : link(route).take_attaches()) attach(route, id, waiting, false);
}

void Leaders::received(const Route& route, const LeaderMessage& message) {
    for (auto& [shard, copy] : copy_for_other_shards(message, home_.index(), shard_count()))
        relay(route, shard, std::move(copy));
    deliver(message);
}

void Leaders::relay(const Route& route, size_t shard, RelayedMessage copy) {
    link(route).begin_relay(copy.memory_bytes);
    on_shard(shard, [route, copy = std::move(copy)](Leaders& home) {
        home.deliver(copy.message);
        home.on_shard(route.follower_shard, [route, bytes = copy.memory_bytes](Leaders& owner) {
            owner.link(route).end_relay(bytes);
        });
    });
}

void Leaders::set_addresses(std::map<base::BrokerId, std::string> addresses) {
    addresses_ = std::move(addresses);
    for (const auto& [route, link] : links_) link->set_address(address_of(route.leader));
}

void Leaders::set_cut(std::set<int32_t> nodes) {
    cut_ = std::move(nodes);
    for (const auto& [route, link] : links_) link->set_cut(cut_.contains(route.leader.value));
}

void Leaders::close() {
    closed_ = true;
    links_.clear();
}

}  // namespace replication::streams
