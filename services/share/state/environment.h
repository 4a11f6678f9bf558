#pragma once
#include "common/base/ids.h"
#include "common/base/time.h"

namespace io {
class Shard;
}

namespace share::state {

/// The broker's services for share coordinators. It must outlive them.
struct Environment {
    virtual ~Environment() = default;

    /// Whether the partition exists in the metadata of the calling shard.
    virtual bool exists(const io::Shard& here, const base::TopicPartition&) const = 0;
    /// Whether the topic is deleted, but can be brought back. Its state is kept meanwhile.
    virtual bool can_be_undeleted(const io::Shard&, const base::TopicId&) const { return false; }
    virtual base::TimestampMs wall_clock() const = 0;
};

}  // namespace share::state
