#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "absl/container/flat_hash_map.h"
#include "absl/hash/hash.h"
#include "common/kafka/rights.h"
#include "common/security/rights/authorizer.h"

namespace broker {

/// Caches the authorizer's decisions under the current ACLs. Searching the ACLs for every produced
/// or fetched batch would add about a tenth to its cost. Used by one shard.
class DecisionCache {
  public:
    static constexpr size_t max_entries = 10'000;
    /// Bounds the total size of the keys, since clients choose the names, including denied ones.
    static constexpr size_t max_bytes = 4 << 20;

    rights::Decision decide(const rights::Authorizer& authorizer, const rights::Client& client,
                            const kafka::Right& right, std::string_view name) {
        const View key(client.principal, client.host, name, code_of(right));
        if (const auto cached = entries_.find(key); cached != entries_.end()) return cached->second;
        const auto decision = kafka::decide(authorizer, client, right, name);
        if (decision.reason == rights::Decision::Reason::not_loaded) return decision;
        const size_t bytes = bytes_of(key);
        if (entries_.size() >= max_entries || bytes_ + bytes > max_bytes) clear();
        bytes_ += bytes;
        entries_.emplace(key, decision);
        return decision;
    }
    /// Must be called when the ACLs change.
    void clear() {
        entries_.clear();
        bytes_ = 0;
    }
    size_t size() const { return entries_.size(); }

  private:
    using Key = std::tuple<std::string, std::string, std::string, uint32_t>;
    using View = std::tuple<std::string_view, std::string_view, std::string_view, uint32_t>;
    struct Hash {
        using is_transparent = void;
        size_t operator()(const View& key) const { return absl::Hash<View>()(key); }
    };
    struct Equal {
        using is_transparent = void;
        bool operator()(const View& a, const View& b) const { return a == b; }
    };

    static size_t bytes_of(const View& key) {
        return std::get<0>(key).size() + std::get<1>(key).size() + std::get<2>(key).size();
    }
    /// Unique for each row of kafka::api_rights.
    static uint32_t code_of(const kafka::Right& right) {
        const auto api = right.api ? static_cast<uint32_t>(*right.api) + 1 : 0;
        return api << 16 | static_cast<uint32_t>(right.operation) << 8 |
               static_cast<uint32_t>(right.on);
    }

    absl::flat_hash_map<Key, rights::Decision, Hash, Equal> entries_;
    size_t bytes_ = 0;
};

}  // namespace broker
