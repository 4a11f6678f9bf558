#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/requests/call.h"
#include "common/base/function.h"
#include "common/kafka/errors.h"
#include "common/kafka/messages/create_topics.h"

namespace broker {

/// Creates topics that somebody asked for and that don't exist, with the broker's defaults
/// (num.partitions, default.replication.factor), or as offsets.topic.* and transaction.state.log.*
/// say for the internal ones.
/// `done` runs on the call's shard, once they are in effect here or known not to be: with the
/// errors of those that could not be made. One that somebody else made meanwhile is no error.
/// While no controller is reachable it runs at once, without errors.
void auto_create_topics(const CallPtr&, const std::set<std::string>& names,
                        base::Function<void(std::map<std::string, kafka::Error>)> done);

using CreatableTopics = std::vector<kafka::CreateTopicsRequest::CreatableTopic>;
/// The same for topics with their own partitions and configs.
void auto_create_topics_as(const CallPtr&, CreatableTopics,
                           base::Function<void(std::map<std::string, kafka::Error>)> done);

}  // namespace broker
