#include "client/cluster/fake_broker.h"

#include <grpcpp/server_context.h>

#include <chrono>
#include <thread>

#include "proto/broker.grpc.pb.h"

namespace client {

namespace {

namespace v1 = moldau::broker::v1;
using kafka::ErrorCode;
using Held = FakeCluster::Held;

template <class Reply>
grpc::Status respond(Reply& reply, ErrorCode code = ErrorCode::none) {
    reply.set_error_code(static_cast<int32_t>(code));
    return grpc::Status::OK;
}

const grpc::Status kBroken(grpc::StatusCode::UNAVAILABLE, "the connection broke");

class FakeBroker final : public v1::Broker::Service {
  public:
    FakeBroker(FakeState& state, int id) : state_(state), id_(id) {}

    grpc::Status Metadata(grpc::ServerContext* context, const v1::MetadataRequest* request,
                          v1::MetadataReply* reply) override {
        std::unique_lock lock(state_.mutex);
        if (state_.frozen && hangs(lock, *context)) return kBroken;
        const bool stale = state_.isolated == id_;
        for (size_t i = 0; i < state_.addresses.size(); ++i) {
            if (!stale && static_cast<int>(i) == state_.isolated) continue;
            auto& row = *reply->add_brokers();
            row.set_id(static_cast<int32_t>(i));
            row.set_address(state_.addresses[i]);
        }
        for (const auto& name : request->topics()) {
            auto& row = *reply->add_topics();
            row.set_name(name);
            if (request->allow_auto_topic_creation()) state_.create_topic(name, 1);
            const auto topic = state_.topics.find(name);
            if (topic == state_.topics.end()) {
                ++state_.unknown_lookups;
                respond(row, ErrorCode::unknown_topic_or_partition);
                continue;
            }
            row.set_topic_id(topic->second.id);
            for (size_t i = 0; i < topic->second.partitions.size(); ++i) {
                auto& partition = *row.add_partitions();
                partition.set_index(static_cast<int32_t>(i));
                partition.mutable_leader()->set_id(stale ? id_
                                                         : topic->second.partitions[i]->leader);
            }
        }
        return grpc::Status::OK;
    }

    grpc::Status ProduceStream(
        grpc::ServerContext* context,
        grpc::ServerReaderWriter<v1::ProduceReply, v1::ProduceRequest>* stream) override {
        v1::ProduceRequest request;
        for (bool first = true; stream->Read(&request); first = false) {
            v1::ProduceReply reply;
            if (request.bundle().empty() && !produce(*context, request, reply)) return kBroken;
            for (const auto& one : request.bundle())
                if (!produce(*context, one, *reply.add_bundle())) return kBroken;
            state_.record_bundle(request, reply, first);
            stream->Write(reply);
        }
        return grpc::Status::OK;
    }

    grpc::Status FetchStream(grpc::ServerContext* context, const v1::FetchStreamRequest* request,
                             grpc::ServerWriter<v1::FetchReply>* stream) override {
        std::unique_lock lock(state_.mutex);
        const int disconnects = state_.disconnects;
        state_.fetch_max_bytes = request->max_bytes();
        auto next = std::max<int64_t>(0, request->offset());
        do {
            if (hangs(lock, *context)) break;
            v1::FetchReply reply;
            const auto* partition = state_.find(request->topic_id(), request->partition());
            if (partition == nullptr) {
                const bool has_others = state_.find(request->topic_id(), 0) != nullptr;
                state_.unknown_lookups += has_others ? 1 : 0;
                respond(reply, has_others ? ErrorCode::unknown_topic_or_partition
                                          : ErrorCode::unknown_topic_id);
                reply.set_next_offset(next);
                stream->Write(reply);
                return grpc::Status::OK;
            }
            const int64_t before = next;
            while (const auto* batch = partition->next(next)) {
                reply.mutable_batches()->append(batch->bytes);
                next = batch->next;
            }
            if (next == before) continue;
            reply.mutable_leader()->set_id(partition->leader);
            reply.set_next_offset(next);
            lock.unlock();
            stream->Write(reply);
            lock.lock();
        } while (wait(lock, *context, disconnects));
        return kBroken;
    }

    grpc::Status ListOffsets(grpc::ServerContext*, const v1::ListOffsetsRequest* request,
                             v1::ListOffsetsReply* reply) override {
        const std::scoped_lock lock(state_.mutex);
        const auto& topic = state_.topics[request->topic()];
        const auto& partition = *topic.partitions.at(static_cast<size_t>(request->partition()));
        const auto time = request->timestamp_ms();
        reply->set_offset(time == -1 ? partition.end() : partition.offset_at(time));
        return grpc::Status::OK;
    }

