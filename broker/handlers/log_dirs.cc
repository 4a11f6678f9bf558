// DescribeLogDirs and AlterReplicaLogDirs.
#include <algorithm>
#include <filesystem>
#include <map>

#include "broker/handlers/denials.h"
#include "broker/handlers/gather.h"
#include "broker/handlers/handlers.h"
#include "common/base/contains.h"
#include "common/io/shard.h"
#include "common/kafka/messages/alter_replica_log_dirs.h"
#include "common/kafka/messages/describe_log_dirs.h"
#include "replication/partitions.h"

namespace broker::handlers {

namespace {

using kafka::DescribeLogDirsRequest;
using kafka::DescribeLogDirsResponse;

struct ReplicaUsage : replication::Partitions::Usage {
    bool is_future = false;
    std::optional<kafka::ReplicaReversal> reversal = {};
};
using Usages = std::vector<ReplicaUsage>;

/// Brokers usually name their directories alike, so behind one address each path begins with this.
std::string broker_prefix(base::BrokerId id) { return std::to_string(id.value) + ":"; }

bool has_broker_prefix(const std::string& path) {
    const size_t digits = path.find_first_not_of("0123456789");
    return digits != 0 && digits != std::string::npos && path[digits] == ':';
}

using ReversalOffsets = std::map<base::TopicPartition, base::Offset>;

Usages usages_of(replication::Partitions& partitions, const io::Shard& shard,
                 const ReversalOffsets& reversals) {
    Usages out;
    for (const auto& usage : partitions.usage(shard)) {
        out.push_back({usage, false});
        const auto from = reversals.find(usage.id);
        if (from == reversals.end()) continue;
        if (const auto partition = partitions.find(usage.id); partition.ok())
            out.back().reversal = (*partition)->describe_reversal(from->second);
    }
    for (const auto& usage : partitions.future_usage(shard)) out.push_back({usage, true});
    return out;
}

bool is_partition_requested(const DescribeLogDirsRequest& request, const std::string& topic,
                            int32_t index) {
    if (!request.topics) return true;
    for (const auto& t : *request.topics)
        if (t.topic == topic) return base::contains(t.partitions, index);
    return false;
}

DescribeLogDirsResponse log_dirs_response(const Call& call, const DescribeLogDirsRequest& request,
                                          const Usages& usages) {
    const auto& dirs = call.services.partitions.log_dirs();
    std::vector<
        std::map<std::string, std::vector<DescribeLogDirsResponse::DescribeLogDirsPartition>>>
        by_dir(dirs.size());
    for (const auto& usage : usages) {
        const auto topic = call.local.image->topic(usage.id.topic);
        if (!topic || !is_partition_requested(request, topic->name, usage.id.index)) continue;
        by_dir[usage.log_dir][topic->name].push_back(
            {.partition_index = usage.id.index,
             .partition_size = static_cast<int64_t>(usage.bytes),
             .offset_lag = usage.lag,
             .is_future_key = usage.is_future,
             .tier_bytes = usage.tier.bytes,
             .lost_offsets = usage.tier.lost_offsets});
    }
    DescribeLogDirsResponse response;
    for (size_t i = 0; i < dirs.size(); ++i) {
        auto& out = response.results.emplace_back();
        out.log_dir = dirs[i];
        out.is_cordoned = call.services.partitions.cordoned(i);
        if (call.services.partitions.fenced(i)) {
            out.error_code = kafka::ErrorCode::kafka_storage_error;
            continue;
        }
        const auto free = call.services.partitions.free_bytes(i);
        if (free.ok()) out.usable_bytes = static_cast<int64_t>(*free);
        std::error_code ignored;  // on error the size is -1
        const auto space = std::filesystem::space(dirs[i], ignored);
        out.total_bytes = static_cast<int64_t>(space.capacity);
        if (!request.reversal.empty())
            out.reversal.free_bytes =
                static_cast<int64_t>(call.services.partitions.set_aside_free_bytes(i));
        for (const auto& usage : usages)
            if (usage.log_dir == i && usage.reversal)
                out.reversal.replicas.push_back(*usage.reversal);
        for (auto& [topic, partitions] : by_dir[i])
            out.topics.push_back({topic, std::move(partitions)});
    }
    return response;
}

/// Collects the usages of all shards, then calls `done(Usages)` on the call's shard.
template <class Done>
void with_usages(const CallPtr& call, ReversalOffsets reversals, Done done) {
    struct State {
        ReversalOffsets reversals;
        Done done;
        Usages usages;
        size_t pending;
    };
    auto& shards = call->services.shards;
    auto state =
        std::make_shared<State>(State{std::move(reversals), std::move(done), {}, shards.count()});
    for (size_t i = 0; i < shards.count(); ++i) {
        shards.at(i).post([call, state, &shard = shards.at(i)] {
            auto usages = usages_of(call->services.partitions, shard, state->reversals);
            call->local.shard.post([state, usages = std::move(usages)] {
                state->usages.insert(state->usages.end(), usages.begin(), usages.end());
                if (--state->pending == 0) state->done(state->usages);
            });
        });
    }
}

void describe_local_dirs(CallPtr call, DescribeLogDirsRequest request,
                         Reply<DescribeLogDirsResponse> reply) {
    ReversalOffsets reversals;
    for (const auto& row : request.reversal)
        reversals[{row.topic_id, row.partition_index}] = row.offset;
    with_usages(
        call, std::move(reversals),
        [call, request = std::move(request), reply = std::move(reply)](
            const Usages& usages) mutable { reply(log_dirs_response(*call, request, usages)); });
}

}  // namespace

void describe_log_dirs(CallPtr call, DescribeLogDirsRequest request,
                       Reply<DescribeLogDirsResponse> reply) {
    constexpr auto to_describe =
        kafka::right(kafka::ApiKey::describe_log_dirs, rights::Operation::describe,
                     rights::ResourceType::cluster);
    if (reply_if_denied(*call, to_describe, rights::kClusterName, reply)) return;
    if (!call->relay)
        return describe_local_dirs(std::move(call), std::move(request), std::move(reply));
    gather(call, request, std::move(reply), describe_local_dirs,
           [](DescribeLogDirsResponse& all, const DescribeLogDirsResponse& part,
              base::BrokerId broker_id) {
               for (const auto& one : part.results) {
                   auto& out = all.results.emplace_back(one);
                   out.log_dir = broker_prefix(broker_id) + one.log_dir;
               }
           });
}

namespace {

using kafka::AlterReplicaLogDirsRequest;
using kafka::AlterReplicaLogDirsResponse;
using kafka::ErrorCode;

constexpr size_t max_moved_topic_name = 249;

/// A replica to move, and where its error code goes in the response.
struct ReplicaMove {
    base::TopicPartition id;
    std::string topic;
    size_t log_dir = 0;
    size_t result = 0;
    size_t partition = 0;
};

/// A response with the same error for all partitions.
AlterReplicaLogDirsResponse move_response(const AlterReplicaLogDirsRequest& request,
                                          ErrorCode error) {
    AlterReplicaLogDirsResponse response;
    for (const auto& dir : request.dirs) {
        for (const auto& topic : dir.topics) {
            auto& out = response.results.emplace_back();
            out.topic_name = topic.name;
            for (const auto index : topic.partitions) out.partitions.push_back({index, error});
        }
    }
    return response;
}

/// The log directory, if it may get replicas. The path may have this broker's prefix.
kafka::Outcome<size_t> destination(const Call& call, std::string_view path) {
    const auto& partitions = call.services.partitions;
    const std::string prefix = broker_prefix(call.services.settings.id);
    if (path.starts_with(prefix)) path.remove_prefix(prefix.size());
    const auto dir = partitions.find_log_dir(path);
    if (!dir) return kafka::Error{ErrorCode::log_dir_not_found, {}};
    if (partitions.failed(*dir)) return kafka::Error{ErrorCode::kafka_storage_error, {}};
    if (partitions.cordoned(*dir)) return kafka::Error{ErrorCode::invalid_replica_assignment, {}};
    return *dir;
}

/// As Kafka does, even though the partition does not exist.
ErrorCode remember_for_later(const Call& call, const std::string& topic, int32_t index,
                             size_t log_dir) {
    call.services.partitions.prefer_log_dir(topic, index, log_dir);
    return ErrorCode::unknown_topic_or_partition;
}

/// Fills in the errors that are known on this shard, and returns the other replicas.
std::vector<ReplicaMove> check_moves(const Call& call, const AlterReplicaLogDirsRequest& request,
                                     AlterReplicaLogDirsResponse& response) {
    std::vector<ReplicaMove> moves;
    size_t result = 0;
    for (const auto& dir : request.dirs) {
        const auto to = destination(call, dir.path);
        for (const auto& topic : dir.topics) {
            const auto known = call.local.image->topic(topic.name);
            for (size_t i = 0; i < topic.partitions.size(); ++i) {
                const auto index = topic.partitions[i];
                ErrorCode& error = response.results[result].partitions[i].error_code;
                if (!to.ok()) error = to.error().code;
                else if (topic.name.size() > max_moved_topic_name)
                    error = ErrorCode::invalid_topic_exception;
                else if (known && known->partition(index))
                    moves.push_back({{known->id, index}, topic.name, *to, result, i});
                else error = remember_for_later(call, topic.name, index, *to);
            }
            ++result;
        }
    }
    return moves;
}

void alter_local_dirs(CallPtr call, AlterReplicaLogDirsRequest request,
                      Reply<AlterReplicaLogDirsResponse> reply) {
    struct State {
        Reply<AlterReplicaLogDirsResponse> reply;
        AlterReplicaLogDirsResponse response;
        size_t pending = 0;
    };
    auto response = move_response(request, ErrorCode::replica_not_available);
    std::map<io::Shard*, std::vector<ReplicaMove>> by_shard;
    for (auto& move : check_moves(*call, request, response))
        by_shard[&call->services.partitions.home(move.id)].push_back(std::move(move));
    if (by_shard.empty()) return reply(response);
    auto state =
        std::make_shared<State>(State{std::move(reply), std::move(response), by_shard.size()});
    for (auto& [shard, moves] : by_shard) {
        shard->post([call, state, moves = std::move(moves)]() mutable {
            // Each shard writes only the error codes of its own partitions.
            for (const ReplicaMove& move : moves)
                state->response.results[move.result].partitions[move.partition].error_code =
                    call->services.partitions.move(move.id, move.topic, move.log_dir);
            call->local.shard.post([state = std::move(state)] {
                if (--state->pending == 0) state->reply(state->response);
            });
        });
    }
}

/// Only the broker that a path names knows the directory.
void merge_moves(AlterReplicaLogDirsResponse& all, const AlterReplicaLogDirsResponse& part) {
    if (all.results.empty()) all = part;
    for (size_t i = 0; i < std::min(all.results.size(), part.results.size()); ++i) {
        auto& merged = all.results[i].partitions;
        const auto& added = part.results[i].partitions;
        for (size_t j = 0; j < std::min(merged.size(), added.size()); ++j)
            if (merged[j].error_code == ErrorCode::log_dir_not_found) merged[j] = added[j];
    }
}

}  // namespace

void alter_replica_log_dirs(CallPtr call, AlterReplicaLogDirsRequest request,
                            Reply<AlterReplicaLogDirsResponse> reply) {
    constexpr auto to_alter = kafka::right(kafka::ApiKey::alter_replica_log_dirs,
                                           rights::Operation::alter, rights::ResourceType::cluster);
    if (const auto denial = authorize(*call, to_alter); denial != ErrorCode::none)
        return reply(move_response(request, denial));
    // Behind one address all brokers get the request, so a path must name its broker.
    for (auto& dir : request.dirs)
        if (call->relay && !has_broker_prefix(dir.path)) dir.path.clear();
    ask_all(std::move(call), std::move(request), std::move(reply), alter_local_dirs, merge_moves);
}

}  // namespace broker::handlers
