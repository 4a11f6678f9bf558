#pragma once
#include "broker/console/session.h"
#include "broker/console/topics.h"

/// Topic statistics that are not in the metadata, requested from the cluster as the console's user.
/// Each response has `topics`, an object keyed by name. A sum that would lack a partition is null.
namespace broker::console {

/// The bytes of each topic's logs on their leaders.
void topic_sizes(const Session&, const TopicList&, Reply);
/// The sum of each topic's end offsets. Two responses give a rate.
void topic_ends(const Session&, const TopicList&, Reply);
/// The groups that have a committed offset in each topic or a member that is assigned to it: their
/// `count`, and the first 20 `groups`. `complete` is false if there may be more.
void topic_readers(const Session&, const TopicList&, Reply);

}  // namespace broker::console
