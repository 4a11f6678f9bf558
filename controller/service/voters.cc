#include "controller/service/voters.h"

#include <algorithm>

namespace controller {

namespace {

/// First confirms the majority: a voter that has just died still counts as heard. Without it the
/// change could not commit, yet `old` would lose its vote and could not restore the majority.
void replace(quorum::Quorum& quorum, const raft::Member& old, const Application& application) {
    quorum.read([&quorum, old, application](bool confirmed) {
        if (!confirmed || quorum.raft().hears(old)) return;
        const auto& [member, address, controller] = application;
        // At once, so that no other leader finds it half done. A mere broker gets no vote.
        if (controller) (void)quorum.change(raft::Replace{old, member, address});
        else (void)quorum.change(raft::Remove{old});
    });
}

}  // namespace

base::Status Voters::apply(const quorum::Quorum& quorum, const Application& application,
                           bool founding) {
    const raft::Member& member = application.member;
    const auto there = quorum.raft().configuration().find_id(member.id);
    if (there && *there != member && quorum.raft().hears(*there))
        return base::precondition(
            "node " + std::to_string(member.id) +
            " is still alive with another disk: it joins shortly if that disk is gone; if two "
            "processes share the id, stop one of them");
    wanted_[member.id] = {application, founding && founders_.contains(member.id)};
    return base::ok();
}

bool Voters::step(quorum::Quorum& quorum, const Wanted& wanted) {
    const auto& configuration = quorum.raft().configuration();
    const auto& [member, address, controller] = wanted.application;
    const auto there = configuration.find_id(member.id);
    if (there && *there != member) {
        if (!quorum.raft().hears(*there)) replace(quorum, *there, wanted.application);
        return false;
    }
    if (!there) {
        (void)quorum.change(raft::AddLearner{member, address, wanted.founder});
        return false;
    }
    if (configuration.address(member) == address) return true;
    (void)quorum.change(raft::Move{member, address});
    return false;
}

void Voters::step(quorum::Quorum& quorum, MereBroker is_mere_broker) {
    // A change may end the leadership, which clears the list.
    for (const auto& [id, wanted] : std::map(wanted_))
        if (quorum.standing().active && step(quorum, wanted)) wanted_.erase(id);
    for (const auto& member : std::set(quorum.raft().configuration().promised))
        if (quorum.standing().active && !is_mere_broker(member))
            (void)quorum.change(raft::Promote{member});
}

bool Voters::all_founders_vote(const raft::Configuration& configuration) const {
    return std::all_of(founders_.begin(), founders_.end(), [&](int32_t id) {
        return std::any_of(configuration.voters.begin(), configuration.voters.end(),
                           [&](const auto& v) { return v.first.id == id; });
    });
}

}  // namespace controller
