#pragma once
#include "broker/console/session.h"
#include "broker/console/topics.h"

/// What the metadata does not have of topics, requested from the cluster as the visitor. Each
/// answers with `topics`, an object by name. A sum that would lack a partition is null.
namespace broker::console {

/// The bytes of each topic's logs on their leaders.
void topic_sizes(const Session&, const TopicList&, Reply);
/// The sum of each topic's end offsets. Two answers give a rate.
void topic_ends(const Session&, const TopicList&, Reply);
/// The groups that have a committed offset in each topic or a member that is assigned to it: their
/// `count`, and the first 20 `groups`. `complete` is false if there may be more.
void topic_readers(const Session&, const TopicList&, Reply);

}  // namespace broker::console
