#pragma once
#include <algorithm>
#include <condition_variable>
#include <limits>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/cluster/fake_cluster.h"
#include "client/cluster/fake_groups.h"
#include "client/cluster/fake_partition.h"
#include "client/cluster/fake_queue.h"
#include "common/base/endian.h"

namespace grpc {
class Service;
}

namespace client {

struct FakeTopic {
    std::string id;
    std::vector<std::unique_ptr<FakePartition>> partitions;
};

struct FakeProducer {
    int64_t id = 0;
    int epoch = 0;
    int last_epoch = -1;  // the last epoch that ended a transaction
    bool committed = false;
    FakeGroups::Offsets offsets;  // pending until the transaction ends
};

/// The state that all brokers of a FakeCluster share.
struct FakeState {
    using Held = FakeCluster::Held;
    using ErrorCode = kafka::ErrorCode;

    mutable std::mutex mutex;
    std::condition_variable changed;
    std::vector<std::string> addresses;
    std::map<std::string, FakeTopic> topics;
    std::map<std::string, FakeProducer> transactional;
    FakeGroups groups;
    int64_t next_id = 1000;
    int32_t fetch_max_bytes = 0;
    int unknown_lookups = 0;
    int largest_bundle = 0;
    int responses_to_drop = 0;
    std::pair<ErrorCode, int> rejections{ErrorCode::none, 0};
    Held held = Held::none;
    bool drop_end_txn_response = false;
    bool commit_delayed = false;  // applies to the next commit
    moldau::broker::v1::OffsetCommitRequest delayed_commit;
    bool is_old_release = false;  // without LeaveGroup and bundles
    int disconnects = 0;
    int isolated = -1;  // a broker id
    bool frozen = false;
    int timed_out = 0;
    int joins = 0;
    /// The incremental member gets this assignment. If it is unset, groups use the classic
    /// protocol.
    std::optional<std::vector<int>> assigned;
    std::vector<int> owned;  // according to the last JoinGroup request
    FakeQueue queue;
    size_t max_batch_bytes = std::numeric_limits<size_t>::max();
    int too_large = 0;

    void create_topic(const std::string& name, int partitions) {
        auto& topic = topics[name];
        if (topic.id.empty()) {
            topic.id.resize(16);
            base::store_be(reinterpret_cast<std::byte*>(topic.id.data()), ++next_id);
        }
        while (std::ssize(topic.partitions) < partitions)
            topic.partitions.push_back(std::make_unique<FakePartition>());
    }
    FakePartition* find(const std::string& topic_id, int partition) {
        for (auto& [name, topic] : topics)
            if (topic.id == topic_id && partition < std::ssize(topic.partitions))
                return topic.partitions[static_cast<size_t>(partition)].get();
        return nullptr;
    }
    void end_transaction(FakeProducer& producer, bool commit) {
        for (auto& [name, topic] : topics)
            for (auto& partition : topic.partitions)
                partition->end_transaction(producer.id, producer.epoch, commit);
        if (commit)
            for (const auto& [key, offset] : producer.offsets) groups.offsets()[key] = offset;
        producer.offsets.clear();
        producer.last_epoch = producer.epoch++;
        producer.committed = commit;
        changed.notify_all();
    }
    void commit(const moldau::broker::v1::OffsetCommitRequest& request,
                moldau::broker::v1::OffsetCommitReply& reply) {
        const auto& of = request.transactional_id();
        const auto has_partition = [this](const std::string& name, int partition) {
            const auto topic = topics.find(name);
            return topic != topics.end() && partition < std::ssize(topic->second.partitions);
        };
        groups.commit(request, has_partition,
                      of.empty() ? groups.offsets() : transactional[of].offsets, reply);
    }
    void record_bundle(const moldau::broker::v1::ProduceRequest& request,
                       moldau::broker::v1::ProduceReply& reply, bool first) {
        const std::scoped_lock lock(mutex);
        largest_bundle = std::max(largest_bundle, request.bundle_size());
        reply.set_takes_bundles(first && !is_old_release);
    }

    ErrorCode append(FakePartition& partition, const moldau::broker::v1::ProduceRequest& request,
                     int64_t& offset) {
        if (request.batch().size() > max_batch_bytes) {
            ++too_large;
            return ErrorCode::message_too_large;
        }
        const auto epoch = FakePartition::epoch_of(request.batch());
        const auto producer = transactional.find(request.transactional_id());
        const bool fenced = producer != transactional.end() && producer->second.epoch != epoch;
        changed.notify_all();
        return fenced ? ErrorCode::invalid_producer_epoch
                      : partition.append(request.batch(), offset);
    }
};

/// One broker's gRPC service. `state` must outlive it.
std::unique_ptr<grpc::Service> fake_broker(FakeState& state, int id);

}  // namespace client
