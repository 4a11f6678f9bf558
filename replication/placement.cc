#include "replication/placement.h"

#include <tuple>

namespace replication {

void Placement::assign(const base::TopicPartition& id, size_t log_dir) {
    const std::lock_guard lock(mutex_);
    erase(id);
    insert(id, log_dir);
}

size_t Placement::choose(const base::TopicPartition& id, std::span<const Candidate> candidates) {
    const std::lock_guard lock(mutex_);
    erase(id);
    const auto cost = [&](size_t i) {
        const Candidate& c = candidates[i];
        return std::tuple(c.failed, c.full, c.cordoned, !c.requested, c.slow, counts_[i],
                          ~c.free_bytes);
    };
    size_t best = 0;
    for (size_t i = 1; i < candidates.size(); ++i)
        if (cost(i) < cost(best)) best = i;
    insert(id, best);
    return best;
}

void Placement::remove(const base::TopicPartition& id) {
    const std::lock_guard lock(mutex_);
    erase(id);
}

std::optional<size_t> Placement::find(const base::TopicPartition& id) {
    const std::lock_guard lock(mutex_);
    const auto found = log_dirs_.find(id);
    return found == log_dirs_.end() ? std::nullopt : std::optional(found->second);
}

void Placement::prefer(const std::string& name, size_t log_dir) {
    const std::lock_guard lock(mutex_);
    if (preferred_.size() < max_preferred || preferred_.contains(name)) preferred_[name] = log_dir;
}

std::optional<size_t> Placement::preferred(const std::string& name) {
    const std::lock_guard lock(mutex_);
    const auto found = preferred_.find(name);
    return found == preferred_.end() ? std::nullopt : std::optional(found->second);
}

std::optional<size_t> Placement::take_preferred(const std::string& name) {
    const std::lock_guard lock(mutex_);
    const auto node = preferred_.extract(name);
    return node ? std::optional(node.mapped()) : std::nullopt;
}

void Placement::erase(const base::TopicPartition& id) {
    if (const auto node = log_dirs_.extract(id)) --counts_[node.mapped()];
}

void Placement::insert(const base::TopicPartition& id, size_t log_dir) {
    log_dirs_.emplace(id, log_dir);
    ++counts_[log_dir];
}

}  // namespace replication
