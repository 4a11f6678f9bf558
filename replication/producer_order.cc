#include "replication/producer_order.h"

#include <algorithm>

namespace replication {

void ProducerOrder::follow_role(const replica::Replica& replica, base::InstantMs now) {
    if (!replica.leading()) has_followed_ = has_followed_ || replica.has_role();
    // Before its first leader, no replica had records of the partition.
    else if (replica.epoch() > 0) unknown_.watch(now);
}

bool ProducerOrder::comes_too_early(const kafka::BatchView& header, const storage::Log& log,
                                    const io::Shard& shard) {
    if (!header.has_producer() || log.producers().states().contains(header.producer_id()))
        return false;
    return unknown_.must_wait(
        {header.producer_id(), header.producer_epoch(), header.base_sequence()}, shard.now());
}

bool ProducerOrder::has_overtaken(base::ProducerId producer,
                                  const kafka::Outcome<storage::Appended>& outcome,
                                  const storage::Log& log, const replica::Replica& leader,
                                  const io::Shard& shard) {
    const bool out_of_order =
        !outcome.ok() && outcome.error().code == kafka::ErrorCode::out_of_order_sequence_number;
    const bool repeated = outcome.ok() && outcome->duplicate;
    if (!has_followed_ || !(out_of_order || repeated)) return false;
    const auto acknowledged_here = [&](const storage::ProducerBatch& batch) {
        return batch.first_offset >= leader.epoch_start() &&
               batch.last_offset < leader.high_watermark();
    };
    if (std::ranges::any_of(log.producers().states().at(producer).batches, acknowledged_here))
        return false;
    // A producer that repeats a batch is in order, and that counts as its first contact.
    return unknown_.is_first_contact(producer, shard.now()) && out_of_order;
}

}  // namespace replication
