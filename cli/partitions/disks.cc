#include "cli/partitions/disks.h"

#include "cli/terminal/output.h"
#include "common/kafka/messages/describe_log_dirs.h"

namespace cli {

const DisksOfBrokers::Disks& DisksOfBrokers::of(int32_t broker) {
    const auto [it, is_new] = known_.try_emplace(broker);
    Disks& out = it->second;
    if (!is_new || broker < 0) return out;
    kafka::DescribeLogDirsRequest request;
    request.topics.reset();
    const auto answer =
        client_.call<kafka::DescribeLogDirsResponse>(client_.broker(broker), request);
    if (!answer.ok()) return out;
    for (const auto& dir : answer->results) {
        if (dir.usable_bytes >= 0) out.free_bytes = out.free_bytes.value_or(0) + dir.usable_bytes;
        for (const auto& topic : dir.topics)
            for (const auto& p : topic.partitions)
                if (!p.is_future_key) out.sizes[{topic.name, p.partition_index}] = p.partition_size;
    }
    return out;
}

std::optional<int64_t> DisksOfBrokers::size(int32_t broker, const std::string& topic,
                                            int32_t partition) {
    const auto& sizes = of(broker).sizes;
    const auto it = sizes.find({topic, partition});
    return it == sizes.end() ? std::nullopt : std::optional(it->second);
}

std::optional<int64_t> DisksOfBrokers::free_bytes(int32_t broker) { return of(broker).free_bytes; }

base::Status check_room(KafkaClient& client, const Moves& moves,
                        const kafka::MetadataResponse& metadata) {
    DisksOfBrokers disks(client);
    PartitionBytes bytes;
    for (const auto& topic : metadata.topics)
        for (const auto& p : topic.partitions) {
            const std::string name = topic.name.value_or("");
            if (const auto size = disks.size(p.leader_id, name, p.partition_index))
                bytes[{name, p.partition_index}] = *size;
        }
    for (const auto& [id, to_come] : bytes_to_come(moves, metadata, bytes)) {
        const auto free = disks.free_bytes(id);
        if (free && to_come > *free)
            return base::precondition("broker " + std::to_string(id) + " would receive " +
                                      bytes_text(to_come) + ", and has room for " +
                                      bytes_text(*free) +
                                      "\nAdd a broker or disks, or delete what is not needed.");
    }
    return base::ok();
}

}  // namespace cli
