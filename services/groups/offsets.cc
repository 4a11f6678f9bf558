#include "services/groups/offsets.h"

#include <algorithm>
#include <limits>

#include "common/base/check.h"

namespace groups {

namespace {

OffsetKey first_of(const std::string& group) {
    return {group, "", std::numeric_limits<int32_t>::min()};
}

/// Calls `visit` for the entries of one group of a map by OffsetKey, which keeps them together.
void in_group(const auto& map, const std::string& group, auto&& visit) {
    for (auto it = map.lower_bound(first_of(group)); it != map.end() && it->first.group == group;
         ++it)
        visit(*it);
}

auto of_groups(const auto& map, const base::KeyRange& groups) {
    return std::ranges::subrange(map.lower_bound(first_of(groups.from)),
                                 groups.to ? map.lower_bound(first_of(*groups.to)) : map.end());
}

}  // namespace

void Offsets::start(WriteId id, std::vector<Change> changes, base::ProducerId producer) {
    for (const auto& change : changes) {
        auto& in_flight = in_flight_[change.key];
        ++in_flight.all;
        if (producer.value >= 0) ++in_flight.of_transactions;
    }
    writes_.emplace(id, Written{std::move(changes), producer});
}

void Offsets::finish(WriteId id, bool durable) {
    auto node = writes_.extract(id);
    if (node.empty()) return;
    auto& [changes, producer] = node.mapped();
    for (auto& change : changes) {
        const auto it = in_flight_.find(change.key);
        CHECK(it != in_flight_.end());
        if (producer.value >= 0) --it->second.of_transactions;
        if (--it->second.all == 0) in_flight_.erase(it);
        if (durable) replay(change.key, std::move(change.value), producer);
    }
}

void Offsets::replay(const OffsetKey& key, std::optional<OffsetCommitValue> value,
                     base::ProducerId producer) {
    if (value && producer.value >= 0) return pending_.add(producer, key, *std::move(value));
    pending_.drop(key);
    if (value) durable_.insert_or_assign(key, *std::move(value));
    else durable_.erase(key);
}

std::set<std::string> Offsets::end_transaction(base::ProducerId producer, bool committed) {
    std::set<std::string> groups;
    for (auto& [key, value] : pending_.end(producer, committed)) {
        groups.insert(key.group);
        if (value) durable_.insert_or_assign(std::move(key), *std::move(value));
    }
    return groups;
}

const OffsetCommitValue* Offsets::find(const OffsetKey& key) const {
    const auto it = durable_.find(key);
    return it == durable_.end() ? nullptr : &it->second;
}

std::vector<OffsetKey> Offsets::keys_of(const std::string& group) const {
    std::set<OffsetKey> keys;
    in_group(durable_, group, [&](const auto& e) { keys.insert(e.first); });
    in_group(pending_.all(), group, [&](const auto& e) { keys.insert(e.first); });
    in_group(in_flight_, group, [&](const auto& e) { keys.insert(e.first); });
    return {keys.begin(), keys.end()};
}

bool Offsets::any_of(const std::string& group) const {
    const auto any = [&](const auto& map) {
        const auto it = map.lower_bound(first_of(group));
        return it != map.end() && it->first.group == group;
    };
    return any(durable_) || any(pending_.all()) || any(in_flight_);
}

bool Offsets::unstable(const OffsetKey& key, const Which& hidden) const {
    const auto it = in_flight_.find(key);
    return (it != in_flight_.end() && it->second.of_transactions > 0) ||
           std::ranges::any_of(pending_.of(key),
                               [&](const auto& e) { return !hidden || !hidden(key, e.value); });
}

void Offsets::each(
    const std::string& group,
    const std::function<void(const OffsetKey&, const OffsetCommitValue&)>& visit) const {
    in_group(durable_, group, [&](const auto& e) { visit(e.first, e.second); });
}

base::KeyRange Offsets::narrowed(base::KeyRange groups, size_t max) const {
    size_t count = 0;
    for (const auto& [key, value] : of_groups(durable_, groups)) {
        if (++count <= max || key.group == groups.from) continue;
        groups.to = key.group;
        break;
    }
    return groups;
}

std::vector<OffsetKey> Offsets::keys_where(const Which& which, const base::KeyRange& groups) const {
    std::map<OffsetKey, bool> found;
    const auto look = [&](const OffsetKey& key, const OffsetCommitValue* value) {
        found.try_emplace(key, true).first->second &= value != nullptr && which(key, *value);
    };
    for (const auto& [key, value] : of_groups(durable_, groups)) look(key, &value);
    for (const auto& [key, entries] : of_groups(pending_.all(), groups))
        for (const auto& entry : entries) look(key, &entry.value);
    for (const auto& [id, written] : writes_)
        for (const auto& change : written.changes)
            if (groups.contains(change.key.group))
                look(change.key, change.value ? &*change.value : nullptr);
    std::vector<OffsetKey> keys;
    for (const auto& [key, is_so] : found)
        if (is_so) keys.push_back(key);
    return keys;
}

std::vector<OffsetKey> Offsets::expired(const std::string& group, const Expiry& expiry,
                                        base::TimestampMs now, int64_t retention_ms) const {
    std::vector<OffsetKey> old;
    each(group, [&](const OffsetKey& key, const OffsetCommitValue& value) {
        if (changing(key) || is_parked(key) || expiry.kept(key.topic)) return;
        const bool due = value.expire_timestamp >= 0
                             ? now >= value.expire_timestamp
                             : now - expiry.since.value_or(value.commit_timestamp) >= retention_ms;
        if (due) old.push_back(key);
    });
    return old;
}

}  // namespace groups
