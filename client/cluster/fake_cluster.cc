#include "client/cluster/fake_cluster.h"

#include <grpcpp/impl/service_type.h>
#include <grpcpp/security/server_credentials.h>
#include <grpcpp/server.h>
#include <grpcpp/server_builder.h>

#include "client/cluster/fake_broker.h"

namespace client {

struct FakeCluster::State : FakeState {
    std::vector<std::unique_ptr<grpc::Service>> services;
    std::vector<std::unique_ptr<grpc::Server>> servers;  // destroyed first
};

FakeCluster::FakeCluster(int brokers) : state_(std::make_unique<State>()) {
    for (int i = 0; i < brokers; ++i) {
        auto& service = *state_->services.emplace_back(fake_broker(*state_, i));
        int port = 0;
        grpc::ServerBuilder builder;
        builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(), &port);
        builder.RegisterService(&service);
        state_->servers.push_back(builder.BuildAndStart());
        state_->addresses.push_back("127.0.0.1:" + std::to_string(port));
    }
}

FakeCluster::~FakeCluster() {
    for (auto& server : state_->servers) server->Shutdown(std::chrono::system_clock::now());
}

std::string FakeCluster::addresses() const {
    std::string out;
    for (const auto& address : state_->addresses) out += (out.empty() ? "" : ",") + address;
    return out;
}

std::string FakeCluster::address(int broker) const {
    return state_->addresses.at(static_cast<size_t>(broker));
}

void FakeCluster::create(const std::string& topic, int partitions) {
    const std::scoped_lock lock(state_->mutex);
    state_->create_topic(topic, partitions);
}

void FakeCluster::remove(const std::string& topic) {
    const std::scoped_lock lock(state_->mutex);
    state_->topics.erase(topic);
    state_->changed.notify_all();
}

void FakeCluster::assign(std::vector<int> partitions) {
    const std::scoped_lock lock(state_->mutex);
    state_->assigned = std::move(partitions);
}

std::vector<int> FakeCluster::owned() const {
    const std::scoped_lock lock(state_->mutex);
    return state_->owned;
}

void FakeCluster::enqueue(const std::string& value) {
    const std::scoped_lock lock(state_->mutex);
    state_->queue.add(value);
}

void FakeCluster::grow(const std::string& topic, int partitions) { create(topic, partitions); }

void FakeCluster::set_known_partitions(const std::string& topic, int partitions) {
    const std::scoped_lock lock(state_->mutex);
    state_->topics[topic].partitions.resize(static_cast<size_t>(partitions));
}

void FakeCluster::set_leader(const std::string& topic, int partition, int broker) {
    const std::scoped_lock lock(state_->mutex);
    state_->topics[topic].partitions.at(static_cast<size_t>(partition))->leader = broker;
}

std::vector<std::string> FakeCluster::values(const std::string& topic, int partition) const {
    const std::scoped_lock lock(state_->mutex);
    return state_->topics[topic].partitions.at(static_cast<size_t>(partition))->values();
}

int64_t FakeCluster::committed(const std::string& group, const std::string& topic,
                               int partition) const {
    const std::scoped_lock lock(state_->mutex);
    return state_->groups.offset(group, topic, partition);
}

void FakeCluster::expire(const std::string& group) {
    const std::scoped_lock lock(state_->mutex);
    state_->groups.expire(group);
}

int32_t FakeCluster::fetch_max_bytes() const {
    const std::scoped_lock lock(state_->mutex);
    return state_->fetch_max_bytes;
}

int FakeCluster::largest_bundle() const {
    const std::scoped_lock lock(state_->mutex);
    return state_->largest_bundle;
}

int FakeCluster::unknown_lookups() const {
    const std::scoped_lock lock(state_->mutex);
    return state_->unknown_lookups;
}

void FakeCluster::drop_responses(int count) {
    const std::scoped_lock lock(state_->mutex);
    state_->responses_to_drop = count;
}

void FakeCluster::reject(kafka::ErrorCode code, int count) {
    const std::scoped_lock lock(state_->mutex);
    state_->rejections = {code, count};
}

void FakeCluster::hold(Held held) {
    const std::scoped_lock lock(state_->mutex);
    state_->held = held;
    state_->changed.notify_all();
}

void FakeCluster::drop_end_txn_response() {
    const std::scoped_lock lock(state_->mutex);
    state_->drop_end_txn_response = true;
}

void FakeCluster::delay_commit() {
    const std::scoped_lock lock(state_->mutex);
    state_->commit_delayed = true;
}

void FakeCluster::apply_delayed_commit() {
    const std::scoped_lock lock(state_->mutex);
    moldau::broker::v1::OffsetCommitReply ignored;
    state_->commit(state_->delayed_commit, ignored);
}

int FakeCluster::leaves() const {
    const std::scoped_lock lock(state_->mutex);
    return state_->groups.leaves();
}

void FakeCluster::downgrade() {
    const std::scoped_lock lock(state_->mutex);
    state_->is_old_release = true;
}

void FakeCluster::rebalance(const std::string& group) {
    const std::scoped_lock lock(state_->mutex);
    state_->groups.rebalance(group);
    state_->changed.notify_all();
}

void FakeCluster::disconnect_consumers() {
    const std::scoped_lock lock(state_->mutex);
    ++state_->disconnects;
    state_->changed.notify_all();
}

void FakeCluster::isolate(int broker, Isolation isolation) {
    const std::scoped_lock lock(state_->mutex);
    state_->isolated = broker;
    state_->frozen = isolation == Isolation::frozen;
    const auto successor = (broker + 1) % static_cast<int>(state_->addresses.size());
    for (auto& [name, topic] : state_->topics)
        for (auto& partition : topic.partitions)
            if (partition->leader == broker) partition->leader = successor;
}

int FakeCluster::timed_out() const {
    const std::scoped_lock lock(state_->mutex);
    return state_->timed_out;
}

int FakeCluster::joins() const {
    const std::scoped_lock lock(state_->mutex);
    return state_->joins;
}

void FakeCluster::limit_batches(size_t max_bytes) {
    const std::scoped_lock lock(state_->mutex);
    state_->max_batch_bytes = max_bytes;
}

int FakeCluster::too_large() const {
    const std::scoped_lock lock(state_->mutex);
    return state_->too_large;
}

}  // namespace client
