#pragma once
#include <optional>
#include <vector>

#include "broker/requests/append.h"
#include "broker/rpc/asks.h"
#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/kafka/errors.h"
#include "common/kafka/messages/fetch.h"
#include "common/kafka/records/records.h"

/// The replies of proto/broker.proto. Pure but for reading the files of what is fetched.
namespace broker::rpc {

base::Bytes encode(const AppendOutcome&, base::PartitionIndex);
/// Of another broker. kInvalidArgument if it can't be read.
base::Result<AppendOutcome> read_produce_reply(base::View);

/// Appends a Record message as the field `number`. `scratch` saves allocations.
void put_record(base::Bytes& out, uint32_t number, const kafka::Record&, base::Bytes& scratch);

/// A FetchReply but for its records.
struct FetchHead {
    kafka::Error error;
    base::Offset high_watermark = -1;
    base::Offset last_stable_offset = -1;
    base::Offset log_start = -1;
    base::BrokerId leader{-1};
    base::LeaderEpoch leader_epoch = -1;
    base::Offset next = 0;
    /// Among the records, for a reader of committed ones: by their first offsets.
    std::vector<kafka::FetchResponse::AbortedTransaction> aborted = {};
};

/// A reply, ready to leave: `payload` follows the head.
struct FetchBytes {
    FetchHead told;
    base::Bytes head;
    base::Slice payload;
};

FetchBytes encode(const FetchHead&);

/// What a reply may take in memory while it is made. How far batches expand is known only once they
/// are decompressed, so that is tried with little room first.
struct RenderRoom {
    size_t files = 0;  // bytes that are read
    size_t batch = 0;  // for one batch, decompressed; it and a record of it are there at a time
    size_t reply = 0;

    static RenderRoom first(const FetchAsk&, const std::vector<storage::FileSlice>&);
    /// To decode this many bytes of batches.
    static RenderRoom for_records(size_t batch_bytes, size_t max_reply_bytes);
    bool can_grow() const;
    RenderRoom more() const;
    size_t all() const { return files + 2 * batch + reply; }
};
/// Reads what was found and puts it into the form that was asked for. Of what is decoded as much as
/// there is room for, or else one record. Nothing: it needs more room. Blocks.
std::optional<FetchBytes> render(const FetchAsk&, FetchHead, const std::vector<storage::FileSlice>&,
                                 const RenderRoom&);

}  // namespace broker::rpc
