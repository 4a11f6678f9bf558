#pragma once
#include <cstdint>
#include <map>
#include <string>

#include "services/groups/effects.h"
#include "services/groups/partition_set.h"

namespace groups::sim {

/// The partitions that a consumer group has given to its members, judged by its responses. While a
/// client reads a partition that its member has a claim to, no other member may be given it.
///
/// A client may also read a partition without a claim, and no coordinator can prevent that: its
/// member has been removed, or a late request of it has reported an outdated set of partitions.
class Claims {
  public:
    /// The response to `request` gives the member these partitions. False if the member's claims
    /// were voided after the request was served.
    bool give(const std::string& member, RequestId request, int32_t epoch, const PartitionSet&);
    /// The next give() resets its claims. A classic member hears only of some of its epochs.
    void interrupt(const std::string& member);
    /// The member may have lost partitions and regained them unseen, so it is not known since when
    /// it has its claims.
    void forget_epochs(const std::string& member);
    /// Voids the claims from all requests up to `last`, also those that have no response yet.
    void void_member(const std::string& member, RequestId last);
    void void_all(RequestId last);

    bool has_claim(const std::string& member, const base::TopicPartition&) const;
    /// Whether the member has had its claim since `epoch` or earlier.
    bool has_claim_since(const std::string& member, const base::TopicPartition&,
                         int32_t epoch) const;
    /// Whether another member was given the partition in a later epoch.
    bool moved_on(const std::string& member, const base::TopicPartition&, int32_t epoch) const;

  private:
    struct Claim {
        int32_t since_epoch = 0;
        bool in_last_response = true;
    };
    struct OfMember {
        std::map<base::TopicPartition, Claim> claims;
        RequestId voided = 0;
    };
    struct Owner {
        std::string member;
        int32_t since_epoch = 0;
    };

    const Claim* find(const std::string& member, const base::TopicPartition&) const;

    std::map<std::string, OfMember> members_;
    std::map<base::TopicPartition, Owner> last_owners_;
    RequestId voided_ = 0;
};

}  // namespace groups::sim
