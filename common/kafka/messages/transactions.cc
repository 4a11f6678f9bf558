#include "common/kafka/codec.h"
#include "common/kafka/messages/add_offsets_to_txn.h"
#include "common/kafka/messages/add_partitions_to_txn.h"
#include "common/kafka/messages/end_txn.h"
#include "common/kafka/messages/txn_offset_commit.h"
#include "common/kafka/messages/write_txn_markers.h"

namespace kafka {

MOLDAU_WIRE(AddPartitionsToTxnRequest);
MOLDAU_WIRE(AddPartitionsToTxnResponse);
MOLDAU_WIRE(AddOffsetsToTxnRequest);
MOLDAU_WIRE(AddOffsetsToTxnResponse);
MOLDAU_WIRE(EndTxnRequest);
MOLDAU_WIRE(EndTxnResponse);
MOLDAU_WIRE(WriteTxnMarkersRequest);
MOLDAU_WIRE(WriteTxnMarkersResponse);
MOLDAU_WIRE(TxnOffsetCommitRequest);
MOLDAU_WIRE(TxnOffsetCommitResponse);

}  // namespace kafka
