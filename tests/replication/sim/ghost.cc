#include "tests/replication/sim/ghost.h"

#include <algorithm>
#include <set>

#include "common/base/contains.h"
#include "common/metadata/partition_state.h"
#include "tests/replication/sim/exemptions.h"

namespace replica::sim {

namespace {

/// What was committed but deleted where it last was is not known.
constexpr uint64_t kUnknown = 0;

bool matches(const Record& has, const Record& committed) {
    return committed.producer == kUnknown || has == committed;
}

}  // namespace

Offset Ghost::safely(const Node& node) const {
    if (!node.log) return 0;
    return std::min(node.agrees, durable_ ? node.log->durable() : node.log->end());
}

// ---------------------------------------------------------------------------- what is decided

void Ghost::decided(const metadata::Partition& before) {
    const auto& now = metadata_.row();
    single_copy_ = single_copy_ || metadata_.min_isr() < 2;
    if (before == now || before.leader_epoch + before.partition_epoch == 0) return;
    check_row(before, now);
    for (auto& [id, node] : nodes_) compare(node);
    const bool led_before =
        base::contains(before.isr, now.leader) || base::contains(before.elr, now.leader);
    if (now.leader != before.leader && now.leader != kNobody) {
        ++elections;
        // A replica that an end of a move makes leader was in the ISR, by the same decision.
        if (!led_before && !base::contains(now.isr, now.leader))
            fail("3: " + name(now.leader) + " leads from outside the ISR");
        if (const Node& leader = nodes_.at(now.leader); leader.lacks_returned_records) {
            unclean_epoch_ = now.leader_epoch;
            lose_all_but(safely(leader), leader);
        }
        if (now.last_recovery != before.last_recovery)
            lead_by_logs(before, now.leader, now.last_recovery.safe);
        else if (now.recovering && !led_before && now.isr == std::vector{now.leader})
            lead_uncleanly(now.leader);
    }
    for (const BrokerId id : now.isr) {
        if (base::contains(before.isr, id) || base::contains(before.elr, id)) continue;
        if (id == now.leader && now.recovering) continue;
        const Node& node = nodes_.at(id);
        if (!node.damaged && safely(node) < last())
            fail("6: " + name(id) + " joins the ISR and lacks what is committed");
    }
}

void Ghost::check_row(const metadata::Partition& before, const metadata::Partition& now) {
    const auto least = static_cast<size_t>(metadata_.min_isr());
    std::set<BrokerId> seen;
    for (const auto* some : {&now.isr, &now.elr})
        for (const BrokerId id : *some)
            if (!base::contains(now.replicas, id) || !seen.insert(id).second)
                fail("1: ISR and ELR do not fit the replicas");
    if (now.isr.size() >= least && !now.elr.empty()) fail("1: an ELR beside a full ISR");
    for (const BrokerId id : now.isr)
        if (!metadata_.image().broker(id) || metadata_.image().broker(id)->fenced)
            fail("1: a fenced broker in the ISR");
    if (now.isr.empty() && now.elr.empty() && now.leader != kNobody) fail("14: a leader of nobody");
    if (now.partition_epoch <= before.partition_epoch) fail("13: the version does not rise");
    if (now.leader_epoch < before.leader_epoch ||
        (now.leader != before.leader && now.leader_epoch == before.leader_epoch))
        fail("12: the leader epoch does not rise");
    const bool moved = now.replicas.size() < before.replicas.size();
    if (moved && now.isr.size() < std::min(least, before.isr.size()))
        fail("18: a move leaves too few in sync");
}

/// Who was elected may lack what was committed; what it has is what there is from now on.
void Ghost::lead_uncleanly(BrokerId id) {
    ++unclean;
    const Node& node = nodes_.at(id);
    unclean_epoch_ = metadata_.row().leader_epoch;
    deleted_ = 0;
    const Offset has = safely(node);
    if (has >= last()) return;
    if (durable_ && !metadata_.unclean_elections()) {
        if (node.damaged) exempt::damaged_last_leader.apply();
        else fail("the last leader, " + name(id) + ", lost what was on its disk");
    }
    lose_all_but(has, node);
}

/// Null unless more has gone wrong than an election by logs is to withstand.
base::sim::Exemption* Ghost::beyond_the_promise(const Node& leader, bool safe) const {
    if (leader.damaged) return &exempt::damaged_after_report;
    const auto& row = metadata_.row();
    int harmed = 0;
    bool unnoticed = false, behind = false, complete_one_runs = false;
    for (const BrokerId id : row.replicas) {
        const Node& node = nodes_.at(id);
        const auto* broker = metadata_.image().broker(id);
        const bool runs =
            (metadata_.image().active(id) || (broker && broker->starting)) && !row.is_offline(id);
        // Of two replicas, one that is offline counts as the damaged one.
        // The controller knows a blank disk, so it is no excuse for an election that is called
        // safe.
        harmed += (node.harmed && !(safe && node.blank)) ||
                  (row.replicas.size() == 2 && row.is_offline(id));
        unnoticed =
            unnoticed || (node.harmed && !node.blank && node.log && !node.log->incomplete());
        behind = behind || (!node.harmed && safely(node) < last());
        complete_one_runs = complete_one_runs || (runs && !node.harmed && safely(node) >= last());
    }
    const bool any_blank =
        std::ranges::any_of(row.replicas, [this](BrokerId id) { return nodes_.at(id).blank; });
    if (harmed >= 2 || (harmed == 1 && any_blank && safe)) return &exempt::two_damaged;
    if (harmed == 1 && single_copy_) return &exempt::single_copy;
    // One replica was behind, one is damaged without knowing it, and the third is away.
    if (safe && unnoticed && behind && !complete_one_runs) return &exempt::unnoticed_damage;
    return nullptr;
}

bool Ghost::is_fully_replicated() const {
    const auto& row = metadata_.row();
    return row.isr.size() == row.replicas.size() &&
           std::ranges::all_of(row.isr,
                               [this](BrokerId id) {
                                   const Node& node = nodes_.at(id);
                                   return !node.harmed && safely(node) >= last();
                               }) &&
           metadata_.min_isr() >= 2;
}

void Ghost::lead_by_logs(const metadata::Partition& before, BrokerId id, bool safe) {
    ++(safe ? recoveries : unclean);
    const Node& node = nodes_.at(id);
    const bool any_harm =
        std::ranges::any_of(nodes_, [](const auto& n) { return n.second.harmed; });
    const bool accepted = !safe && (!durable_ || metadata_.unclean_elections());
    const bool loses = safely(node) < last();
    if (!safe && !accepted && !any_harm) fail("24: an unclean election, though no disk is damaged");
    if (loses && !accepted) {
        if (auto* reason = beyond_the_promise(node, safe)) reason->apply();
        else
            fail("24: " + name(id) + " is elected with " + std::to_string(safely(node)) + " of " +
                 std::to_string(last()) + " committed");
    }
    // Decision 25: with a single intact witness, a log that starts earlier may win.
    const auto witnesses =
        std::ranges::count_if(metadata::last_complete_replicas(before), [&](BrokerId other) {
            return metadata_.image().active(other) && !metadata_.row().is_offline(other) &&
                   !nodes_.at(other).harmed;
        });
    const bool revives = safe && witnesses < 2 && node.log && node.log->start() < deleted_;
    if (revives) exempt::deletion_forgotten.apply();
    if (revives || !safe) deleted_ = 0;
    single_copy_ = single_copy_ || !safe;
    // Its log may also have more than was committed: what an unclean election had lost.
    if (loses || !safe || lost_ > 0) unclean_epoch_ = metadata_.row().leader_epoch;
    if (loses) lose_all_but(safely(node), node);
}

void Ghost::lose_all_but(Offset end, const Node& leader) {
    ++losses;
    deleted_ = 0;
    lost_ = std::max(lost_, last());
    committed_.resize(static_cast<size_t>(end));
    for (auto& [epoch, until] : committed_in_) until = std::min(until, end);
    count(leader);
    for (auto& [id, node] : nodes_) node.agrees = std::min(node.agrees, end);
}

/// What an unclean leader shows is what was committed before.
void Ghost::adopt(Node& node) {
    const bool returns = last() < node.core->high_watermark();
    while (last() < node.core->high_watermark()) {
        const bool known = last() >= node.log->start();
        committed_.push_back(known ? node.log->at(last()) : Record{.producer = kUnknown});
    }
    committed_in_[node.core->epoch()] = last();
    node.agrees = last();
    count(node);
    if (returns) excuse_eligible_leaders();
}

/// A safe election may bring back records that an earlier one lost. It keeps the ELR, whose members
/// lack them, so they may be lost again.
void Ghost::excuse_eligible_leaders() {
    for (const BrokerId id : metadata_.row().elr) {
        Node& member = nodes_.at(id);
        compare(member);
        if (safely(member) >= last()) continue;
        exempt::lost_records_return.apply();
        member.lacks_returned_records = true;
    }
}

/// By the log of who leads: what it has deleted may be another version than was committed here.
void Ghost::count(const Node& leader) {
    sequences_ = leader.log ? leader.log->deleted() : std::map<uint64_t, int64_t>();
    for (Offset o = leader.log ? leader.log->start() : 0; o < last(); ++o) {
        const Record& record = committed_[static_cast<size_t>(o)];
        sequences_[record.producer] = record.sequence;
    }
}

void Ghost::enrolled(BrokerId id, bool clean) {
    Node& node = nodes_.at(id);
    if (node.damaged) node.whole_since = metadata_.image().broker(id)->epoch;
    node.damaged = false;
    const auto& row = metadata_.row();
    // Of an only replica nobody holds more.
    if (row.replicas.size() == 1 && row.replicas[0] == id && safely(node) < last()) {
        exempt::only_replica.apply();
        lose_all_but(safely(node), node);
    }
    if (!base::contains(row.replicas, id)) return;
    if (base::contains(row.isr, id) || row.leader == id) fail("7: a new process is in the ISR");
    if (!clean && row.replicas.size() > 1 && base::contains(row.elr, id))
        fail("7: after an unclean restart " + name(id) + " is in the ELR");
}

// ---------------------------------------------------------------------------- what replicas do

void Ghost::compare(Node& node) {
    if (!node.log) {
        node.agrees = 0;
        return;
    }
    const auto& log = *node.log;
    const Offset limit = std::min(log.end(), last());
    node.agrees = std::clamp(node.agrees, std::min(log.start(), limit), limit);
    while (node.agrees < limit &&
           matches(log.at(node.agrees), committed_[static_cast<size_t>(node.agrees)]))
        ++node.agrees;
}

/// Its process is another one than the leader knows, and the one before has lost what it had.
bool Ghost::unknown_to(const Node& leader, const Node& node) const {
    const auto* known = metadata_.at(leader.image).broker(node.id);
    return (known ? known->epoch : -1) < node.whole_since;
}

/// Whether the replica had the committed records below `end` in a log that it has replaced since.
/// Its leader may still count that acknowledgement; the new log is incomplete, so it can't lead.
bool Ghost::lost_with_replaced_log(const Node& node, Offset end) const {
    if (!node.replaced_log || !node.log || !node.log->incomplete()) return false;
    const Log& old = *node.replaced_log;
    return old.start() < end && end <= (durable_ ? old.durable() : old.end()) &&
           matches(old.at(end - 1), committed_[static_cast<size_t>(end - 1)]);
}

void Ghost::advanced(Node& node) {
    const auto& core = *node.core;
    const Offset to = core.high_watermark();
    single_copy_ = single_copy_ || core.row().isr.size() < 2;
    // What a leader still does that an unclean election has put out of office is lost.
    if (core.epoch() < unclean_epoch_) {
        lost_ = std::max(lost_, to);
        return;
    }
    if (!core.enough_in_sync()) fail("5: " + name(node.id) + " commits with too few in sync");
    compare(node);
    if (to > last() && (node.agrees < last() || node.log->start() > last()))
        return fail("3: " + name(node.id) + " commits, but lacks what is committed");
    for (Offset o = last(); o < to; ++o) {
        const Record& record = node.log->at(o);
        auto& sequence = sequences_[record.producer];
        if (record.sequence <= sequence)
            fail("16: value " + std::to_string(record.sequence) + " of producer " +
                 std::to_string(record.producer) + " after " + std::to_string(sequence));
        sequence = record.sequence;
        committed_.push_back(record);
    }
    committed_in_[core.epoch()] = to;
    for (auto& [id, other] : nodes_) compare(other);
    for (const BrokerId id : core.maximal_isr()) {
        const Node& member = nodes_.at(id);
        // One that a move has ended meanwhile had it, and is gone.
        if (core.epoch() < member.dropped) continue;
        if (unknown_to(node, member)) continue;
        if (member.damaged || safely(member) >= to) continue;
        if (lost_with_replaced_log(member, to)) exempt::replaced_after_ack.apply();
        else
            fail("5: " + std::to_string(to) + " is committed by " + name(node.id) + ", but " +
                 name(id) + " of its ISR has " + std::to_string(safely(member)));
    }
}

void Ghost::acknowledged(const Node& node, const Waiting& produce) {
    ++acks;
    acknowledged_.emplace(produce.offset, produce.record);
    const bool deposed = node.core->epoch() < unclean_epoch_;
    if (produce.offset >= last() ||
        !matches(produce.record, committed_[static_cast<size_t>(produce.offset)])) {
        if (!deposed) return fail("15: " + name(node.id) + " acknowledges what is not committed");
        if (exempted_epochs_.insert(node.core->epoch()).second) exempt::deposed_uncleanly.apply();
        return;
    }
    if (deposed || !durable_) return;
    int disks = 0;
    for (const auto& [id, other] : nodes_) disks += safely(other) > produce.offset ? 1 : 0;
    for (const auto& [id, other] : nodes_)
        disks += other.damaged || unknown_to(node, other) || node.core->epoch() < other.dropped;
    const auto least = std::min<size_t>(node.core->row().isr.size(), 2);
    if (disks < static_cast<int>(std::min<size_t>(least, static_cast<size_t>(metadata_.min_isr()))))
        fail("15: acknowledged, but on " + std::to_string(disks) + " disks");
}

/// In that epoch or before.
Offset Ghost::committed_until(LeaderEpoch epoch) const {
    Offset out = 0;
    for (const auto& [in, until] : committed_in_)
        if (in <= epoch) out = std::max(out, until);
    return out;
}

void Ghost::check_set_aside(const Node& node, const Cut& cut) {
    if (cut.set_aside || cut.restart || !metadata_.log_reports()) return;
    for (auto it = acknowledged_.lower_bound(cut.to); it != acknowledged_.end(); ++it) {
        const auto& [offset, record] = *it;
        if (offset >= node.log->end() || node.log->at(offset) != record) continue;
        if (offset < last() && committed_[static_cast<size_t>(offset)] == record) continue;
        return fail("26: " + name(node.id) + " destroys acknowledged offset " +
                    std::to_string(offset));
    }
}

void Ghost::cuts(const Node& node, const Cut& cut) {
    ++truncations;
    check_set_aside(node, cut);
    // It follows a leader that an unclean election has put out of office.
    if (node.core->epoch() < unclean_epoch_) return;
    // A leader that nobody has told yet that it leads no more has not what others commit without
    // it; nor need those who follow it still, as the ISR is without them (2).
    const Offset keeps = std::min(node.agrees, committed_until(node.core->epoch()));
    if (node.log->start() >= keeps) return;
    // What its leader has deleted, perhaps in another version, goes anyway.
    const Node& leader = nodes_.at(node.core->row().leader);
    if (leader.log && leader.log->start() >= keeps) return;
    // Any record passes for one that is not known.
    if (committed_[static_cast<size_t>(keeps - 1)].producer == kUnknown) return;
    // Below the start of a leader's log everything is gone anyway.
    if (cut.restart ? node.log->end() > cut.to && keeps > cut.to : cut.to < keeps)
        fail("11: " + name(node.id) + " cuts back to " + std::to_string(cut.to) +
             " and has what is committed up to " + std::to_string(keeps));
}

void Ghost::took_role(Node& node) {
    const auto& core = *node.core;
    if (core.epoch() < node.epoch_seen) fail("12: the epoch of " + name(node.id) + " falls");
    node.epoch_seen = core.epoch();
    if (!core.leading()) return;
    const bool new_to_it = node.settled < unclean_epoch_;
    node.settled = core.epoch();
    if (leaders_.try_emplace(core.epoch(), node.id).first->second != node.id)
        fail("12: two leaders in epoch " + std::to_string(core.epoch()));
    compare(node);
    // It may learn late that it leads, when others have after it.
    if (core.epoch() == metadata_.row().leader_epoch && safely(node) < last())
        fail("3: " + name(node.id) + " leads and lacks what is committed");
    if (core.epoch() == metadata_.row().leader_epoch && node.log->start() < deleted_)
        fail("22: " + name(node.id) + " leads and shows what was deleted: its log starts at " +
             std::to_string(node.log->start()) + ", not " + std::to_string(deleted_));
    if (new_to_it && core.epoch() >= unclean_epoch_) adopt(node);
}

void Ghost::check_member(const Node& node, const char* what) {
    // One that knows of its loss does not lead, and has the controller remove it.
    if (node.damaged || safely(node) >= last() || (node.log && node.log->incomplete())) return;
    if (node.lacks_returned_records) return;
    fail("2: " + name(node.id) + " of the " + what + " has " + std::to_string(safely(node)) +
         " of " + std::to_string(last()) + " committed");
}

/// Whether its leader, as long as it leads, has all that the node shows.
bool Ghost::as_its_leader(const Node& node) const {
    const auto found = nodes_.find(node.core->row().leader);
    if (found == nodes_.end() || found->second.id == node.id) return true;
    const Node& leader = found->second;
    if (!leader.core || !leader.core->leading() || leader.core->epoch() != node.core->epoch())
        return true;
    for (Offset o = std::max({node.agrees, node.log->start(), leader.log->start()});
         o < node.high_watermark; ++o)
        if (o >= leader.log->end() || leader.log->at(o) != node.log->at(o)) return false;
    return true;
}

void Ghost::taken(BrokerId from, int64_t broker_epoch, const Proposal& proposal) {
    if (std::ranges::find(proposal.isr, from, &Proposal::Member::id) == proposal.isr.end())
        resigned_[from] = {broker_epoch, proposal.epoch};
}

void Ghost::check_node(Node& node) {
    if (!node.core) return;
    const auto& core = *node.core;
    if (const auto asked = resigned_.find(node.id);
        asked != resigned_.end() && asked->second.broker_epoch == node.epoch &&
        asked->second.epoch == core.epoch() && core.knows_committed() && !core.resigns())
        fail("21: " + name(node.id) + " has resigned, and tells where its log ends");
    if (core.following()) node.settled = core.epoch();
    if (node.harmed && !node.damaged && core.log_is_complete() &&
        core.row().version == metadata_.row().partition_epoch && safely(node) >= last())
        node.harmed = node.blank = false;
    const auto& row = metadata_.row();
    if (core.leading() && core.epoch() == row.leader_epoch) {
        deleted_ = std::max(deleted_, core.low_watermark());
        const auto maximal = core.maximal_isr();
        for (const BrokerId id : row.isr)
            if (!base::contains(maximal, id))
                fail("4: " + name(id) + " is in the ISR, and its leader does not know");
    }
    if (node.settled < unclean_epoch_) {  // it does not know yet what was lost
        node.high_watermark = 0;
        return;
    }
    if (core.high_watermark() < node.high_watermark)
        fail("10: the high watermark of " + name(node.id) + " falls");
    node.high_watermark = core.high_watermark();
    const bool of_the_lost = node.high_watermark <= lost_ && as_its_leader(node);
    if (node.high_watermark > node.agrees && !of_the_lost)
        fail("8: " + name(node.id) + " shows what is not committed: its high watermark is " +
             std::to_string(node.high_watermark));
}

void Ghost::check() {
    if (broken_) return;
    const auto& row = metadata_.row();
    for (auto& [id, node] : nodes_) {
        compare(node);
        if (node.lacks_returned_records)
            node.lacks_returned_records =
                safely(node) < last() && base::contains(metadata::last_complete_replicas(row), id);
    }
    for (const BrokerId id : row.isr) check_member(nodes_.at(id), "ISR");
    for (const BrokerId id : row.elr) check_member(nodes_.at(id), "ELR");
    for (auto& [id, node] : nodes_) check_node(node);
    if (single_copy_ && is_fully_replicated()) single_copy_ = false;
}

}  // namespace replica::sim
