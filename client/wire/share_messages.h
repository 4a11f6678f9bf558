#pragma once
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/kafka/errors.h"
#include "moldau/share_consumer.h"

/// The messages of the ShareConsume call. Pure.
namespace client {

struct Acknowledgement {
    std::string topic;
    int32_t partition = 0;
    base::Offset first = 0;
    base::Offset last = 0;  // inclusive
    moldau::AcknowledgeType type = moldau::AcknowledgeType::accept;
};

struct ShareRequest {
    /// Only in the first request of a call.
    std::string group = {};
    std::vector<std::string> topics = {};
    std::vector<Acknowledgement> acknowledgements = {};
    int32_t max_records = 0;  // 0: only acknowledge
    int32_t max_wait_ms = 0;
};
base::Bytes encode(const ShareRequest&);

struct ShareReply {
    kafka::Error error;
    std::vector<kafka::Error> results;         // by acknowledgement
    std::vector<moldau::ShareRecord> records;  // without `delivery`
    int32_t lock_timeout_ms = 0;
};
using HeaderLists = std::deque<std::vector<moldau::Header>>;
/// The records point into `message` and `headers`. Fails with kDataLoss on malformed input.
base::Result<ShareReply> read_share_reply(base::View message, HeaderLists& headers);

}  // namespace client
