#pragma once
#include <algorithm>
#include <vector>

#include "common/base/contains.h"
#include "common/base/ids.h"

namespace controller {

using base::contains;

/// Brokers as partitions list them: few, and in an order that means something.
using BrokerIds = std::vector<base::BrokerId>;

inline BrokerIds broker_ids(const std::vector<int32_t>& ids) {
    BrokerIds out;
    for (int32_t id : ids) out.push_back(base::BrokerId{id});
    return out;
}

/// `ids` in their order, but for those that are also in `gone`.
inline BrokerIds without(BrokerIds ids, const BrokerIds& gone) {
    std::erase_if(ids, [&](base::BrokerId id) { return contains(gone, id); });
    return ids;
}

}  // namespace controller
