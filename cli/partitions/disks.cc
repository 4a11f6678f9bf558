#include "cli/partitions/disks.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <thread>

#include "cli/terminal/output.h"
#include "common/kafka/messages/describe_log_dirs.h"

namespace cli {

namespace {

std::map<int32_t, CatchUp> read_catch_ups(KafkaClient& client,
                                          const kafka::MetadataResponse& metadata) {
    DisksOfBrokers disks(client);
    return catch_ups_of(metadata, std::bind_front(&DisksOfBrokers::size, &disks));
}

}  // namespace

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

std::vector<CatchUp> measure_catch_ups(KafkaClient& client,
                                       const kafka::MetadataResponse& metadata) {
    using namespace std::chrono_literals;
    constexpr int64_t min_timed_bytes = 8 << 20;
    const auto began = std::chrono::steady_clock::now();
    const auto first = read_catch_ups(client, metadata);
    const auto took = std::chrono::steady_clock::now() - began;
    std::map<int32_t, CatchUp> second;
    const auto pause = std::max<std::chrono::steady_clock::duration>(took, 1s);
    if (std::ranges::any_of(
            first, [](const auto& one) { return one.second.missing_bytes >= min_timed_bytes; })) {
        std::this_thread::sleep_until(began + pause);
        second = read_catch_ups(client, metadata);
    }
    std::vector<CatchUp> out;
    for (const auto& [id, before] : first) {
        const auto after = second.find(id);
        const bool is_timed =
            after != second.end() && after->second.partitions == before.partitions;
        out.push_back(is_timed ? after->second : before);
        if (is_timed)
            out.back().bytes_per_second =
                (before.missing_bytes - after->second.missing_bytes) * 1000 / (pause / 1ms);
    }
    return out;
}

}  // namespace cli