    grpc::Status InitProducerId(grpc::ServerContext*, const v1::InitProducerIdRequest* request,
                                v1::InitProducerIdReply* reply) override {
        const std::scoped_lock lock(state_.mutex);
        constexpr int max_timeout_ms = 900'000;
        if (request->transaction_timeout_ms() > max_timeout_ms)
            return respond(*reply, ErrorCode::invalid_transaction_timeout);
        reply->set_producer_id(++state_.next_id);
        if (request->transactional_id().empty()) return grpc::Status::OK;
        auto& producer = state_.transactional[request->transactional_id()];
        if (producer.id == 0) producer.id = state_.next_id;
        else state_.end_transaction(producer, false);
        producer.last_epoch = -1;
        reply->set_producer_id(producer.id);
        reply->set_producer_epoch(producer.epoch);
        return grpc::Status::OK;
    }

    grpc::Status EndTransaction(grpc::ServerContext* context,
                                const v1::EndTransactionRequest* request,
                                v1::EndTransactionReply* reply) override {
        std::unique_lock lock(state_.mutex);
        if (hangs(lock, *context)) return kBroken;
        auto& producer = state_.transactional[request->transactional_id()];
        if (request->producer_epoch() == producer.epoch)
            state_.end_transaction(producer, request->commit());
        else if (request->producer_epoch() != producer.last_epoch)
            return respond(*reply, ErrorCode::producer_fenced);
        else if (request->commit() != producer.committed)
            return respond(*reply, request->commit() ? ErrorCode::producer_fenced
                                                     : ErrorCode::invalid_txn_state);
        if (std::exchange(state_.drop_end_txn_response, false)) return kBroken;
        reply->set_producer_id(producer.id);
        reply->set_producer_epoch(producer.epoch);
        return grpc::Status::OK;
    }

    grpc::Status OffsetCommit(grpc::ServerContext* context, const v1::OffsetCommitRequest* request,
                              v1::OffsetCommitReply* reply) override {
        std::unique_lock lock(state_.mutex);
        if (hangs(lock, *context)) return kBroken;
        if (std::exchange(state_.commit_delayed, false)) {
            state_.delayed_commit = *request;
            lock.unlock();
            std::this_thread::sleep_for(std::chrono::milliseconds(200));
            return kBroken;
        }
        if (state_.rejections.second > 0) {
            --state_.rejections.second;
            return respond(*reply->add_offsets(), state_.rejections.first);
        }
        state_.commit(*request, *reply);
        return grpc::Status::OK;
    }

    grpc::Status OffsetFetch(grpc::ServerContext*, const v1::OffsetFetchRequest* request,
                             v1::OffsetFetchReply* reply) override {
        const std::scoped_lock lock(state_.mutex);
        for (const auto& row : request->partitions()) {
            auto& result = *reply->add_offsets();
            result.set_topic(row.topic());
            result.set_partition(row.partition());
            result.set_offset(
                state_.groups.offset(request->group_id(), row.topic(), row.partition()));
        }
        return grpc::Status::OK;
    }

    /// The group has one member at a time, which gets all partitions. For a missing topic it gets
    /// partition 0, as from a coordinator that has not seen the deletion yet.
    grpc::Status JoinGroup(grpc::ServerContext* context, const v1::JoinGroupRequest* request,
                           grpc::ServerWriter<v1::JoinGroupReply>* stream) override {
        std::unique_lock lock(state_.mutex);
        const int disconnects = state_.disconnects;
        if (state_.assigned) return join_incrementally(lock, *context, *request, *stream);
        const int generation = state_.groups.rebalance(request->group_id());
        ++state_.joins;
        v1::JoinGroupReply reply;
        reply.set_member_id("member");
        reply.set_generation_id(generation);
        for (const auto& name : request->topics()) {
            const auto topic = state_.topics.find(name);
            const auto count =
                topic == state_.topics.end() ? 1 : std::ssize(topic->second.partitions);
            for (int i = 0; i < count; ++i) {
                auto& row = *reply.add_partitions();
                row.set_topic(name);
                row.set_partition(i);
            }
        }
        stream->Write(reply);
        while (wait(lock, *context, disconnects) && !hangs(lock, *context)) {
            const bool newest = state_.groups.generation(request->group_id()) == generation;
            if (newest || reply.revoked()) continue;
            reply.set_revoked(true);
            stream->Write(reply);
        }
        return kBroken;
    }

    grpc::Status ShareConsume(
        grpc::ServerContext* context,
        grpc::ServerReaderWriter<v1::ShareConsumeReply, v1::ShareConsumeRequest>* stream) override {
        std::unique_lock lock(state_.mutex);
        if (state_.is_old_release) return Service::ShareConsume(context, stream);
        const int disconnects = state_.disconnects;
        const auto member = ++state_.next_id;
        auto status = grpc::Status::OK;
        lock.unlock();
        for (v1::ShareConsumeRequest request; stream->Read(&request);) {
            lock.lock();
            const bool broken = !wait(lock, *context, disconnects) || hangs(lock, *context);
            auto reply = broken ? v1::ShareConsumeReply() : state_.queue.consume(member, request);
            if (state_.rejections.second > 0) {
                --state_.rejections.second;
                respond(reply, state_.rejections.first);
            }
            lock.unlock();
            if (broken) status = kBroken;
            if (broken || !stream->Write(reply)) break;
        }
        lock.lock();
        state_.queue.release(member);
        return status;
    }

