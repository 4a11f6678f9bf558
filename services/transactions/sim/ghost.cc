#include "services/transactions/sim/ghost.h"

#include <algorithm>

#include "services/transactions/decisions.h"

namespace transactions::sim {

namespace {

std::string text(const Producer& p) { return std::to_string(p.id) + ":" + std::to_string(p.epoch); }

bool may_follow(State before, State now) {
    const bool idle = before == State::empty || is_complete(before);
    switch (now) {
        case State::empty:
            return idle;
        case State::ongoing:  // this record may also complete the previous transaction
            return idle || before == State::ongoing || is_prepared(before);
        case State::prepare_commit:
        case State::prepare_abort:
            return idle || before == State::ongoing;
        case State::complete_commit:
            return before == State::prepare_commit;
        case State::complete_abort:
            return before == State::prepare_abort;
    }
    return false;
}

}  // namespace

Ghost::Violation Ghost::committed(const Record& record) {
    ++records_;
    const auto parsed =
        parse(record.key, record.value ? std::optional<base::View>(*record.value) : std::nullopt);
    if (!parsed.ok()) return "a record that can't be read back: " + base::message(parsed.status());
    const auto& id = parsed->transactional_id;
    const auto it = ids_.find(id);
    const auto* before = it == ids_.end() ? nullptr : &it->second;
    if (!parsed->value) {
        if (before == nullptr || before->state == State::ongoing || is_prepared(before->state))
            return id + " was dropped with a transaction";
        ids_.erase(id);
        newest_.erase(id);
        return {};
    }
    const auto& now = *parsed->value;
    if (auto violation = follows(id, before, now)) return id + ": " + *violation;
    if (is_prepared(now.state)) marked_[id].clear();
    producer_ids_.insert(now.producer.id);
    ids_[id] = now;
    return {};
}

Ghost::Violation Ghost::follows(const std::string& id, const TransactionValue* before,
                                const TransactionValue& now) const {
    if (before == nullptr || now.producer.id != before->producer.id) {
        if (producer_ids_.contains(now.producer.id))
            return "producer id " + std::to_string(now.producer.id) + " is given twice";
        if (now.producer.epoch != 0 && before != nullptr) return "a new producer id begins late";
        if (before == nullptr) return {};
        if (before->producer.epoch < last_client_epoch) return "a new producer id without need";
    } else if (now.producer.epoch < before->producer.epoch) {
        return "the epoch fell to " + text(now.producer);
    }
    if (!may_follow(before->state, now.state))
        return "state " + std::to_string(static_cast<int>(now.state)) + " after " +
               std::to_string(static_cast<int>(before->state));
    if (before->state == State::ongoing &&
        !std::ranges::includes(now.partitions, before->partitions))
        return "a transaction lost partitions";
    if (is_complete(now.state) && !now.partitions.empty())
        return "a complete transaction kept partitions";
    if (is_prepared(before->state)) {
        if (before->next_producer_id >= 0 && now.producer != Producer{before->next_producer_id, 0})
            return "the client was given a producer id that is forgotten";
        const auto marked = marked_.find(id);
        if (!before->partitions.empty() &&
            (marked == marked_.end() || marked->second != before->partitions))
            return "it is over, but not every partition has its marker";
    }
    return {};
}

Ghost::Violation Ghost::sent(const Markers& markers) const {
    const auto it = ids_.find(markers.transactional_id);
    const auto prepared = markers.commit ? State::prepare_commit : State::prepare_abort;
    if (it == ids_.end() || it->second.state != prepared || it->second.producer != markers.producer)
        return markers.transactional_id + ": markers leave that no committed record decides";
    if (!std::ranges::includes(it->second.partitions, markers.partitions))
        return markers.transactional_id + ": markers for partitions that it does not have";
    return {};
}

Ghost::Violation Ghost::appended(const Produce& record) const {
    const auto& id = record.transactional_id;
    const auto it = ids_.find(id);
    if (it == ids_.end() || !it->second.partitions.contains({"t", record.partition}))
        return id + ": data in a partition that its transaction does not have";
    const auto newest = newest_.find(id);
    // Producer ids are allocated in increasing order.
    if (newest != newest_.end() && record.producer < newest->second)
        return id + ": " + text(record.producer) + " writes after " + text(newest->second) +
               " was given out";
    return {};
}

Ghost::Violation Ghost::marked(const Markers& markers, const Partition& partition,
                               const std::vector<uint64_t>& transactions) {
    const auto& id = markers.transactional_id;
    const auto it = ids_.find(id);
    if (it != ids_.end() && it->second.producer == markers.producer) marked_[id].insert(partition);
    for (const auto transaction : transactions)
        if (auto violation = outcome(transaction, markers.commit)) return id + ": " + *violation;
    return {};
}

/// All partitions and the client must see the same outcome, and a commit only if it was requested.
Ghost::Violation Ghost::outcome(uint64_t transaction, bool commit) {
    const auto name = "transaction " + std::to_string(transaction);
    if (commit && !requested_.contains({transaction, true}))
        return name + " is committed, which its client has not asked for";
    const auto [it, first] = outcomes_.emplace(transaction, commit);
    if (it->second != commit) return name + " is both committed and aborted";
    return {};
}

}  // namespace transactions::sim
