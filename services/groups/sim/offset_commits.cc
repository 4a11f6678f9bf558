// Offset commits: which ones must be accepted, and when they may be acknowledged.
#include "services/groups/sim/harness.h"

namespace groups::sim {

using kafka::ErrorCode;

void Harness::send(kafka::OffsetCommitRequest request, int16_t version, int64_t timeout,
                   Reply reply) {
    // Known where it comes in; the topic may be another by the time it arrives.
    for (auto& topic : request.topics) topic.topic_id = topic_id(topic.name);
    Call call{std::move(reply),
              request.group_id,
              request.member_id,
              request.generation_id_or_member_epoch,
              {}};
    for (const auto& topic : request.topics)
        for (const auto& p : topic.partitions)
            call.positions.push_back(
                {{request.group_id, topic.name, p.partition_index}, p.committed_offset});
    transport(std::move(call), timeout,
              [this, request = std::move(request), version](RequestId id) {
                  const auto expected = expected_commit(request, version);
                  auto effects = groups_->commit(world_.clocks(), request, id, version);
                  check_commit(request.member_id, effects, expected);
                  return effects;
              });
}

/// The rule of a classic group, restated: the current generation and a member of it, or no
/// generation in an empty group.
ErrorCode Harness::expected_commit(const kafka::OffsetCommitRequest& request, int16_t /*version*/) {
    const auto* group = groups_->find_classic(request.group_id);
    const auto generation = request.generation_id_or_member_epoch;
    if (group == nullptr) return generation < 0 ? ErrorCode::none : ErrorCode::group_id_not_found;
    if (generation < 0 && group->state() == classic::Group::State::empty) return ErrorCode::none;
    if (!group->members().contains(request.member_id)) return ErrorCode::unknown_member_id;
    if (generation != group->generation()) return ErrorCode::illegal_generation;
    if (group->state() == classic::Group::State::completing_rebalance)
        return ErrorCode::rebalance_in_progress;
    return ErrorCode::none;
}

/// In a transaction older clients don't say who they are, and a rebalance may be under way.
ErrorCode Harness::expected_commit(const kafka::TxnOffsetCommitRequest& request) {
    const auto* group = groups_->find_classic(request.group_id);
    const auto generation = request.generation_id_or_member_epoch;
    const bool is_empty = group == nullptr || group->state() == classic::Group::State::empty;
    if (generation < 0 && (is_empty || request.member_id.empty())) return ErrorCode::none;
    if (group == nullptr) return ErrorCode::illegal_generation;
    if (!group->members().contains(request.member_id)) return ErrorCode::unknown_member_id;
    return generation == group->generation() ? ErrorCode::none : ErrorCode::illegal_generation;
}

namespace {
/// The error of a commit's only partition; nothing if `body` is not a commit response.
std::optional<ErrorCode> commit_error(const Answer::Body& body) {
    if (const auto* commit = std::get_if<kafka::OffsetCommitResponse>(&body))
        return commit->topics[0].partitions[0].error_code;
    if (const auto* commit = std::get_if<kafka::TxnOffsetCommitResponse>(&body))
        return commit->topics[0].partitions[0].error_code;
    return std::nullopt;
}
}  // namespace

void Harness::check_commit(const std::string& member, const Effects& effects, ErrorCode expected) {
    if (expected == ErrorCode::none) {
        if (effects.writes.size() != 1 || !effects.answers.empty())
            broken("a valid commit was not taken");
        return;
    }
    if (!effects.writes.empty()) return broken("a commit of " + member + " was taken");
    if (effects.answers.size() != 1) return broken("a refused commit got no answer");
    const auto error = commit_error(effects.answers[0].body).value();
    const bool is_equivalent =
        expected == ErrorCode::group_id_not_found && error == ErrorCode::illegal_generation;
    if (error != expected && !is_equivalent)
        broken("a commit was refused with " + std::to_string(static_cast<int>(error)) + ", not " +
               std::to_string(static_cast<int>(expected)));
}

void Harness::check_acknowledged(const Answer& outgoing, const Call& call) {
    if (commit_error(outgoing.body) != ErrorCode::none) return;
    ++totals_.commits;
    for (const auto& [key, offset] : call.positions)
        if (!ghost_.committed(key, offset)) broken("a commit was acknowledged that is not durable");
}

}  // namespace groups::sim
