#include <algorithm>
#include <map>
#include <set>

#include "cli/lab/sim/corruptions.h"
#include "cli/lab/sim/edits.h"
#include "cli/lab/sim/fake_transactions.h"

namespace lab::sim {
namespace transactional {
namespace {

bool is_producer(uint32_t process) {
    return process >= first_producer && process < first_producer + 2;
}
bool is_of(const Event& commit, Value value) {
    return value.producer == commit.process && value.counter >= commit.value.counter &&
           value.counter < static_cast<uint64_t>(commit.until);
}
void hide(Events& events, const Event& commit) {
    drop(events, [commit](const Event& e) { return is_read(e) && is_of(commit, e.value); });
}

/// A random transaction that is known to be committed, by a process that matches.
Event* committed(Events& events, Random& random, bool (*matches)(uint32_t), int64_t min_size = 1) {
    return one_of(events, random, [&](const Event& e) {
        return is(e, Op::commit_values) && matches(e.process) &&
               e.until - static_cast<int64_t>(e.value.counter) >= min_size;
    });
}

bool show_what_was_aborted(Events& events, Random& random) {
    const Event* const sent = one_of(events, random, [&](const Event& e) {
        return is(e, Op::send) && is_producer(e.process) &&
               std::ranges::none_of(events, [&](const Event& commit) {
                   return commit.op == Op::commit_values && is_of(commit, e.value);
               });
    });
    if (sent == nullptr) return false;
    drain_there(events, Event(*sent));
    return true;
}

bool show_before_the_commit(Events& events, Random& random) {
    const Event* const commit = committed(events, random, is_producer);
    if (commit == nullptr) return false;
    const Event late = *commit;
    drop(events, [&](const Event& e) {
        return e.op == Op::commit_values && e.value == late.value && e.process == late.process;
    });
    for (const Phase phase : {Phase::invoke, Phase::ok}) {
        events.push_back(late);
        events.back().phase = phase;
    }
    return true;
}

bool tear(Events& events, Random& random) {
    const Event* const commit = committed(events, random, is_producer, 2);
    if (commit == nullptr) return false;
    const Value value = commit->value;
    drop(events, [&](const Event& e) { return is_read(e) && e.value == value; });
    return true;
}

bool lose_a_commit(Events& events, Random& random) {
    const Event* const commit = committed(events, random, is_producer);
    if (commit == nullptr) return false;
    hide(events, *commit);
    return true;
}

bool commit_though_fenced(Events& events, Random& random) {
    Event* const commit = committed(events, random, is_producer);
    if (commit == nullptr) return false;
    commit->flags = flag::fenced;
    return true;
}

/// No read_committed consumer gets past one acknowledged record.
bool leave_a_transaction_open(Events& events, Random& random) {
    const Event* const sent = one_of(
        events, random, [](const Event& e) { return is(e, Op::send) && is_producer(e.process); });
    if (sent == nullptr) return false;
    const uint32_t partition = sent->partition;
    const base::Offset stable = sent->offset;
    drop(events, [&](const Event& e) {
        return is_read(e) && e.partition == partition && e.offset >= stable;
    });
    for (Event& e : events)
        if (e.op == Op::drained && e.partition == partition) e.until = stable;
    return true;
}

bool report_an_old_stable_end(Events& events, Random& random) {
    const int64_t finished =
        std::ranges::find_if(events, [](const Event& e) { return is(e, Op::finished); })->time_ns;
    Event* const listed = one_of(events, random, [&](const Event& e) {
        return is(e, Op::list_stable_end) && e.time_ns > finished && e.offset > 0;
    });
    if (listed == nullptr) return false;
    listed->offset = 0;
    return true;
}

bool commit_offsets_without_records(Events& events, Random& random) {
    const Event* const commit =
        committed(events, random, [](uint32_t process) { return process == transformer; });
    if (commit == nullptr) return false;
    const Event aborted = *commit;
    hide(events, aborted);
    drop(events, [&](const Event& e) {
        return e.op == Op::commit_values && e.process == transformer && e.value == aborted.value;
    });
    return true;
}

/// The same input gets an output in each of two transactions.
bool commit_records_without_offsets(Events& events, Random& random) {
    std::set<uint64_t> visible;
    for (const Event& e : events)
        if (e.op == Op::drain && e.value.producer == transformer) visible.insert(e.value.counter);
    const Which matches = [&](const Event& e) {
        return e.op == Op::made_of && visible.contains(e.value.counter);
    };
    Event* const one = one_of(events, random, matches);
    const Event* const other = one_of(events, random, matches);
    if (one == nullptr || one == other) return false;
    one->offset = other->offset;
    return true;
}

/// The records sent for each key, in order, except for keys with a record in doubt.
std::map<uint64_t, std::vector<Event>> certain_keys(const Events& events) {
    std::map<uint64_t, std::vector<Event>> out;
    std::set<uint64_t> in_doubt;
    for (const Event& e : events) {
        if (e.process != key_writer || e.op != Op::send) continue;
        if (e.phase == Phase::ok) out[e.hash].push_back(e);
        if (e.phase == Phase::info) in_doubt.insert(e.hash);
    }
    for (const uint64_t key : in_doubt) out.erase(key);
    return out;
}

bool deletes(const Event& e) { return (e.flags & flag::deletes) != 0; }

bool compact_too_much(Events& events, Random& random) {
    const auto sent = certain_keys(events);
    const Event* const last = one_of(events, random, [&](const Event& e) {
        const auto key = sent.find(e.hash);
        return e.op == Op::drain && e.partition == keys && key != sent.end() && !deletes(e) &&
               key->second.back().value == e.value;
    });
    if (last == nullptr) return false;
    events.erase(events.begin() + (last - events.data()));
    return true;
}

bool forget_a_deletion(Events& events, Random& /*random*/) {
    for (const auto& [key, changes] : certain_keys(events)) {
        if (!deletes(changes.back())) continue;
        const auto value = std::ranges::find_if_not(changes, deletes);
        if (value == changes.end()) continue;
        drop(events, [&, of = key](const Event& e) {
            return e.op == Op::drain && e.partition == keys && e.hash == of;
        });
        drain_there(events, *value);
        return true;
    }
    return false;
}

}  // namespace
}  // namespace transactional

const std::vector<Corruption>& transaction_corruptions() {
    using A = Anomaly;
    using namespace transactional;
    static const std::vector<Corruption> all{
        {"show what was aborted",
         A::aborted_read,
         show_what_was_aborted,
         {A::unseen, A::poll_skip}},
        {"show before the commit", A::early_read, show_before_the_commit, {}},
        {"tear", A::torn_transaction, tear, {}},
        {"lose a commit", A::lost_commit, lose_a_commit, {}},
        {"commit though fenced", A::zombie_transaction, commit_though_fenced, {}},
        {"leave a transaction open",
         A::hanging_transaction,
         leave_a_transaction_open,
         {A::input_lost}},
        {"tell an old stable end", A::last_stable_offset_regress, report_an_old_stable_end, {}},
        {"commit offsets without records", A::input_lost, commit_offsets_without_records, {}},
        {"commit records without offsets",
         A::input_doubled,
         commit_records_without_offsets,
         {A::input_lost}},
        {"compact too much", A::last_value_lost, compact_too_much, {}},
        {"forget a deletion", A::deleted_key_back, forget_a_deletion, {}},
    };
    return all;
}

}  // namespace lab::sim
