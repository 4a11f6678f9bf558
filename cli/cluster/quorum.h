#pragma once
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "cli/client/kafka_client.h"
#include "cli/terminal/output.h"
#include "common/base/status.h"
#include "common/kafka/messages/describe_quorum.h"
#include "common/kafka_client/quorum.h"

namespace cli {

using kafka_client::Quorum;
using kafka_client::QuorumRow;

/// Observers that the leader has heard recently.
std::vector<int32_t> responsive_observers(const Quorum&);

Table table_of(const std::vector<QuorumRow>&);
nlohmann::ordered_json json_of(const std::vector<QuorumRow>&);

/// Of an answer. kAborted: there is no leader to tell; kInternal: it is not of the metadata.
base::Result<Quorum> quorum_of(const kafka::DescribeQuorumResponse& answer);
/// Asks any broker.
base::Result<Quorum> describe_quorum(KafkaClient& client);

}  // namespace cli
