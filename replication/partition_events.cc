#include "replication/partition_events.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "common/base/broker_list.h"
#include "spdlog/spdlog.h"

namespace replication {

using base::BrokerId;

namespace {

std::string describe_cause(BrokerId id, replica::Cause why, base::InstantMs behind_ms = 0) {
    using replica::Cause;
    switch (why) {
        case Cause::caught_up:
            return fmt::format("follower {} caught up", id.value);
        case Cause::fell_behind:
            return fmt::format("follower {} fell behind, not caught up for {} ms", id.value,
                               behind_ms);
        case Cause::disconnected:
            return fmt::format("follower {} disconnected, not caught up for {} ms", id.value,
                               behind_ms);
        case Cause::stepped_down:
            return fmt::format("follower {} stopped following, see its log", id.value);
        case Cause::corrupt_log:
            return fmt::format("follower {} has a corrupt segment", id.value);
        case Cause::slow_disk:
            return fmt::format("follower {} has a slow disk or is demoted", id.value);
        case Cause::slow:
            return fmt::format("follower {} is much slower than the other replicas", id.value);
        case Cause::restarted:
            return fmt::format("broker {} restarted", id.value);
        case Cause::fenced:
            return fmt::format("broker {} fenced", id.value);
        case Cause::shutting_down:
            return fmt::format("controlled shutdown of broker {}", id.value);
        case Cause::unregistered:
            return fmt::format("broker {} unregistered", id.value);
        case Cause::reassigned:
            return fmt::format("replica {} removed by reassignment", id.value);
    }
    return {};
}

/// Why the epoch began; empty where this replica can't know.
std::string describe_election(const std::optional<replica::Predecessor>& before, BrokerId leader) {
    if (!before) return {};
    if (before->id == leader) return ": replicas reassigned";
    if (before->gone) return ": " + describe_cause(before->id, *before->gone);
    return fmt::format(": leadership moved from broker {}", before->id.value);
}

std::vector<BrokerId> isr_members(const replica::Proposal& proposal) {
    std::vector<BrokerId> out;
    for (const auto& member : proposal.isr) out.push_back(member.id);
    return out;
}

}  // namespace

std::string PartitionEvents::label() const {
    return fmt::format("[{} epoch {}]", log_.name(), replica_.epoch());
}

void PartitionEvents::log_role(const std::optional<replica::Predecessor>& before) const {
    const auto& row = replica_.row();
    const auto why = describe_election(before, row.leader);
    if (replica_.leading())
        spdlog::info("{} became leader at offset {}, ISR {}{}", label(), log_.end(),
                     base::broker_list(row.isr), why);
    else if (replica_.has_role())
        spdlog::info("{} became follower of broker {} at offset {}{}", label(), row.leader.value,
                     log_.end(), why);
    else if (row.leader == replica::kNobody)  // the active controller logs a warning
        spdlog::debug("{} has no leader{}", label(), why);
    else spdlog::debug("{} neither leads nor follows now", label());
}

void PartitionEvents::log_isr(const std::vector<replica::IsrChange>& changes) const {
    const bool joins = std::ranges::all_of(
        changes, [](const auto& c) { return c.why == replica::Cause::caught_up; });
    const auto why = absl::StrJoin(changes, ", ", [](std::string* out, const auto& change) {
        out->append(describe_cause(change.id, change.why, change.behind_ms));
    });
    const auto isr = base::broker_list(replica_.row().isr);
    if (joins) spdlog::info("{} ISR expanded to {}: {}", label(), isr, why);
    else spdlog::info("{} ISR shrunk to {}: {}", label(), isr, why);
}

void PartitionEvents::log_cut(const replica::Cut& cut, base::Offset start, base::Offset end,
                              bool is_at_tier_end, const std::string& link) const {
    const auto leader = replica_.row().leader.value;
    if (!replica_.has_role() && is_at_tier_end)
        spdlog::warn("{} dropped log of offsets {} to {} before leading: the bucket ends at {}",
                     label(), start, end, cut.to);
    else if (!replica_.has_role())
        spdlog::warn("{} truncated log of offsets {} to {} at offset {}: link {} was reversed",
                     label(), start, end, log_.end(), link);
    else if (cut.restart && cut.to < end && start < end)
        spdlog::warn(
            "{} dropped log of offsets {} to {} to copy it again from leader {}: tombstones and "
            "transaction markers were removed while one of the two was not a replica",
            label(), start, end, leader);
    else if (cut.restart)
        spdlog::info("{} dropped log of offsets {} to {}: log of leader {} starts at {}", label(),
                     start, end, leader, cut.to);
    else if (log_.end() < end)
        spdlog::info("{} truncated log from offset {} to {}: diverged from leader {}", label(), end,
                     log_.end(), leader);
    else spdlog::debug("{} log needs no truncation to follow leader {}", label(), leader);
}

void PartitionEvents::log_reply(BrokerId follower, const replica::AttachReply& reply) const {
    if (!spdlog::should_log(spdlog::level::debug)) return;
    const auto to = follower.value;
    if (const auto* accepted = std::get_if<replica::Accepted>(&reply.outcome))
        spdlog::debug("{} follower {} replicates from offset {}", label(), to, accepted->from);
    else if (const auto* diverged = std::get_if<replica::Diverged>(&reply.outcome))
        spdlog::debug("{} follower {} diverged after epoch {}, which ends at offset {}", label(),
                      to, diverged->known.epoch, diverged->known.end);
    else if (const auto* restart = std::get_if<replica::Restart>(&reply.outcome))
        spdlog::debug("{} follower {} restarts its log at offset {}", label(), to, restart->at);
    else spdlog::debug("{} follower {} must retry: the epoch or its process changed", label(), to);
}

void PartitionEvents::log_proposal(const replica::Proposal& proposal) const {
    if (!spdlog::should_log(spdlog::level::debug)) return;
    const auto isr = isr_members(proposal);
    const bool resigns = std::ranges::find(isr, replica_.row().leader) == isr.end();
    spdlog::debug("{} asking the controller {} ISR {}, high watermark {}, log end {}", label(),
                  resigns ? "for another leader of" : "for", base::broker_list(isr),
                  replica_.high_watermark(), log_.end());
}

}  // namespace replication
