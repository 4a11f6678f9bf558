#include "broker/replicas/throttles.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "common/base/contains.h"
#include "common/config/balancer_options.h"

namespace broker {

namespace {

using base::BrokerId;
using replication::streams::Throttles;

constexpr const char* kLeaders = "leader.replication.throttled.replicas";
constexpr const char* kFollowers = "follower.replication.throttled.replicas";

/// The replicas that such an option names.
class Named {
  public:
    /// As the option's check has let it through: "*", or "0:1,12:3".
    explicit Named(const std::vector<std::string>& entries) {
        for (const std::string& entry : entries) {
            all_ = all_ || entry == "*";
            const std::pair<std::string, std::string> parts = absl::StrSplit(entry, ':');
            int32_t partition = 0, broker = 0;
            if (absl::SimpleAtoi(parts.first, &partition) &&
                absl::SimpleAtoi(parts.second, &broker))
                replicas_.emplace(partition, broker);
        }
    }
    bool contains(base::PartitionIndex partition, BrokerId broker) const {
        return all_ || replicas_.contains({partition, broker.value});
    }

  private:
    bool all_ = false;
    std::set<std::pair<int32_t, int32_t>> replicas_;
};

}  // namespace

bool Throttled::take(const metadata::Image& image, const metadata::Delta& delta) {
    for (const auto& [id, topic] : delta.removed_topics()) topics_.erase(id);
    for (const auto& [id, change] : delta.topics()) {
        for (const auto index : change.partitions)
            if (image.partition({id, index})->move != metadata::MoveReason::none)
                moving_.insert({id, index});
        if (!change.created && !change.configs) continue;
        const auto& configs = *image.topic(id)->configs;
        if (configs.contains(kLeaders) || configs.contains(kFollowers)) topics_.insert(id);
        else topics_.erase(id);
    }
    return update(image);
}

bool Throttled::set_inflows(const metadata::Image& image, Inflows inflows) {
    inflows_ = std::move(inflows);
    return !moving_.empty() && update(image);
}

bool Throttled::update(const metadata::Image& image) {
    std::erase_if(moving_, [&](const base::TopicPartition& id) {
        const auto* p = image.partition(id);
        return p == nullptr || p->move == metadata::MoveReason::none;
    });
    auto next = made(image);
    add_moves(image, next);
    if (next == now_) return false;
    now_ = std::move(next);
    return true;
}

Throttles Throttled::made(const metadata::Image& image) const {
    Throttles out;
    std::map<BrokerId, std::set<BrokerId>> leaders;  // of what a follower catches up with
    for (const auto& id : topics_) {
        const auto topic = image.topic(id);
        const config::ConfigView configs(image, self_, statics_);
        const Named by_leader(configs.topic_list(topic->name, kLeaders));
        const Named by_follower(configs.topic_list(topic->name, kFollowers));
        for (const auto& p : topic->partitions) {
            if (p->leader == metadata::kNoBroker) continue;
            Throttles::Of of{.leader = by_leader.contains(p->index, self_), .followers = {}};
            for (const BrokerId replica : p->replicas) {
                if (replica == p->leader || base::contains(p->isr, replica) ||
                    !by_follower.contains(p->index, replica))
                    continue;
                leaders[replica].insert(p->leader);
                of.followers.push_back(replica);
            }
            if (p->leader == self_ && (of.leader || !of.followers.empty()))
                out.partitions[{id, p->index}] = std::move(of);
        }
    }
    if (out.partitions.empty()) return out;
    const config::ConfigView configs(image, self_, statics_);
    out.rate = configs.broker_int("leader.replication.throttled.rate");
    for (const auto& [follower, from] : leaders) {
        if (!from.contains(self_)) continue;
        const config::ConfigView its(image, follower, statics_);
        const int64_t rate = its.broker_int("follower.replication.throttled.rate");
        const auto count = static_cast<int64_t>(from.size());
        out.follower_rates[follower] = rate == INT64_MAX ? rate : rate / count;
    }
    return out;
}

/// The rate of a leader, and that of a target, is split evenly among its peers. The inflow is
/// added, as a move that is slower than the producers would never end.
void Throttled::add_moves(const metadata::Image& image, Throttles& out) const {
    std::map<BrokerId, std::set<BrokerId>> sources;  // by target
    std::map<BrokerId, int64_t> inflows;             // of the targets that this broker sends to
    for (const auto& id : moving_) {
        const auto& p = *image.partition(id);
        for (const BrokerId target : p.adding_replicas) {
            if (base::contains(p.isr, target)) continue;
            sources[target].insert(p.leader);
            if (p.leader != self_) continue;
            const auto inflow = inflows_.find(id);
            inflows[target] += inflow == inflows_.end() ? 0 : inflow->second;
            out.partitions[id].moving_to.push_back(target);
        }
    }
    for (const auto& [target, inflow] : inflows) {
        const auto rate = [&](BrokerId broker) {
            return config::ConfigView(image, broker, statics_)
                .broker_int(config::balancer_throttle);
        };
        const int64_t share =
            std::min(rate(self_) / std::ssize(inflows), rate(target) / std::ssize(sources[target]));
        out.move_rates[target] = share + std::min(inflow, INT64_MAX - share);
    }
}

}  // namespace broker
