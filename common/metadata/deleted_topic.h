#pragma once
#include <memory>
#include <string>
#include <vector>

#include "common/base/time.h"
#include "common/metadata/image.h"

namespace moldau::metadata::v1 {
class Record;
}

namespace metadata {

/// A topic that clients no longer see, but whose closed logs are still on its replicas' disks
/// (decision 48).
struct DeletedTopic {
    std::shared_ptr<const Topic> topic;  // as it was when it was deleted
    base::TimestampMs deleted_ms = 0;
    /// Brokers that have lost their disks or were unregistered since. Their logs prove nothing.
    std::vector<base::BrokerId> lost_brokers = {};
};

/// The oldest deletion first.
std::vector<const DeletedTopic*> deleted_topics_by_age(const Image&);

moldau::metadata::v1::Record deleted_topic_record(const DeletedTopic&);
moldau::metadata::v1::Record undelete_topic_record(const base::TopicId&, const std::string& name);

}  // namespace metadata
