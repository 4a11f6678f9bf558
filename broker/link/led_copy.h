#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/link_states.h"
#include "common/kafka/messages/report_copies.h"
#include "common/kafka_client/call.h"
#include "replication/partitions.h"
#include "services/link/partition_copy.h"

namespace broker::linking {

/// A copied partition during one leader epoch of this broker. Used on its home shard only.
struct LedCopy {
    base::TopicPartition id;
    std::string topic;
    base::LeaderEpoch leader_epoch = -1;

    // From the metadata.
    base::CopyState state = base::CopyState::paused;
    int32_t state_epoch = -1;
    bool failed = false;
    bool stopped = false;  // its end is recorded
    bool dropped = false;  // it has another leader epoch, or is no longer a read-only copy

    links::PartitionCopy copy = {};
    uint64_t unreported_bytes = 0;

    bool ending = false;                                        // end_copy() is in progress
    std::optional<kafka::ReportCopiesRequest::Event> end = {};  // its result

    // As of the last report.
    base::Offset reported_end = -1;
    int64_t reported_missed = 0;
    int64_t bytes_per_second = 0;
    base::InstantMs led_since = 0;

    bool is_fetching() const { return base::is_fetching(state) && !failed && !dropped; }
};
/// Sorted by id.
using LedCopies = std::vector<std::shared_ptr<LedCopy>>;

/// Null unless the replica is open and leads in the copy's epoch. It may be ahead of the image.
inline replication::Partition* find_leader(replication::Partitions& partitions,
                                           const LedCopy& led) {
    const auto found = partitions.find(led.id);
    const bool leads = !led.dropped && found.ok() && (*found)->leading() &&
                       (*found)->leader_epoch() == led.leader_epoch;
    return leads ? *found : nullptr;
}

/// A leading partition, as links::PartitionCopy uses it.
class LeaderLog final : public links::CopyLog {
  public:
    /// `response` holds the batches that are appended.
    explicit LeaderLog(replication::Partition& partition,
                       const kafka_client::Body* response = nullptr)
        : partition_(partition), response_(response) {}

    base::Offset start() const override { return partition_.log().start(); }
    base::Offset end() const override { return partition_.log().end(); }
    base::Offset high_watermark() const override { return partition_.high_watermark(); }
    base::TimestampMs max_timestamp() const override {
        const auto found = partition_.log().max_timestamp(end());
        if (!found.ok()) return -1;
        return found->value_or(storage::TimestampOffset{}).timestamp;
    }
    storage::CopyPosition position() const override { return partition_.copy_position(); }
    void recheck() override { partition_.recheck_copy(); }
    storage::CopyResult append(base::View batches, storage::Missed missed) override {
        return partition_.append_copied(response_->writable(batches), missed);
    }
    storage::CopyResult extend(base::Offset end, storage::Missed missed) override {
        return partition_.extend_copy(end, missed);
    }
    void follow_start(base::Offset offset) override { partition_.follow_start(offset); }

  private:
    replication::Partition& partition_;
    const kafka_client::Body* response_;
};

}  // namespace broker::linking
