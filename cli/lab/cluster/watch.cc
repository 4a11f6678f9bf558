#include "cli/lab/cluster/watch.h"

#include <algorithm>
#include <chrono>

#include "cli/lab/checker/history_files.h"

namespace lab {
namespace {

constexpr std::chrono::milliseconds metadata_interval{100};
constexpr std::chrono::seconds metadata_timeout{2};
/// Older responses are ignored.
constexpr int64_t max_age_ns = 3'000'000'000;

PartitionState state_of(const kafka::MetadataResponse::MetadataResponsePartition& p) {
    PartitionState out{p.leader_id, p.leader_epoch, p.replica_nodes, p.isr_nodes};
    std::ranges::sort(out.in_sync);
    return out;
}

}  // namespace

Watch::Watch(const cli::Access& access, const std::vector<Broker>& brokers,
             const std::string& topic, size_t partitions)
    : access_(access), topic_(topic), changes_(partitions) {
    start_polling(brokers);
}

Watch::~Watch() { stop_polling(); }

void Watch::start_polling(const std::vector<Broker>& brokers) {
    end_ = false;
    for (const Broker& broker : brokers) threads_.emplace_back([this, broker] { poll(broker); });
}

void Watch::stop_polling() {
    end_ = true;
    for (std::thread& thread : threads_) thread.join();
    threads_.clear();
}

void Watch::move_to(const std::vector<Broker>& brokers) {
    stop_polling();
    {
        const std::lock_guard lock(mutex_);
        responses_.clear();
        for (std::vector<Change>& of_one : changes_) of_one.push_back({monotonic_ns(), {}});
    }
    start_polling(brokers);
}

void Watch::poll(const Broker& broker) {
    const cli::Endpoint endpoint{broker.host, static_cast<uint16_t>(broker.port)};
    kafka::MetadataRequest request;
    request.allow_auto_topic_creation = false;
    request.topics->emplace_back().name = topic_;
    std::unique_ptr<cli::Connection> connection;
    while (!end_) {
        const auto deadline = std::chrono::steady_clock::now() + metadata_timeout;
        if (!connection) {
            auto opened = cli::Connection::open(endpoint, access_, deadline);
            if (opened.ok()) connection = *std::move(opened);
        }
        if (connection) {
            const auto response = connection->call<kafka::MetadataResponse>(request, deadline);
            if (response.ok()) on_response(broker.node_id, *response);
            else connection.reset();
        }
        if (!connection) forget(broker.node_id);
        std::this_thread::sleep_for(metadata_interval);
    }
}

void Watch::on_response(int32_t broker, const kafka::MetadataResponse& response) {
    const std::lock_guard lock(mutex_);
    Response& latest = responses_[broker];
    latest.at_ns = monotonic_ns();
    if (latest.since_ns == 0) latest.since_ns = latest.at_ns;
    latest.partitions.assign(changes_.size(), {});
    for (const auto& topic : response.topics)
        for (const auto& p : topic.partitions)
            if (p.partition_index >= 0 &&
                static_cast<size_t>(p.partition_index) < latest.partitions.size())
                latest.partitions[static_cast<size_t>(p.partition_index)] = state_of(p);
    record_changes();
}

void Watch::forget(int32_t broker) {
    const std::lock_guard lock(mutex_);
    if (responses_.erase(broker) > 0) record_changes();
}

void Watch::record_changes() {
    const int64_t now_ns = monotonic_ns();
    for (size_t i = 0; i < changes_.size(); ++i) {
        std::map<int32_t, const PartitionState*> by_broker;
        for (const auto& [broker, response] : responses_)
            if (now_ns - response.at_ns < max_age_ns) by_broker[broker] = &response.partitions[i];
        PartitionState state = newest_state(by_broker);
        std::vector<Change>& before = changes_[i];
        if (!before.empty() && state.epoch < before.back().state.epoch) {
            if (!by_broker.empty()) continue;  // brokers that have just started have stale metadata
            state = before.back().state;
            state.leader = -1;
        }
        if (before.empty() || before.back().state != state) before.push_back({now_ns, state});
    }
}

std::vector<PartitionState> Watch::now() const {
    const std::lock_guard lock(mutex_);
    std::vector<PartitionState> out;
    for (const auto& of_one : changes_)
        out.push_back(of_one.empty() ? PartitionState{} : of_one.back().state);
    return out;
}

std::vector<std::vector<Watch::Change>> Watch::changes() const {
    const std::lock_guard lock(mutex_);
    return changes_;
}

std::vector<std::vector<PartitionState>> Watch::since(int64_t at_ns) const {
    const std::lock_guard lock(mutex_);
    std::vector<std::vector<PartitionState>> out(changes_.size());
    for (size_t i = 0; i < changes_.size(); ++i)
        for (const Change& change : changes_[i])
            if (change.at_ns > at_ns) out[i].push_back(change.state);
    return out;
}

std::optional<int64_t> Watch::missed_at(const std::vector<int32_t>& brokers,
                                        const std::vector<PartitionState>& before,
                                        int64_t after_ns) const {
    const std::lock_guard lock(mutex_);
    std::optional<int64_t> out;
    for (size_t i = 0; i < std::min(before.size(), changes_.size()); ++i)
        for (const Change& change : changes_[i])
            if (change.at_ns > after_ns && has_lost_any(brokers, {before[i]}, {change.state}))
                out = std::min(out.value_or(change.at_ns), change.at_ns);
    return out;
}

std::optional<int64_t> Watch::responding_since(int32_t broker, int64_t also_after_ns) const {
    const std::lock_guard lock(mutex_);
    const auto found = responses_.find(broker);
    if (found == responses_.end() || found->second.at_ns <= also_after_ns) return std::nullopt;
    return found->second.since_ns;
}

}  // namespace lab
