// A consumer's assignment, positions and committed offsets.
#include <algorithm>
#include <set>
#include <utility>

#include "client/cluster/errors.h"
#include "client/consumer/reader.h"
#include "client/wire/methods.h"

namespace client {

namespace {

/// For all requests other than fetches.
constexpr std::chrono::seconds kRequestTimeout{30};
/// Long, because another consumer's open transaction may have to end first.
constexpr std::chrono::hours kOffsetFetchTimeout{24};
/// How often a fully assigned topic is checked for new partitions.
constexpr base::InstantMs kMetadataMaxAgeMs = 60'000;
/// How often a consumer that is not a group member commits unchanged positions again.
constexpr base::InstantMs kRecommitIntervalMs = 60'000;

/// Whether the group is rebalancing, or has done so without this member.
bool is_rebalance_error(int code) {
    return code == moldau::Error::illegal_generation || code == moldau::Error::unknown_member_id ||
           code == moldau::Error::rebalance_in_progress;
}

}  // namespace

void Reader::check_offset(std::string_view topic, int32_t partition, base::Offset offset) {
    if (offset < moldau::oldest)
        throw error("partition " + partition_label(topic, partition),
                    {kafka::ErrorCode::invalid_request,
                     "there is no offset " + std::to_string(offset) +
                         "; below 0 there are only moldau::oldest and moldau::newest"});
}

void Reader::require_group(const std::string& operation) const {
    if (options_.group.empty())
        throw error(operation, {kafka::ErrorCode::invalid_group_id,
                                "the consumer has no group; set ConsumerOptions::group"});
}

Reader::Source* Reader::find(std::string_view topic, int32_t partition) {
    const auto found = std::ranges::find_if(sources_, [&](const Source& source) {
        return source.topic == topic && source.partition == partition;
    });
    return found == sources_.end() ? nullptr : &*found;
}

size_t Reader::index_of(std::string_view topic, int32_t partition) const {
    for (size_t i = 0; i < sources_.size(); ++i)
        if (sources_[i].topic == topic && sources_[i].partition == partition) return i;
    throw not_assigned("partition " + partition_label(topic, partition));
}

moldau::Error Reader::not_assigned(const std::string& subject) const {
    return error(subject, {kafka::ErrorCode::invalid_request, "the consumer is not assigned it"},
                 membership_.subscribed()
                     ? "go on with poll(): the group gives it to this consumer, or to another one"
                     : "call assign() first");
}

void Reader::add(Source source) {
    source.rewind_offset = source.position;
    if (auto* same = find(source.topic, source.partition)) {
        close(*same);
        *same = std::move(source);
    } else {
        sources_.push_back(std::move(source));
    }
}

/// The new owners read any returned but uncommitted records again.
void Reader::drop_all() {
    for (auto& source : sources_) {
        lost_partitions_ = lost_partitions_ || source.returned;
        close(source);
    }
    sources_.clear();
    first_seeks_.clear();
    position_fetch_.reset();
    topics_.invalidate();
}

/// Partitions that are still assigned keep their positions.
void Reader::drop_unassigned() {
    std::set<std::pair<std::string_view, int32_t>> assigned;
    for (const auto& row : membership_.partitions()) assigned.emplace(row.topic, row.partition);
    const auto is_unassigned = [&](const Source& source) {
        return !assigned.contains({source.topic, source.partition});
    };
    for (auto& source : sources_) {
        if (!is_unassigned(source)) continue;
        lost_partitions_ = lost_partitions_ || source.returned;
        close(source);
    }
    // A pending response could predate the commits of a partition's next owner.
    if (std::erase_if(sources_, is_unassigned) > 0) position_fetch_.reset();
}

void Reader::subscribe(std::vector<std::string> topics) {
    require_group("subscribe()");
    if (!membership_.subscribed() && !(sources_.empty() && whole_topics_.empty()))
        throw error("subscribe()", {kafka::ErrorCode::invalid_request,
                                    "the consumer has partitions by assign(); use another one"});
    if (options_.start == moldau::newest)
        for (const auto& name : topics)
            if (const auto* topic =
                    end_offsets_.contains(name) ? nullptr : topics_.get_if_exists(name))
                save_end_offsets(name, committed_offsets(name, topic->leaders.size()));
    drop_all();
    deferred_.clear();
    membership_.subscribe(std::move(topics));
}

void Reader::poll_group(base::InstantMs now) {
    if (std::exchange(commit_may_apply_late_, false) && membership_.subscribed()) {
        drop_all();
        membership_.rejoin();
    }
    for (auto event = membership_.poll(now); event != Membership::Event::none;
         event = membership_.poll(now)) {
        event == Membership::Event::resumed ? drop_unassigned() : drop_all();
        if (!membership_.in_first_generation()) first_seeks_.clear();
        for (const auto& row : membership_.partitions())
            if (find(row.topic, row.partition) == nullptr) {
                // The topic may have been recreated since this consumer last read it.
                topics_.invalidate(row.topic);
                add({.topic = row.topic, .partition = row.partition, .has_position = false});
                repeat_first_seeks(row);
            }
    }
    if (membership_.subscribed() && membership_.join_at() > now) wake_by(membership_.join_at());
}

/// Returns null if the topic does not exist yet and the consumer waits for it.
const Topics::Topic* Reader::topic_to_assign(const std::string& name) {
    if (membership_.subscribed())
        throw error("assign()", {kafka::ErrorCode::invalid_request,
                                 "the consumer has subscribed; use another one"});
    if (options_.wait_for_topics) return topics_.get_if_exists(name);
    try {
        return &topics_.get(name);
    } catch (const moldau::Error& e) {
        if (e.code() != moldau::Error::unknown_topic_or_partition) throw;
        throw error("topic " + name, {kafka::ErrorCode::unknown_topic_or_partition, {}},
                    "create the topic, or set ConsumerOptions::wait_for_topics");
    }
}

/// One row per partition, with offset -1 if nothing is committed or there is no group.
std::vector<GroupOffset> Reader::committed_offsets(const std::string& topic, size_t partitions) {
    std::vector<GroupOffset> rows;
    for (size_t i = 0; i < partitions; ++i)
        rows.push_back({.topic = topic, .partition = static_cast<int32_t>(i)});
    if (options_.group.empty()) return rows;
    return call_and_wait(links_, offset_fetch_request(rows), read_committed,
                         monotonic_after(kRequestTimeout))
        .offsets;
}

void Reader::assign(std::string_view topic) {
    const std::string name(topic);
    const auto* found = topic_to_assign(name);
    if (found == nullptr) {
        whole_topics_.try_emplace(name, 0);
        return;
    }
    const auto count = found->leaders.size();
    const auto rows = committed_offsets(name, count);
    save_end_offsets(name, rows);
    for (const auto& row : rows) {
        Source source{.topic = name, .partition = row.partition};
        init_position(source, row.offset);
        add(std::move(source));
    }
    // Keep a higher count, so that poll_topics() drops the partitions that no longer exist.
    whole_topics_[name] = std::max(whole_topics_[name], count);
}

void Reader::assign(std::string_view topic, int32_t partition, base::Offset from) {
    check_offset(topic, partition, from);
    const std::string name(topic);
    const auto* found = topic_to_assign(name);
    const auto count = found == nullptr ? 0 : std::ssize(found->leaders);
    if (partition < 0 || (found != nullptr && partition >= count))
        throw error("partition " + partition_label(topic, partition),
                    {kafka::ErrorCode::unknown_topic_or_partition,
                     "the topic has " + std::to_string(count) + " partitions"},
                    kChooseAnotherPartition);
    // Resolve `newest` now, so that a reconnect resumes from the same offset.
    if (from == moldau::newest)
        from = found == nullptr ? moldau::oldest : offset_at(topic, partition, from);
    add({.topic = name, .partition = partition, .position = from, .dirty = from >= 0});
}

/// Applies new topic metadata: adds new partitions, and drops those that only a deleted topic of
/// the same name had.
void Reader::poll_topics(base::InstantMs now) {
    for (const auto& [name, count] : whole_topics_) {
        const auto* topic = topics_.find(name);
        if (topic == nullptr || now - topic->updated_at > kMetadataMaxAgeMs) topics_.refresh(name);
    }
    // A member need not fail on a deleted topic: the group revokes its partitions.
    wake_by(topics_.poll(now, membership_.subscribed() || options_.wait_for_topics));
    for (auto& [name, count] : whole_topics_) {
        const auto* topic = topics_.find(name);
        if (topic == nullptr) continue;
        const auto current_count = topic->leaders.size();
        // NOLINTNEXTLINE(bugprone-infinite-loop): the check misses updates of a structured binding.
        for (; count < current_count; ++count)
            add({.topic = name,
                 .partition = static_cast<int32_t>(count),
                 .has_position = options_.group.empty()});
        // NOLINTNEXTLINE(bugprone-infinite-loop): the check misses updates of a structured binding.
        for (; count > current_count; --count) {
            const auto index = index_of(name, static_cast<int32_t>(count) - 1);
            close(sources_[index]);
            sources_.erase(sources_.begin() + static_cast<ptrdiff_t>(index));
        }
    }
}

Request Reader::offset_fetch_request(const std::vector<GroupOffset>& partitions) const {
    return {.operation = "positions of group " + options_.group,
            .method = method::offset_fetch,
            .body = encode({.group = options_.group, .offsets = partitions})};
}

/// Fetches the committed offsets of partitions that have no position yet.
void Reader::fetch_positions(base::InstantMs now) {
    if (position_fetch_ == nullptr) {
        std::vector<GroupOffset> rows;
        for (const auto& source : sources_) {
            if (source.has_position) continue;
            // Get the topic id first: with a stale id, open() would discard the new topic's offset.
            if (topics_.find(source.topic) == nullptr) topics_.refresh(source.topic);
            else rows.push_back({.topic = source.topic, .partition = source.partition});
        }
        if (rows.empty()) return;
        position_fetch_ = std::make_unique<RetryingCall>(
            links_, notifier_, offset_fetch_request(rows),
            parse_into(fetched_positions_, read_committed), monotonic_after(kOffsetFetchTimeout));
    }
    try {
        if (!position_fetch_->poll(now)) return wake_by(position_fetch_->next_poll_at(now));
    } catch (const moldau::Error&) {
        position_fetch_.reset();
        throw;
    }
    position_fetch_.reset();
    for (const auto& row : fetched_positions_.offsets)
        if (auto* source = find(row.topic, row.partition);
            source != nullptr && !source->has_position)
            init_position(*source, row.offset);
    wake_by(now);  // for partitions whose topic was not known yet
}

/// `time_ms` may be moldau::oldest or moldau::newest. Returns -1 if all records are older.
base::Offset Reader::offset_at(std::string_view topic, int32_t partition, int64_t time_ms) {
    return call_and_wait(
               links_,
               {.operation = "offsets of partition " + partition_label(topic, partition),
                .method = method::list_offsets,
                .body = offset_request(topic, partition, time_ms, !options_.read_uncommitted)},
               read_offset, monotonic_after(kRequestTimeout))
        .offset;
}

base::Offset Reader::position(std::string_view topic, int32_t partition) const {
    return sources_[index_of(topic, partition)].position;
}

/// A group without members expires offsets that are not committed again within
/// offsets.retention.minutes, even if their partitions are just idle.
void Reader::renew_positions() {
    const auto now = monotonic_ms();
    if (membership_.subscribed() || now < renew_at_) return;
    renew_at_ = now + kRecommitIntervalMs;
    for (auto& source : sources_)
        source.dirty = source.dirty || (source.has_position && source.position >= 0);
}

/// The positions that have changed since the last commit, or are due for renewal.
std::vector<GroupOffset> Reader::dirty_offsets() {
    renew_positions();
    std::vector<GroupOffset> out;
    for (auto& source : sources_) {
        if (!source.needs_commit()) continue;
        if (source.position < 0)
            source.position = offset_at(source.topic, source.partition, moldau::oldest);
        out.push_back(
            {.topic = source.topic, .partition = source.partition, .offset = source.position});
    }
    return out;
}

/// Handles each partition separately. The next commit retries those that failed.
void Reader::handle_commit_reply(const std::vector<GroupOffset>& results) {
    std::map<std::pair<std::string_view, int32_t>, kafka::ErrorCode> outcomes;
    for (const auto& row : results) outcomes[{row.topic, row.partition}] = row.error.code;
    constexpr auto missing = kafka::ErrorCode::unknown_topic_or_partition;
    for (auto& source : sources_) {
        const auto outcome = outcomes.find({source.topic, source.partition});
        if (outcome == outcomes.end()) continue;
        if (outcome->second == kafka::ErrorCode::none) {
            source.mark_committed();
        } else if (outcome->second == missing && membership_.subscribed()) {
            // Either the broker's metadata is stale, or the topic is gone and these records are
            // never read again. open() finds out which.
            source.unknown_at_commit = true;
            source.returned = false;
            close(source);
            topics_.invalidate(source.topic);
        }
    }
}

/// Returns false if the group has reassigned the partitions in the meantime.
bool Reader::commit_offsets(const std::vector<GroupOffset>& offsets) {
    std::vector<GroupOffset> results;
    const auto read = [&results](base::View reply) {
        auto rows = read_commit_reply(reply);
        if (!rows.ok()) return error_of(rows.status());
        results = *std::move(rows);  // even if some rows have failed
        return first_error(results);
    };
    RetryingCall call(links_, std::make_shared<Notifier>(),
                      {.operation = "commit() for group " + options_.group,
                       .method = method::offset_commit,
                       .body = encode({options_.group, offsets, membership_.member()})},
                      read, monotonic_after(kRequestTimeout));
    std::optional<moldau::Error> cause;
    try {
        call.wait();
    } catch (const moldau::Error& e) {
        cause = e;
    }
    // Applied late, this commit would rewind the group.
    commit_may_apply_late_ = commit_may_apply_late_ || call.may_apply_late();
    handle_commit_reply(results);
    if (!cause) return true;
    if (membership_.subscribed() && is_rebalance_error(cause->code())) return false;
    // The topic was recreated with fewer partitions, and the group is about to revoke the rest.
    if (membership_.subscribed() && cause->code() == moldau::Error::unknown_topic_or_partition)
        return true;
    throw moldau::Error(*cause);
}

bool Reader::commit() {
    require_group("commit()");
    if (in_transaction_)
        throw error("commit()", {kafka::ErrorCode::invalid_txn_state,
                                 "the transaction commits what this consumer has read"});
    apply_deferred();
    const auto offsets = dirty_offsets();
    if (!offsets.empty() && !commit_offsets(offsets)) {
        lost_partitions_ = false;
        for (auto& source : sources_) source.returned = false;  // reported by this result
        return false;
    }
    return !std::exchange(lost_partitions_, false);
}

void Reader::begin() {
    require_group("moldau::Transaction");
    if (std::exchange(in_transaction_, true))
        throw error("moldau::Transaction",
                    {kafka::ErrorCode::invalid_txn_state, "another one has this consumer"});
}

GroupPositions Reader::uncommitted() {
    if (lost_partitions_)
        throw error("what was read in the transaction",
                    {kafka::ErrorCode::rebalance_in_progress,
                     "the group has given some of these partitions to other consumers meanwhile, "
                     "who read the records again"});
    return {options_.group, dirty_offsets(), membership_.member()};
}

void Reader::end(Outcome outcome) {
    in_transaction_ = false;
    if (outcome == Outcome::committed) {
        for (auto& source : sources_)
            if (source.needs_commit()) source.mark_committed();
        return;
    }
    lost_partitions_ = false;
    for (auto& source : sources_) {
        if (!source.dirty && !source.returned) continue;
        close(source);
        source.position = source.rewind_offset;
        source.dirty = source.returned = false;
        source.has_position = outcome == Outcome::aborted;
        source.open_at = 0;
    }
}

}  // namespace client
