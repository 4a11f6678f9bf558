// Topics that are kept after their deletion (decision 48).
#pragma once
#include <cstddef>
#include <cstdint>
#include <span>

#include "common/base/time.h"
#include "common/kafka/messages/deleted_topics.h"
#include "controller/decisions/decision.h"

namespace controller {

/// Bounds the metadata: beyond this many partitions, the oldest deleted topics are erased.
inline constexpr size_t max_deleted_partitions = 100'000;

/// How long a deleted topic is kept; 0: not at all.
int64_t deleted_topic_retention_ms(const State&);
/// False for a link's read-only copy, which the link can copy again.
bool can_be_kept(const metadata::Topic&);

kafka::DescribeDeletedTopicsResponse describe_deleted_topics(
    const State&, const kafka::DescribeDeletedTopicsRequest&);

/// An undeleted topic has no leaders until its replicas have reported their logs. 100 if there is
/// no such deleted topic, 17 or 36 for the name, 44 if a link refers to the old name.
Decision<kafka::AlterDeletedTopicResponse> alter_deleted_topic(
    const State&, const kafka::AlterDeletedTopicRequest&);

/// Erases those of the topics that are deleted ones.
Records erase_topics(const metadata::Image&, std::span<const base::TopicId>);
/// Erases those that are past their retention. If there are none, but too many partitions, erases
/// the oldest of the topics whose names share a prefix and have most of the partitions.
Records erase_expired_topics(const State&, base::TimestampMs now);

/// The broker has lost its disks or is unregistered, and no longer vouches for deleted topics.
void record_lost_broker(const metadata::Image&, base::BrokerId, Records&);

}  // namespace controller
