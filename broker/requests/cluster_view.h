#pragma once
#include <cstdint>
#include <string_view>
#include <vector>

#include "absl/random/random.h"
#include "broker/requests/call.h"
#include "common/base/ids.h"
#include "common/kafka/errors.h"
#include "common/metadata/image.h"
#include "common/metadata/partition_state.h"

namespace broker {

/// The cluster as clients are told of it.

/// Brokers in service that the listener reaches, by id.
std::vector<const metadata::Broker*> reachable_brokers(const metadata::Image&,
                                                       std::string_view listener);
using metadata::plain_ids;
/// The broker that clients may take for the controller: the active one if it is a broker in service
/// too, or else any that the listener reaches, as each passes requests on (KIP-631); -1 if there is
/// none. `active`: as far as is known, or -1.
int32_t shown_controller(const metadata::Image&, std::string_view listener, int32_t active,
                         absl::BitGen& random);
int32_t shown_controller(const Call&);
/// Whether the controller hears of this broker, by the clock: what it was told last may be old.
bool in_session(const Call&);
/// A partition in the words of an API, as far as all of those have the same.
template <class Shown>
Shown shown_partition(const metadata::Image& image, const metadata::Partition& p) {
    Shown out;
    out.partition_index = p.index;
    out.leader_id = p.leader.value;
    out.leader_epoch = p.leader_epoch;
    out.replica_nodes = plain_ids(p.replicas);
    out.isr_nodes = plain_ids(p.isr);
    out.offline_replicas = plain_ids(metadata::unavailable_replicas(image, p));
    if (p.leader == metadata::kNoBroker) out.error_code = kafka::ErrorCode::leader_not_available;
    return out;
}

}  // namespace broker
