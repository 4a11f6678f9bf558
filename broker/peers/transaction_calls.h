#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/io/shard.h"
#include "common/kafka/errors.h"
#include "common/kafka/records/markers.h"
#include "services/transactions/records.h"

namespace broker::rpc {

class Forwarder;

/// AddToTransaction of proto/broker.proto, which a partition's leader sends to a coordinator.
struct AddPartitionRequest {
    std::string transactional_id;
    transactions::Producer producer;
    int16_t client_version = 0;
    transactions::Partition partition;
};
struct AddPartitionResult {
    kafka::ErrorCode error = kafka::ErrorCode::none;
    base::LeaderEpoch coordinator_epoch = -1;
    uint64_t markers_sent = 0;
};

/// A marker of WriteMarkers, for one partition.
struct MarkerToWrite {
    base::TopicPartition partition;
    kafka::TransactionMarker marker;
    int16_t transaction_version = 0;
    /// Only the leader in this epoch may write the marker; -1: any leader.
    base::LeaderEpoch leader_epoch = -1;
    /// Increases with each marker that the coordinator's broker sends; 0: unnumbered.
    uint64_t number = 0;

    bool operator==(const MarkerToWrite&) const = default;
};
/// The limit for one message.
inline constexpr size_t max_markers = 5000;
/// The result for the marker at `index` in the request.
struct MarkerWritten {
    size_t index = 0;
    kafka::ErrorCode error = kafka::ErrorCode::none;

    bool operator==(const MarkerWritten&) const = default;
};

/// The inter-broker calls for transactions. Callbacks run on the calling shard.
class TransactionCalls {
  public:
    virtual ~TransactionCalls() = default;

    virtual void add_partition(io::Shard& from, base::BrokerId coordinator,
                               const AddPartitionRequest&, std::chrono::milliseconds timeout,
                               base::Function<void(base::Result<AddPartitionResult>)> done) = 0;
    /// `written` reports results as they arrive, and `done` is called after the last of them.
    virtual void write(io::Shard& from, base::BrokerId leader, const std::vector<MarkerToWrite>&,
                       std::chrono::milliseconds timeout,
                       base::Function<void(const std::vector<MarkerWritten>&)> written,
                       base::Function<void(const base::Status&)> done) = 0;
};

std::unique_ptr<TransactionCalls> transaction_calls(Forwarder&);

// Message codecs. Malformed input yields kInvalidArgument.

std::string encode(const AddPartitionRequest&);
std::string encode(const AddPartitionResult&);
std::string encode(const std::vector<MarkerToWrite>&);
std::string encode(const std::vector<MarkerWritten>&);
base::Result<AddPartitionRequest> read_add_partition_request(base::View);
base::Result<AddPartitionResult> read_add_partition_result(base::View);
base::Result<std::vector<MarkerToWrite>> read_markers(base::View);
base::Result<std::vector<MarkerWritten>> read_written(base::View);

}  // namespace broker::rpc
