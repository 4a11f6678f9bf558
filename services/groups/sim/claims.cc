#include "services/groups/sim/claims.h"

#include <limits>

#include <algorithm>

namespace groups::sim {

bool Claims::give(const std::string& member, RequestId request, int32_t epoch,
                  const PartitionSet& partitions) {
    auto& [claims, voided] = members_[member];
    if (request <= std::max(voided, voided_)) return false;
    for (auto& [partition, claim] : claims)
        if (!has(partitions, partition)) claim.in_last_response = false;
    for (const auto& partition : partitions) {
        auto& claim = claims.try_emplace(partition, Claim{epoch}).first->second;
        if (!claim.in_last_response) claim = {epoch};
        auto& owner = last_owners_[partition];
        if (owner.member != member) owner = {member, epoch};
    }
    return true;
}

void Claims::interrupt(const std::string& member) {
    for (auto& [partition, claim] : members_[member].claims) claim.in_last_response = false;
}

void Claims::forget_epochs(const std::string& member) {
    interrupt(member);
    for (auto& [partition, claim] : members_[member].claims)
        claim.since_epoch = std::numeric_limits<int32_t>::max();
}

void Claims::void_member(const std::string& member, RequestId last) {
    members_[member] = {{}, last};
}

void Claims::void_all(RequestId last) {
    members_.clear();
    last_owners_.clear();
    voided_ = last;
}

const Claims::Claim* Claims::find(const std::string& member,
                                  const base::TopicPartition& partition) const {
    const auto of_member = members_.find(member);
    if (of_member == members_.end()) return nullptr;
    const auto it = of_member->second.claims.find(partition);
    return it == of_member->second.claims.end() ? nullptr : &it->second;
}

bool Claims::has_claim(const std::string& member, const base::TopicPartition& partition) const {
    return find(member, partition) != nullptr;
}

bool Claims::has_claim_since(const std::string& member, const base::TopicPartition& partition,
                             int32_t epoch) const {
    const auto* claim = find(member, partition);
    return claim != nullptr && claim->since_epoch <= epoch;
}

bool Claims::moved_on(const std::string& member, const base::TopicPartition& partition,
                      int32_t epoch) const {
    const auto it = last_owners_.find(partition);
    return it != last_owners_.end() && it->second.member != member &&
           it->second.since_epoch > epoch;
}

}  // namespace groups::sim
