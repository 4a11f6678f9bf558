#include "cli/lab/checker/group_checks.h"

#include <algorithm>

namespace lab {

void GroupChecks::take(Trace& trace, const Event& e) {
    const uint32_t group = trace.processes[e.process].group;
    if (group == 0) return;
    Share& share = shares_[{group, e.partition}];
    switch (e.op) {
        case Op::assign:
            assign(trace, e, share);
            break;
        case Op::poll:
            share.polled[e.offset] = 1;
            break;
        case Op::commit:
            commit(trace, e, share);
            break;
        case Op::fetch_committed:
            fetch(trace, e, share);
            break;
        case Op::made_of:
            share.made.emplace_back(e.offset, key_of(e.value));
            break;
        default:
            break;
    }
}

void GroupChecks::take_failover(const Event& e) {
    generations_.clear();
    for (auto& [of, share] : shares_) {
        if (of.second != e.partition) continue;
        share.polled.clear_from(e.offset);
        share.highest = std::min(share.highest, e.offset);
        share.committed = -1;
        share.generation = -1;
    }
}

/// Two in one generation; of an older one nothing can be said, as members learn late of a newer.
void GroupChecks::own(Trace& trace, const Event& e, Share& share, const char* how) {
    if (e.epoch < 0 || e.epoch < share.generation) return;
    if (e.epoch == share.generation && share.owner != e.process)
        trace.found(Anomaly::double_owner, e,
                    trace.processes[e.process].name + how + " in generation " +
                        std::to_string(e.epoch) + ", in which " +
                        trace.processes[share.owner].name + " owns it");
    share.generation = e.epoch;
    share.owner = e.process;
}

void GroupChecks::assign(Trace& trace, const Event& e, Share& share) {
    own(trace, e, share, " was assigned it");
    int32_t& newest = generations_.try_emplace(trace.processes[e.process].group, -1).first->second;
    newest = std::max(newest, e.epoch);
    if (e.offset >= 0) share.start = share.start < 0 ? e.offset : std::min(share.start, e.offset);
}

void GroupChecks::commit(Trace& trace, const Event& e, Share& share) {
    Cursor& cursor = trace.cursor(e);
    const uint32_t group = trace.processes[e.process].group;
    const bool member_epochs = with_member_epochs_.contains(group);
    const bool has_other_owner = share.generation >= 0 && share.owner != e.process;
    if (e.phase == Phase::invoke) {
        const auto newest = generations_.find(group);
        if (member_epochs) cursor.generation = has_other_owner ? share.generation : -1;
        else cursor.generation = newest == generations_.end() ? -1 : newest->second;
        cursor.committed = share.committed;
        return;
    }
    if (e.phase != Phase::ok) return;
    if (e.epoch >= 0 && e.epoch < cursor.generation)
        trace.found(Anomaly::zombie_commit, e,
                    trace.processes[e.process].name + " committed in generation " +
                        std::to_string(e.epoch) + ", when there was " +
                        std::to_string(cursor.generation));
    else if (member_epochs && has_other_owner && e.epoch > share.generation)
        trace.found(Anomaly::double_owner, e,
                    trace.processes[e.process].name + " still had it in epoch " +
                        std::to_string(e.epoch) + ", after " + trace.processes[share.owner].name +
                        " got it in epoch " + std::to_string(share.generation));
    else own(trace, e, share, " committed");
    if (e.offset < cursor.committed)
        trace.found(Anomaly::commit_regress, e,
                    trace.processes[e.process].name + " committed it after " +
                        std::to_string(cursor.committed));
    share.committed = e.offset;
    share.highest = std::max(share.highest, e.offset);
}

void GroupChecks::fetch(Trace& trace, const Event& e, const Share& share) {
    Cursor& cursor = trace.cursor(e);
    if (e.phase == Phase::invoke) cursor.committed = share.committed;
    if (e.phase == Phase::ok && e.offset < cursor.committed)
        trace.found(Anomaly::commit_regress, e,
                    trace.processes[e.process].name + " was told it, after " +
                        std::to_string(cursor.committed) + " had been committed");
}

void GroupChecks::judge_reads(Trace& trace, uint32_t partition, const Share& share) {
    trace.partitions[partition].drained.for_each([&](base::Offset offset, Key key) {
        if (offset >= share.start && offset < share.highest && share.polled.at(offset) == 0)
            trace.found(Anomaly::group_loss, partition, offset, key,
                        "committed up to " + std::to_string(share.highest));
    });
}

/// Of each message whose offset was committed there is one output that was committed with it.
void GroupChecks::judge_outputs(Trace& trace, uint32_t partition, const Share& share) {
    OffsetTable outputs, unknown;  // the latter lie where nobody read to the end
    for (const auto& [offset, output] : share.made) {
        const Sent* const sent = trace.find(value_of(output));
        if (sent == nullptr) continue;
        if (trace.partitions[sent->partition].drained_from < 0) unknown[offset] = output;
        if (!sent->drained) continue;
        Key& before = outputs[offset];
        if (before != 0)
            trace.found(Anomaly::input_doubled, partition, offset, output,
                        trace.text_of(before) + " was made of it too");
        before = output;
    }
    trace.partitions[partition].drained.for_each([&](base::Offset offset, Key key) {
        if (offset >= share.start && offset < share.highest && outputs.at(offset) == 0 &&
            unknown.at(offset) == 0)
            trace.found(Anomaly::input_lost, partition, offset, key,
                        "committed up to " + std::to_string(share.highest));
    });
}

void GroupChecks::judge(Trace& trace) const {
    for (const auto& [of, share] : shares_) {
        if (share.start < 0) continue;
        judge_reads(trace, of.second, share);
        if (!share.made.empty()) judge_outputs(trace, of.second, share);
    }
}

}  // namespace lab
