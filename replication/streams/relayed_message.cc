#include "replication/streams/relayed_message.h"

#include "replication/partitions.h"

namespace replication::streams {

std::map<size_t, RelayedMessage> copy_for_other_shards(const LeaderMessage& message,
                                                       size_t receiver, size_t shard_count) {
    std::map<size_t, RelayedMessage> copies;
    const auto copy_for = [&](const base::TopicPartition& id) {
        const size_t shard = Partitions::shard_of(id, shard_count);
        return shard == receiver ? nullptr : &copies[shard];
    };
    for (const auto& reply : message.replies)
        if (RelayedMessage* copy = copy_for(reply.first)) {
            copy->message.replies.push_back(reply);
            copy->memory_bytes += sizeof reply;
        }
    for (const auto& records : message.records)
        if (RelayedMessage* copy = copy_for(records.id)) {
            const base::Slice& batches = copy->batches.emplace_back(
                base::Bytes(records.batches.begin(), records.batches.end()));
            copy->message.records.push_back({records.id, records.offer, batches.bytes()});
            copy->memory_bytes += sizeof records + batches.size();
        }
    return copies;
}

}  // namespace replication::streams
