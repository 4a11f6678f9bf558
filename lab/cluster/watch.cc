#include "lab/cluster/watch.h"

#include <algorithm>
#include <chrono>

#include "lab/checker/history_files.h"

namespace cli::trial {
namespace {

constexpr std::chrono::milliseconds between_questions{100};
constexpr std::chrono::seconds answer_patience{2};
/// Older responses are ignored.
constexpr int64_t fresh_ns = 3'000'000'000;

Told told_of(const kafka::MetadataResponse::MetadataResponsePartition& p) {
    Told out{p.leader_id, p.leader_epoch, p.replica_nodes, p.isr_nodes};
    std::ranges::sort(out.in_sync);
    return out;
}

}  // namespace

Watch::Watch(const Access& access, const std::vector<Broker>& brokers, const std::string& topic,
             size_t partitions)
    : access_(access), topic_(topic), changes_(partitions) {
    for (const Broker& broker : brokers) threads_.emplace_back([this, broker] { ask(broker); });
}

Watch::~Watch() {
    end_ = true;
    for (std::thread& thread : threads_) thread.join();
}

void Watch::ask(const Broker& broker) {
    const Endpoint endpoint{broker.host, static_cast<uint16_t>(broker.port)};
    kafka::MetadataRequest request;
    request.allow_auto_topic_creation = false;
    request.topics->emplace_back().name = topic_;
    std::unique_ptr<Connection> connection;
    while (!end_) {
        const auto deadline = std::chrono::steady_clock::now() + answer_patience;
        if (!connection) {
            auto opened = Connection::open(endpoint, access_, deadline);
            if (opened.ok()) connection = *std::move(opened);
        }
        if (connection) {
            const auto answer = connection->call<kafka::MetadataResponse>(request, deadline);
            if (answer.ok()) take(broker.node_id, *answer);
            else connection.reset();
        }
        if (!connection) forget(broker.node_id);
        std::this_thread::sleep_for(between_questions);
    }
}

void Watch::take(int32_t broker, const kafka::MetadataResponse& answer) {
    const std::lock_guard lock(mutex_);
    Answer& said = answers_[broker];
    said.at_ns = lab::monotonic_ns();
    if (said.since_ns == 0) said.since_ns = said.at_ns;
    said.partitions.assign(changes_.size(), {});
    for (const auto& topic : answer.topics)
        for (const auto& p : topic.partitions)
            if (p.partition_index >= 0 &&
                static_cast<size_t>(p.partition_index) < said.partitions.size())
                said.partitions[static_cast<size_t>(p.partition_index)] = told_of(p);
    compare();
}

void Watch::forget(int32_t broker) {
    const std::lock_guard lock(mutex_);
    if (answers_.erase(broker) > 0) compare();
}

void Watch::compare() {
    const int64_t now_ns = lab::monotonic_ns();
    for (size_t i = 0; i < changes_.size(); ++i) {
        std::map<int32_t, const Told*> by_broker;
        for (const auto& [broker, answer] : answers_)
            if (now_ns - answer.at_ns < fresh_ns) by_broker[broker] = &answer.partitions[i];
        Told told = newest_of(by_broker);
        std::vector<Change>& before = changes_[i];
        if (!before.empty() && told.epoch < before.back().told.epoch) {
            if (!by_broker.empty()) continue;  // brokers that have just started have stale metadata
            told = before.back().told;
            told.leader = -1;
        }
        if (before.empty() || before.back().told != told) before.push_back({now_ns, told});
    }
}

std::vector<Told> Watch::now() const {
    const std::lock_guard lock(mutex_);
    std::vector<Told> out;
    for (const auto& of_one : changes_) out.push_back(of_one.empty() ? Told{} : of_one.back().told);
    return out;
}

std::vector<std::vector<Watch::Change>> Watch::changes() const {
    const std::lock_guard lock(mutex_);
    return changes_;
}

std::vector<std::vector<Told>> Watch::since(int64_t at_ns) const {
    const std::lock_guard lock(mutex_);
    std::vector<std::vector<Told>> out(changes_.size());
    for (size_t i = 0; i < changes_.size(); ++i)
        for (const Change& change : changes_[i])
            if (change.at_ns > at_ns) out[i].push_back(change.told);
    return out;
}

std::optional<int64_t> Watch::missed_at(const std::vector<int32_t>& brokers,
                                        const std::vector<Told>& before, int64_t after_ns) const {
    const std::lock_guard lock(mutex_);
    std::optional<int64_t> out;
    for (size_t i = 0; i < std::min(before.size(), changes_.size()); ++i)
        for (const Change& change : changes_[i])
            if (change.at_ns > after_ns && has_lost_any(brokers, {before[i]}, {change.told}))
                out = std::min(out.value_or(change.at_ns), change.at_ns);
    return out;
}

std::optional<int64_t> Watch::answers_since(int32_t broker, int64_t also_after_ns) const {
    const std::lock_guard lock(mutex_);
    const auto found = answers_.find(broker);
    if (found == answers_.end() || found->second.at_ns <= also_after_ns) return std::nullopt;
    return found->second.since_ns;
}

}  // namespace cli::trial
