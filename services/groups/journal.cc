// The part of Groups that writes, and if necessary undoes, the changes that groups have applied.
#include <algorithm>
#include <iterator>

#include "common/base/check.h"
#include "services/groups/groups.h"

namespace groups {

using kafka::ErrorCode;

namespace {

constexpr size_t batch_header_bytes = 61;

std::string too_large_message(const Changes& changes, const Config& config) {
    return "the group's records take " + std::to_string(size_of(changes.records)) +
           " bytes, but message.max.bytes is " + std::to_string(config.max_batch_bytes) +
           "; raise it, or split the group";
}

}  // namespace

bool Groups::fits_in_batch(const Changes& changes) const {
    return size_of(changes.records) + batch_header_bytes <=
           static_cast<size_t>(config_->max_batch_bytes);
}

bool Groups::is_stalled(const std::string& id) const {
    const auto it = journals_.find(id);
    return it != journals_.end() && it->second.overdue;
}

void Groups::stage(const std::string& id, Turn& turn, std::optional<AnyGroup> replaced) {
    const bool changed = !turn.changes.records.empty();
    if (changed && !fits_in_batch(turn.changes)) {
        const auto message = too_large_message(turn.changes, *config_);
        std::deque<Step> steps;
        steps.push_back({.changes = std::exchange(turn.changes, {}),
                         .replaced = std::move(replaced),
                         .held = std::exchange(turn.effects, {})});
        undo(id, std::move(steps), ErrorCode::message_too_large, turn);
        const auto explain = [&](auto& response) {
            if constexpr (requires { response.error_message; }) response.error_message = message;
            if constexpr (requires { response.response; })
                response.response.error_message = message;
        };
        for (auto& outgoing : turn.effects.answers) std::visit(explain, outgoing.body);
        turn.effects.events.push_back(
            {.kind = GroupEvent::too_large, .group = id, .reason = message});
    } else if (changed || is_writing(id)) {
        hold(id, turn, std::move(replaced));
        if (changed) downgrade_if_due(id, turn);
        write_next(id, turn);
    }
    settle(id, turn);
}

void Groups::hold(const std::string& id, Turn& turn, std::optional<AnyGroup> replaced) {
    Step step{.changes = std::exchange(turn.changes, {}),
              .replaced = std::move(replaced),
              .held = std::exchange(turn.effects, {})};
    // A classic group's records must follow those that made it one.
    for (auto& write : std::exchange(step.held.writes, {})) {
        step.own_writes.push_back(write.id);
        std::ranges::move(write.records, std::back_inserter(step.changes.records));
    }
    journals_[id].steps.push_back(std::move(step));
}

/// Releases the steps that wait for nothing, and writes as many of the next as a batch holds.
void Groups::write_next(const std::string& id, Turn& turn) {
    auto& journal = journals_.at(id);
    if (journal.write != 0) return;
    auto& steps = journal.steps;
    for (; !steps.empty() && steps.front().changes.records.empty(); steps.pop_front())
        append(turn.effects, std::move(steps.front().held));
    if (steps.empty()) {
        journals_.erase(id);
        return;
    }
    std::vector<Record> records;
    size_t bytes = batch_header_bytes;
    journal.steps_in_write = 0;
    for (auto& step : steps) {
        bytes += size_of(step.changes.records);
        if (!records.empty() && bytes > static_cast<size_t>(config_->max_batch_bytes)) break;
        std::ranges::move(std::exchange(step.changes.records, {}), std::back_inserter(records));
        ++journal.steps_in_write;
    }
    journal.write = turn.write(std::move(records));
}

void Groups::journal_persisted(const std::string& id, ErrorCode error, Turn& turn) {
    auto& journal = journals_.at(id);
    const bool was_overdue = std::exchange(journal.overdue, false);
    journal.write = 0;
    std::vector<WriteId> own_writes;
    const size_t ended = error == ErrorCode::none ? journal.steps_in_write : journal.steps.size();
    for (size_t i = 0; i < ended; ++i)
        std::ranges::copy(journal.steps[i].own_writes, std::back_inserter(own_writes));
    if (error == ErrorCode::none) {
        write_next(id, turn);
    } else {
        auto steps = std::move(journal.steps);
        journals_.erase(id);
        undo(id, std::move(steps), error, turn);
    }
    const auto it = groups_.find(id);
    if (it == groups_.end() || (own_writes.empty() && !was_overdue)) return;
    Turn next(turn.now, last_write_);
    for (const auto write : own_writes) it->second.group.persisted(write, error, next);
    // Its members' heartbeats have been rejected meanwhile.
    if (was_overdue) it->second.group.resume(next);
    settle(id, turn);
    stage(id, next);
    append(turn.effects, std::move(next.effects));
}

void Groups::undo(const std::string& id, std::deque<Step> steps, ErrorCode error, Turn& turn) {
    constexpr auto retry = ErrorCode::coordinator_not_available;
    // Only the first step caused the error.
    for (auto& step : steps)
        refuse_held(step, &step == &steps.front() ? answer_for_failed_write(error) : retry, turn);
    for (; !steps.empty(); steps.pop_back()) {
        auto& step = steps.back();
        if (step.replaced) {
            if (auto successor = replace(id, *std::move(step.replaced)))
                successor->end(retry, turn);
            continue;
        }
        for (auto& previous = step.changes.previous; !previous.empty(); previous.pop_back()) {
            const auto& [key, value] = previous.back();
            auto record = parse(key, value ? std::optional<base::View>(*value) : std::nullopt);
            CHECK(record.ok()) << "a record that was just encoded";
            replay(*std::move(record), turn.now);
        }
    }
    if (const auto it = groups_.find(id); it != groups_.end()) it->second.group.undone(turn);
}

void Groups::journal_overdue(WriteId write, Turn& turn) {
    const auto owner = owners_.find(write);
    if (owner == owners_.end()) return;
    const auto journal = journals_.find(owner->second);
    if (journal == journals_.end() || journal->second.write != write) return;
    journal->second.overdue = true;
    for (auto& step : journal->second.steps)
        refuse_held(step, ErrorCode::coordinator_not_available, turn);
    settle(owner->second, turn);
}

void Groups::refuse_held(Step& step, ErrorCode why, Turn& turn) {
    for (auto& outgoing : std::exchange(step.held.answers, {})) {
        refuse_all(outgoing.body, why);
        turn.effects.answers.push_back(std::move(outgoing));
    }
}

}  // namespace groups
