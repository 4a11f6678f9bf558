#include "replication/streams/streams.h"

#include <algorithm>
#include <type_traits>
#include <utility>
#include <variant>

#include "common/base/check.h"
#include "common/io/run_on.h"
#include "replication/streams/entrance.h"
#include "replication/streams/followers.h"
#include "replication/streams/leaders.h"
#include "replication/streams/quotas.h"

namespace replication {

using base::BrokerId;
using base::TopicPartition;

/// One shard's.
class Streams::Local final : public Exchange {
  public:
    Local(io::Shards& shards, io::Shard& shard, Partitions& partitions, streams::Quotas& quotas,
          std::shared_ptr<streams::Leaders::Shared> all_leaders, const streams::Options& options)
        : home(shard),
          followers(shards, shard, partitions, quotas, options),
          leaders(std::move(all_leaders), shard, partitions, options) {}

    void opened(const TopicPartition& id) override { followers.opened(id); }
    void closed(const TopicPartition& id) override {
        followers.closed(id);
        leaders.closed(id);
    }
    void send(const TopicPartition& id, BrokerId to, const replica::Message& message) override {
        std::visit(
            [&](const auto& m) {
                using M = std::decay_t<decltype(m)>;
                if constexpr (std::is_same_v<M, replica::AttachReply>) followers.send(id, to, m);
                else leaders.send(id, to, m);
            },
            message);
    }
    void appended(const TopicPartition& id, const kafka::BatchBytes& batch) override {
        followers.appended(id, batch);
    }
    void grown(const TopicPartition& id) override { followers.grown(id); }
    void detach(const TopicPartition& id, BrokerId follower) override {
        followers.detach(id, follower);
    }
    void unfollow(const TopicPartition& id) override { leaders.unfollow(id); }

    io::Shard& home;
    streams::Followers followers;
    streams::Leaders leaders;
};

Streams::Streams()
    : entrance_(std::make_unique<streams::Entrance>(in_flight_)),
      quotas_(std::make_unique<streams::Quotas>()) {}

Streams::~Streams() { stop(); }

grpc::Service& Streams::service() { return entrance_->service(); }

void Streams::start(io::Shards& shards, Partitions& partitions, streams::Options options) {
    CHECK(shards_ == nullptr) << "started twice";
    shards_ = &shards;
    options_ = std::move(options);
    std::vector<streams::Followers*> followers;
    const auto leaders = std::make_shared<streams::Leaders::Shared>();
    for (size_t i = 0; i < shards.count(); ++i) {
        locals_.push_back(
            std::make_unique<Local>(shards, shards.at(i), partitions, *quotas_, leaders, options_));
        leaders->by_shard.push_back(&locals_.back()->leaders);
        followers.push_back(&locals_.back()->followers);
    }
    entrance_->lead_to(shards, std::move(followers));
    in_flight_.open();
}

std::vector<Exchange*> Streams::exchanges() {
    std::vector<Exchange*> out;
    for (const auto& local : locals_) out.push_back(local.get());
    return out;
}

void Streams::set_addresses(const std::map<BrokerId, std::string>& addresses) {
    std::set<BrokerId> members;
    for (const auto& [broker, address] : addresses) members.insert(broker);
    for (const auto& local : locals_)
        local->home.post([&l = *local, addresses, members] {
            l.followers.set_members(members);
            l.leaders.set_addresses(addresses);
        });
}

void Streams::set_cut(const std::set<int32_t>& nodes) {
    for (const auto& local : locals_)
        local->home.post([&l = *local, nodes] {
            l.followers.set_cut(nodes);
            l.leaders.set_cut(nodes);
        });
}

void Streams::set_throttles(const streams::Throttles& to) {
    quotas_->set(to, shards_->at(0).now());
    for (const auto& local : locals_)
        local->home.post([&l = *local] { l.followers.quotas_changed(); });
}

void Streams::stop() {
    if (shards_ == nullptr) return;
    shards_ = nullptr;
    in_flight_.close();
    for (const auto& local : locals_)
        io::run_on(local->home, [&l = *local] {
            l.followers.close();
            l.leaders.close();
        });
    in_flight_.wait();
}

}  // namespace replication
