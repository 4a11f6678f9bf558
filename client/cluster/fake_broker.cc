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
grpc::Status answer(Reply& reply, ErrorCode code = ErrorCode::none) {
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
            if (request->allow_auto_topic_creation()) state_.make(name, 1);
            const auto topic = state_.topics.find(name);
            if (topic == state_.topics.end()) {
                ++state_.missed;
                answer(row, ErrorCode::unknown_topic_or_partition);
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
            state_.note_bundle(request, reply, first);
            stream->Write(reply);
        }
        return grpc::Status::OK;
    }

    grpc::Status FetchStream(grpc::ServerContext* context, const v1::FetchStreamRequest* request,
                             grpc::ServerWriter<v1::FetchReply>* stream) override {
        std::unique_lock lock(state_.mutex);
        const int cuts = state_.cuts;
        state_.asked_bytes = request->max_bytes();
        auto next = std::max<int64_t>(0, request->offset());
        do {
            if (hangs(lock, *context)) break;
            v1::FetchReply reply;
            const auto* partition = state_.find(request->topic_id(), request->partition());
            if (partition == nullptr) {
                const bool has_others = state_.find(request->topic_id(), 0) != nullptr;
                state_.missed += has_others ? 1 : 0;
                answer(reply, has_others ? ErrorCode::unknown_topic_or_partition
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
        } while (wait(lock, *context, cuts));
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
        constexpr int most_timeout_ms = 900'000;
        if (request->transaction_timeout_ms() > most_timeout_ms)
            return answer(*reply, ErrorCode::invalid_transaction_timeout);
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
            return answer(*reply, ErrorCode::producer_fenced);
        else if (request->commit() != producer.committed)
            return answer(*reply, request->commit() ? ErrorCode::producer_fenced
                                                    : ErrorCode::invalid_txn_state);
        if (std::exchange(state_.end_lost, false)) return kBroken;
        reply->set_producer_id(producer.id);
        reply->set_producer_epoch(producer.epoch);
        return grpc::Status::OK;
    }

    grpc::Status OffsetCommit(grpc::ServerContext* context, const v1::OffsetCommitRequest* request,
                              v1::OffsetCommitReply* reply) override {
        std::unique_lock lock(state_.mutex);
        if (hangs(lock, *context)) return kBroken;
        if (std::exchange(state_.commit_delayed, false)) {
            state_.late_commit = *request;
            lock.unlock();
            std::this_thread::sleep_for(std::chrono::milliseconds(200));
            return kBroken;
        }
        if (state_.refusals.second > 0) {
            --state_.refusals.second;
            return answer(*reply->add_offsets(), state_.refusals.first);
        }
        state_.commit(*request, *reply);
        return grpc::Status::OK;
    }

    grpc::Status OffsetFetch(grpc::ServerContext*, const v1::OffsetFetchRequest* request,
                             v1::OffsetFetchReply* reply) override {
        const std::scoped_lock lock(state_.mutex);
        for (const auto& row : request->partitions()) {
            auto& told = *reply->add_offsets();
            told.set_topic(row.topic());
            told.set_partition(row.partition());
            told.set_offset(
                state_.groups.offset(request->group_id(), row.topic(), row.partition()));
        }
        return grpc::Status::OK;
    }

    /// The group has one member at a time, which gets all partitions; of a missing topic the first,
    /// as from one that does not know yet that it was deleted.
    grpc::Status JoinGroup(grpc::ServerContext* context, const v1::JoinGroupRequest* request,
                           grpc::ServerWriter<v1::JoinGroupReply>* stream) override {
        std::unique_lock lock(state_.mutex);
        const int cuts = state_.cuts;
        const int generation = state_.groups.divide(request->group_id());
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
        while (wait(lock, *context, cuts) && !hangs(lock, *context)) {
            const bool newest = state_.groups.generation(request->group_id()) == generation;
            if (newest || reply.revoked()) continue;
            reply.set_revoked(true);
            stream->Write(reply);
        }
        return kBroken;
    }

    grpc::Status LeaveGroup(grpc::ServerContext* context, const v1::LeaveGroupRequest* request,
                            v1::LeaveGroupReply* reply) override {
        const std::scoped_lock lock(state_.mutex);
        if (state_.old) return Service::LeaveGroup(context, request, reply);
        state_.groups.leave(*request);
        return answer(*reply);
    }

    grpc::Status CreateTopic(grpc::ServerContext*, const v1::CreateTopicRequest* request,
                             v1::CreateTopicReply* reply) override {
        const std::scoped_lock lock(state_.mutex);
        if (state_.topics.contains(request->name()))
            return answer(*reply, ErrorCode::topic_already_exists);
        state_.make(request->name(), std::max(1, request->partitions()));
        return answer(*reply);
    }

    grpc::Status DeleteTopic(grpc::ServerContext*, const v1::DeleteTopicRequest* request,
                             v1::DeleteTopicReply* reply) override {
        const std::scoped_lock lock(state_.mutex);
        const bool known = state_.topics.erase(request->name()) > 0;
        return answer(*reply, known ? ErrorCode::none : ErrorCode::unknown_topic_or_partition);
    }

  private:
    /// Waits for a change; false: the call is over.
    bool wait(std::unique_lock<std::mutex>& lock, const grpc::ServerContext& context,
              int cuts_before) {
        state_.changed.wait_for(lock, std::chrono::milliseconds(10));
        return !context.IsCancelled() && state_.cuts == cuts_before;
    }

    /// If this broker is isolated, waits until the client has given up.
    bool hangs(std::unique_lock<std::mutex>& lock, const grpc::ServerContext& context) {
        if (state_.isolated != id_) return false;
        while (!context.IsCancelled()) state_.changed.wait_for(lock, std::chrono::milliseconds(10));
        if (std::chrono::system_clock::now() >= context.deadline()) ++state_.timed_out;
        return true;
    }

    /// False: the connection breaks instead.
    bool produce(const grpc::ServerContext& context, const v1::ProduceRequest& request,
                 v1::ProduceReply& reply) {
        std::unique_lock lock(state_.mutex);
        const int cuts = state_.cuts;
        if (hangs(lock, context)) return false;
        FakePartition* partition = nullptr;
        while (true) {
            partition = state_.find(request.topic_id(), request.partition());
            const bool held = state_.held == Held::all || (state_.held == Held::without_leader &&
                                                           partition && partition->leader < 0);
            if (!held) break;
            if (!wait(lock, context, cuts)) return false;
        }
        reply.mutable_leader()->set_id(partition == nullptr ? -1 : partition->leader);
        reply.set_base_offset(-1);
        if (partition == nullptr) return answer(reply, ErrorCode::unknown_topic_id).ok();
        if (state_.refusals.second > 0) {
            --state_.refusals.second;
            return answer(reply, state_.refusals.first).ok();
        }
        int64_t offset = -1;
        answer(reply, state_.append(*partition, request, offset));
        reply.set_base_offset(offset);
        if (state_.answers_to_lose == 0) return true;
        --state_.answers_to_lose;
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
