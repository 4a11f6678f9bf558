#pragma once
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/access/principal.h"
#include "broker/requests/refused_batches.h"
#include "broker/requests/resolve.h"
#include "broker/services.h"
#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/kafka/errors.h"
#include "common/kafka/records/batch_bytes.h"
#include "common/kafka/records/validate.h"
#include "common/metadata/internal_topics.h"
#include "storage/log.h"

namespace broker {

/// Who writes as a part of a transaction.
struct TransactionalClient {
    std::string id;
    int16_t version = 0;  // see VerificationRequest::client_version
    bool knows_abortable = false;
};

/// What a client asks of one partition.
struct AppendRequest {
    TopicRef topic;  // used during the call only
    base::PartitionIndex partition = 0;
    int16_t acks = -1;
    std::chrono::milliseconds timeout{0};
    bool zstd_allowed = true;
    /// None: the client has named no transactional id.
    std::optional<TransactionalClient> transactional = std::nullopt;
    /// Of the connection that it came on; null if there is none.
    std::shared_ptr<RefusedBatches> refused_batches = nullptr;
    bool guards_order = true;     // see replication::UnknownProducers
    bool waits_for_topic = true;  // see TopicWaits
    /// Whether the client may write to a topic that this broker has heard of only while the request
    /// has waited for it. Null: it may write to any.
    std::function<std::optional<kafka::Error>(const std::string& topic)> why_refused = nullptr;
    /// A broker has built the batch. In the schema registry's topic, it is appended on the
    /// condition of schemas::Log::append(), and is otherwise rejected with OFFSET_OUT_OF_RANGE.
    bool from_broker = false;
    /// Null for the broker itself. It must live until the batch is done.
    const Principal* principal = nullptr;
};

struct AppendOutcome {
    kafka::Error error;  // none: it is appended, and `acks` satisfied
    /// With an error: nothing of it is in the log. Otherwise it may be: the time was over, or
    /// leadership lost, while it waited for the in-sync replicas.
    bool not_appended = true;
    storage::Appended appended;
    base::Offset log_start = -1;
    std::vector<kafka::RecordError> records;  // why the batch was refused
    // As this broker knows; to be told with error 6, so that the client asks there (KIP-951).
    base::BrokerId leader{-1};
    base::LeaderEpoch leader_epoch = -1;
    base::TopicPartition partition = {};  // set by append() on success
};

/// Checks a client's batch and appends it, if this broker leads the partition. Its header is
/// written to in place, and `keep` holds its memory. On the shard of `local`, where `done` runs,
/// now or later.
void append(Services&, Local&, const AppendRequest&, const kafka::BatchBytes& batch,
            std::shared_ptr<const void> keep, base::Function<void(AppendOutcome)> done);

/// Returns INVALID_TOPIC_EXCEPTION if the topic is internal and closed to this writer.
std::optional<kafka::Error> internal_topic_error(const metadata::TopicPolicy&, bool from_broker);

}  // namespace broker
