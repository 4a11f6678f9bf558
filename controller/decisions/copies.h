#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "common/base/time.h"
#include "common/metadata/link.h"
#include "controller/decisions/decision.h"

/// The steps that the decisions on links share.
namespace controller {

/// Puts a copy or link into a state, and raises its epoch even if it is in that state already.
template <class CopyOrLink, class StateEnum>
CopyOrLink in_state(CopyOrLink subject, StateEnum state, base::TimestampMs now) {
    if (subject.state != state) subject.since_ms = now;
    subject.state = state;
    ++subject.epoch;
    return subject;
}

/// Begins a leader epoch of the partition, with the same leader and ISR.
v1::Record next_leader_epoch_record(const metadata::Topic&, const metadata::Partition&);

/// The first partition of the topic that has failed.
std::optional<base::PartitionIndex> failed_partition(const metadata::Topic&);

/// Bounds a message before it is stored.
std::string stored_message(std::string_view);

}  // namespace controller
