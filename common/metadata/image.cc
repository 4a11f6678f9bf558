#include "common/metadata/image.h"

#include <algorithm>

#include "common/base/contains.h"
#include "common/security/rights/acls.h"
#include "common/security/rights/quotas.h"

namespace metadata {

namespace {

const config::Configs& no_configs() {
    static const config::Configs none;
    return none;
}

}  // namespace

const Endpoint* Broker::endpoint(std::string_view listener) const {
    auto it = std::ranges::find(endpoints, listener, &Endpoint::listener);
    return it == endpoints.end() ? nullptr : &*it;
}

Image::Image() {
    static const auto no_acls = std::make_shared<const rights::Acls>();
    static const auto no_quotas = std::make_shared<const rights::Quotas>();
    acls_ = no_acls;
    quotas_ = no_quotas;
}

std::shared_ptr<const Image> Image::empty() {
    static const auto image = std::make_shared<const Image>();
    return image;
}

bool Partition::is_offline(base::BrokerId id) const { return base::contains(offline_replicas, id); }

bool Partition::is_corrupt(base::BrokerId id) const { return base::contains(corrupt_replicas, id); }

const LogReport* Partition::log_report(base::BrokerId id) const {
    const auto found = std::ranges::find(log_reports, id, &LogReport::broker);
    return found == log_reports.end() ? nullptr : &*found;
}

const Broker* Image::broker(base::BrokerId id) const {
    const auto* found = brokers_.find(id);
    return found ? found->get() : nullptr;
}

bool Image::active(base::BrokerId id) const {
    const Broker* found = broker(id);
    return found && !found->fenced && !found->in_controlled_shutdown;
}

std::shared_ptr<const Topic> Image::topic(std::string_view name) const {
    const auto* found = topics_by_name_.find(name);
    return found ? *found : nullptr;
}

std::shared_ptr<const Topic> Image::topic(const base::TopicId& id) const {
    const auto* found = topics_by_id_.find(id);
    return found ? *found : nullptr;
}

std::string collision_key(std::string_view topic) {
    std::string key(topic);
    std::ranges::replace(key, '.', '_');
    return key;
}

std::shared_ptr<const Topic> Image::colliding_topic(std::string_view name) const {
    const std::pair first(collision_key(name), std::string());
    const auto found = colliding_names_.lower_bound(first);
    if (found == colliding_names_.end() || found->key.first != first.first) return nullptr;
    return topic(found->key.second);
}

void Image::add_name(const std::string& name) {
    auto key = collision_key(name);
    if (key.find('_') != std::string::npos) colliding_names_.put({std::move(key), name}, true);
}

void Image::remove_name(const std::string& name) {
    colliding_names_.erase(std::pair(collision_key(name), name));
}

ReplicaCounts Image::replica_counts(base::BrokerId id) const {
    const auto found = replica_counts_.find(id);
    return found == replica_counts_.end() ? ReplicaCounts() : found->second;
}

void Image::count(const Partition& p, int step) {
    const auto change = static_cast<size_t>(step);
    partition_count_ += change;
    for (const auto id : p.replicas) replica_counts_[id].replicas += change;
    if (!p.replicas.empty()) replica_counts_[p.replicas.front()].preferred += change;
    if (p.leader != kNoBroker) replica_counts_[p.leader].leaders += change;
}

std::shared_ptr<const Link> Image::link(std::string_view name) const {
    const auto* found = links_.find(name);
    return found ? *found : nullptr;
}

const Partition* Image::partition(const base::TopicPartition& p) const {
    const auto* found = topics_by_id_.find(p.topic);
    return found ? (*found)->partition(p.index) : nullptr;
}

const config::Configs& Image::topic_configs(std::string_view topic) const {
    const auto* found = topics_by_name_.find(topic);
    return found ? *(*found)->configs : no_configs();
}

const config::Configs& Image::broker_configs(base::BrokerId id) const {
    const auto* found = broker_configs_.find(id);
    return found ? **found : no_configs();
}

const config::Configs& Image::cluster_configs() const { return broker_configs(kNoBroker); }

const config::Configs& Image::group_configs(std::string_view group) const {
    const auto* found = group_configs_.find(group);
    return found ? **found : no_configs();
}

}  // namespace metadata