    grpc::Status LeaveGroup(grpc::ServerContext* context, const v1::LeaveGroupRequest* request,
                            v1::LeaveGroupReply* reply) override {
        const std::scoped_lock lock(state_.mutex);
        if (state_.is_old_release) return Service::LeaveGroup(context, request, reply);
        state_.groups.leave(*request);
        return respond(*reply);
    }

    grpc::Status CreateTopic(grpc::ServerContext*, const v1::CreateTopicRequest* request,
                             v1::CreateTopicReply* reply) override {
        const std::scoped_lock lock(state_.mutex);
        if (state_.topics.contains(request->name()))
            return respond(*reply, ErrorCode::topic_already_exists);
        state_.create_topic(request->name(), std::max(1, request->partitions()));
        return respond(*reply);
    }

    grpc::Status DeleteTopic(grpc::ServerContext*, const v1::DeleteTopicRequest* request,
                             v1::DeleteTopicReply* reply) override {
        const std::scoped_lock lock(state_.mutex);
        const bool known = state_.topics.erase(request->name()) > 0;
        return respond(*reply, known ? ErrorCode::none : ErrorCode::unknown_topic_or_partition);
    }

  private:
    grpc::Status join_incrementally(std::unique_lock<std::mutex>& lock,
                                    const grpc::ServerContext& context,
                                    const v1::JoinGroupRequest& request,
                                    grpc::ServerWriter<v1::JoinGroupReply>& stream) {
        const int disconnects = state_.disconnects;
        ++state_.joins;
        state_.owned.clear();
        for (const auto& row : request.owned()) state_.owned.push_back(row.partition());
        std::optional<std::vector<int>> sent;
        do {
            if (sent == state_.assigned) continue;
            v1::JoinGroupReply reply;
            reply.set_member_id("member");
            reply.set_generation_id(state_.groups.generation(request.group_id()));
            reply.set_incremental(true);
            reply.set_revoked(sent.has_value());
            sent = state_.assigned;
            for (const int partition : sent.value_or(std::vector<int>())) {
                auto& row = *reply.add_partitions();
                row.set_topic(request.topics(0));
                row.set_partition(partition);
            }
            stream.Write(reply);
        } while (wait(lock, context, disconnects));
        return kBroken;
    }

    /// Waits for a state change. Returns false if the call has ended.
    bool wait(std::unique_lock<std::mutex>& lock, const grpc::ServerContext& context,
              int disconnects_before) {
        state_.changed.wait_for(lock, std::chrono::milliseconds(10));
        return !context.IsCancelled() && state_.disconnects == disconnects_before;
    }

    /// If this broker is isolated, blocks until the client cancels the call, and returns true.
    bool hangs(std::unique_lock<std::mutex>& lock, const grpc::ServerContext& context) {
        if (state_.isolated != id_) return false;
        while (!context.IsCancelled()) state_.changed.wait_for(lock, std::chrono::milliseconds(10));
        if (std::chrono::system_clock::now() >= context.deadline()) ++state_.timed_out;
        return true;
    }

    /// Returns false if the connection should break instead.
    bool produce(const grpc::ServerContext& context, const v1::ProduceRequest& request,
                 v1::ProduceReply& reply) {
        std::unique_lock lock(state_.mutex);
        const int disconnects = state_.disconnects;
        if (hangs(lock, context)) return false;
        FakePartition* partition = nullptr;
        while (true) {
            partition = state_.find(request.topic_id(), request.partition());
            const bool held = state_.held == Held::all || (state_.held == Held::without_leader &&
                                                           partition && partition->leader < 0);
            if (!held) break;
            if (!wait(lock, context, disconnects)) return false;
        }
        reply.mutable_leader()->set_id(partition == nullptr ? -1 : partition->leader);
        reply.set_base_offset(-1);
        if (partition == nullptr) return respond(reply, ErrorCode::unknown_topic_id).ok();
        if (state_.rejections.second > 0) {
            --state_.rejections.second;
            return respond(reply, state_.rejections.first).ok();
        }
        int64_t offset = -1;
        respond(reply, state_.append(*partition, request, offset));
        reply.set_base_offset(offset);
        if (state_.responses_to_drop == 0) return true;
        --state_.responses_to_drop;
        return false;
    }

    FakeState& state_;
    const int id_;
};

}  // namespace

std::unique_ptr<grpc::Service> fake_broker(FakeState& state, int id) {
    return std::make_unique<FakeBroker>(state, id);
}

}  // namespace client
