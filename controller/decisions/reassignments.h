#pragma once
#include "common/kafka/messages/alter_partition_reassignments.h"
#include "common/kafka/messages/list_partition_reassignments.h"
#include "controller/decisions/decision.h"

namespace controller {

/// Moves partitions to other brokers, or takes such moves back, each on its own (KIP-455). The new
/// replicas are added to the old ones; once they are in sync and |ISR| would stay at
/// min.insync.replicas, the old ones go (`decide` in elections.h). A move that replaces another one
/// starts from where that one had started. The partition is pinned, unless the move only takes
/// replicas off brokers that are cordoned or down.
///   3   unknown;   42  twice in the request;
///   39  no replicas, one twice, or one on an unknown broker; or a move can't be taken back, as
///       what it came from does not have min.insync.replicas in sync any more;
///   38  another number of replicas though the request does not allow it;
///   85  there is no move to take back.
Decision<kafka::AlterPartitionReassignmentsResponse> alter_reassignments(
    const State&, const kafka::AlterPartitionReassignmentsRequest&);

/// For the balancer: appends the record that begins to move a partition to `target`. If that only
/// reorders the replicas, the first one is elected at once.
void begin_move(const State&, const base::TopicPartition&,
                const std::vector<base::BrokerId>& target, metadata::MoveReason, Records&);
/// For the balancer: appends the record that cancels a move which has added no eligible leader.
void cancel_move(const State&, const base::TopicPartition&, Records&);

/// The moves that are under way, of these partitions or of all. What is unknown is left out.
kafka::ListPartitionReassignmentsResponse list_reassignments(
    const State&, const kafka::ListPartitionReassignmentsRequest&);

/// __consumer_offsets and __transaction_state are made when somebody first needs them, perhaps
/// before most brokers of a new cluster have joined. Adds replicas to their partitions, so that
/// they have as many as if they were made now: what offsets.topic.replication.factor and
/// transaction.state.log.replication.factor say, or one on every broker if there are fewer. Only on
/// active brokers that aren't drained, and only once there are enough. At most `most` partitions:
/// the others come with the next call.
Records add_internal_replicas(const State&, size_t most = 1000);

}  // namespace controller
