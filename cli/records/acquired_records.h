#pragma once
#include <cstdint>
#include <string_view>
#include <vector>

#include "cli/terminal/record_text.h"
#include "common/base/function.h"
#include "common/base/status.h"
#include "common/kafka/messages/share_fetch.h"

namespace cli {

/// Numbered as in ShareAcknowledge.
enum class Acknowledgement : int8_t { gap = 0, accept = 1, release = 2, reject = 3 };

/// Passes each acquired record to `handle`, and returns the acknowledgements of all acquired
/// offsets. Whole batches are fetched, so they may hold other members' records, which are skipped.
/// Acquired offsets without a record (compacted away, or transaction markers) are gaps.
base::Result<std::vector<kafka::AcknowledgementBatch>> handle_acquired_records(
    std::string_view topic, const kafka::ShareFetchResponse::PartitionData& fetched,
    base::Function<Acknowledgement(const RecordView&)> handle);

/// Turns each acceptance and rejection into a release.
void release_instead(std::vector<kafka::AcknowledgementBatch>& batches);

}  // namespace cli
