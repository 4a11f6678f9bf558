#include "broker/replicas/isr_changes.h"

#include <utility>

#include "common/base/check.h"
#include "replication/partitions.h"
#include "spdlog/spdlog.h"

namespace broker {

using kafka::ErrorCode;
using Request = kafka::AlterPartitionRequest;

namespace {

/// The controller decides a request in one turn.
constexpr size_t kMaxProposalsPerRequest = 1000;

/// A timeout releases the next request while the controller may still be working on this one. Large
/// requests therefore wait longer, so that they don't pile up at a controller that is behind.
std::chrono::milliseconds timeout_for(size_t proposals) {
    return std::chrono::milliseconds(1000 + 15 * static_cast<int64_t>(proposals));
}

Request::PartitionData wanted(const base::TopicPartition& id, const replica::Proposal& proposal) {
    Request::PartitionData out;
    out.partition_index = id.index;
    out.leader_epoch = proposal.epoch;
    out.partition_epoch = proposal.version;
    for (const auto& member : proposal.isr)
        out.new_isr_with_epochs.push_back({member.id.value, member.broker_epoch});
    return out;
}

}  // namespace

replica::Answer meaning(ErrorCode code) {
    switch (code) {
        case ErrorCode::none:
        case ErrorCode::new_leader_elected:
            return replica::Answer::taken;
        case ErrorCode::ineligible_replica:
            return replica::Answer::ineligible;
        case ErrorCode::unknown_topic_or_partition:
        case ErrorCode::invalid_request:
        case ErrorCode::fenced_leader_epoch:
        case ErrorCode::stale_broker_epoch:
        case ErrorCode::invalid_update_version:
        case ErrorCode::unknown_topic_id:
        case ErrorCode::broker_id_not_registered:
            return replica::Answer::stale;
        default:
            return replica::Answer::unknown;
    }
}

IsrChanges::IsrChanges(io::Shard& shard, ControllerLink& controller,
                       replication::Partitions& partitions, base::BrokerId self)
    : shard_(shard), controller_(controller), partitions_(partitions), self_(self) {}

void IsrChanges::propose(const base::TopicPartition& id, const replica::Proposal& proposal) {
    CHECK(shard_.here());
    waiting_.insert_or_assign(id, proposal);
    if (!std::exchange(asking_, true)) shard_.post([this] { ask(); });
}

/// Continues after the last batch, as the partitions in it may soon propose the same again.
IsrChanges::Proposals IsrChanges::take_batch() {
    if (waiting_.size() <= kMaxProposalsPerRequest) return std::exchange(waiting_, {});
    Proposals batch;
    for (auto next = waiting_.upper_bound(last_taken_); batch.size() < kMaxProposalsPerRequest;) {
        if (next == waiting_.end()) next = waiting_.begin();
        last_taken_ = next->first;
        batch.insert(waiting_.extract(next++));
    }
    return batch;
}

void IsrChanges::ask() {
    auto asked = take_batch();
    asking_ = !asked.empty();
    if (!asking_) return;
    Request request;
    request.broker_id = self_.value;
    for (const auto& [id, proposal] : asked) {
        request.broker_epoch = std::max(request.broker_epoch, proposal.broker_epoch);
        if (request.topics.empty() || request.topics.back().topic_id != id.topic)
            request.topics.push_back({.topic_id = id.topic, .partitions = {}});
        request.topics.back().partitions.push_back(wanted(id, proposal));
    }
    const auto timeout = timeout_for(asked.size());
    controller_.ask(std::move(request), timeout, shard_,
                    [this, asked = std::move(asked)](const Outcome& outcome) {
                        answered(asked, outcome);
                        ask();
                    });
}

void IsrChanges::answered(const Proposals& asked, const Outcome& outcome) {
    const auto code = outcome ? outcome->response.error_code : outcome.error().code;
    if (code != ErrorCode::none) {
        const auto first = partitions_.find(asked.begin()->first);
        spdlog::warn("[{}] AlterPartition failed for this and {} more partitions, retrying: {}",
                     first.ok() ? (*first)->log().name() : "a deleted partition", asked.size() - 1,
                     kafka::name(code));
        return;  // the controller may have changed the ISR
    }
    for (const auto& topic : outcome->response.topics)
        for (const auto& p : topic.partitions) {
            const base::TopicPartition id{topic.topic_id, p.partition_index};
            const auto proposal = asked.find(id);
            const auto partition = partitions_.find(id);
            if (proposal == asked.end() || !partition.ok()) continue;
            if (p.error_code != ErrorCode::none)
                spdlog::debug("[{} epoch {}] AlterPartition rejected: {}",
                              (*partition)->log().name(), proposal->second.epoch,
                              kafka::name(p.error_code));
            (*partition)->answered(proposal->second.number, meaning(p.error_code));
        }
}

}  // namespace broker
