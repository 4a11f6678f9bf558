#include "cli/cluster/fetch.h"

#include "cli/terminal/output.h"
#include "common/kafka/messages/fetch.h"

namespace cli {

base::Result<base::Bytes> fetch_batches(KafkaClient& client, const TopicPartition& partition,
                                        base::Offset offset, int32_t max_bytes) {
    constexpr kafka::Version with_topic_names = 12;
    ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::vector{partition.first}));
    const Leaders leaders = leaders_of({partition}, metadata);
    if (leaders.partitions.empty()) return absl::AbortedError(errors_text(leaders.errors));
    const int32_t leader_id = leaders.partitions.begin()->first;
    ASSIGN_OR_RETURN(Connection* const leader, client.broker(leader_id));
    kafka::FetchRequest request;
    request.max_bytes = max_bytes;
    request.topics.push_back({.topic = partition.first,
                              .partitions = {{.partition = partition.second,
                                              .fetch_offset = offset,
                                              .partition_max_bytes = max_bytes}}});
    base::Bytes body;
    ASSIGN_OR_RETURN(const auto response, leader->call_into<kafka::FetchResponse>(
                                              body, request, client.deadline(), with_topic_names));
    const std::string context =
        "can't read " + partition_text(partition) + " at offset " + std::to_string(offset);
    RETURN_IF_ERROR(check_error(response.error_code, context));
    // A throttled fetch may have no partitions.
    if (response.responses.empty() || response.responses.front().partitions.empty())
        return absl::AbortedError(context + ": the response is empty");
    const auto& data = response.responses.front().partitions.front();
    if (data.error_code == kafka::ErrorCode::offset_out_of_range)
        return absl::OutOfRangeError(context + ": it is not in the log");
    if (data.error_code == kafka::ErrorCode::topic_authorization_failed)
        return absl::PermissionDeniedError(context + ": the user may not read the topic");
    if (data.error_code == kafka::ErrorCode::kafka_storage_error)
        return failure(data.error_code,
                       "the log of broker " + std::to_string(leader_id) + " has the cause",
                       context);
    RETURN_IF_ERROR(check_error(data.error_code, context));
    const base::View bytes = data.records.value_or(kafka::Records()).bytes();
    return base::Bytes(bytes.begin(), bytes.end());
}

}  // namespace cli
