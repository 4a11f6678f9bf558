// Which partitions a consumer reads, from where on, and what its group keeps of that.
#include <algorithm>
#include <set>
#include <utility>

#include "client/cluster/errors.h"
#include "client/consumer/reader.h"
#include "client/wire/methods.h"

namespace client {

namespace {

/// For what the cluster is asked beside records.
constexpr std::chrono::seconds kQuestionPatience{30};
/// A transaction of another one that is open may have to end first.
constexpr std::chrono::hours kPositionPatience{24};
/// How often a topic that is read as a whole is looked at for new partitions.
constexpr base::InstantMs kTopicAge = 60'000;
/// How often a group without members is told positions that it has.
constexpr base::InstantMs kPositionAge = 60'000;

std::string label_of(std::string_view topic, int32_t partition) {
    return std::string(topic) + "-" + std::to_string(partition);
}

/// The group divides its partitions among others now.
bool is_no_member(int code) {
    using kafka::ErrorCode;
    for (const auto one : {ErrorCode::illegal_generation, ErrorCode::unknown_member_id,
                           ErrorCode::rebalance_in_progress})
        if (code == static_cast<int>(one)) return true;
    return false;
}

}  // namespace

void Reader::check_offset(std::string_view topic, int32_t partition, base::Offset offset) {
    if (offset < moldau::oldest)
        throw error("partition " + label_of(topic, partition),
                    {kafka::ErrorCode::invalid_request,
                     "there is no offset " + std::to_string(offset) +
                         "; below 0 there are only moldau::oldest and moldau::newest"});
}

void Reader::need_group(const std::string& task) const {
    if (options_.group.empty())
        throw error(task, {kafka::ErrorCode::invalid_group_id,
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
    throw not_assigned("partition " + label_of(topic, partition));
}

moldau::Error Reader::not_assigned(const std::string& what) const {
    return error(what, {kafka::ErrorCode::invalid_request, "the consumer is not assigned it"},
                 membership_.subscribed()
                     ? "go on with poll(): the group gives it to this consumer, or to another one"
                     : "call assign() first");
}

void Reader::add(Source source) {
    source.begun_at = source.position;
    if (auto* same = find(source.topic, source.partition)) {
        close(*same);
        *same = std::move(source);
    } else {
        sources_.push_back(std::move(source));
    }
}

/// What was returned of them and is not committed, others will read.
void Reader::drop_all() {
    for (auto& source : sources_) {
        lost_ = lost_ || source.returned;
        close(source);
    }
    sources_.clear();
    locating_.reset();
    topics_.forget();
}

/// The others keep their positions.
void Reader::drop_unassigned() {
    std::set<std::pair<std::string_view, int32_t>> assigned;
    for (const auto& row : membership_.partitions()) assigned.emplace(row.topic, row.partition);
    const auto is_gone = [&](const Source& source) {
        return !assigned.contains({source.topic, source.partition});
    };
    for (auto& source : sources_) {
        if (!is_gone(source)) continue;
        lost_ = lost_ || source.returned;
        close(source);
    }
    std::erase_if(sources_, is_gone);
}

void Reader::subscribe(std::vector<std::string> topics) {
    need_group("subscribe()");
    if (!membership_.subscribed() && !(sources_.empty() && whole_.empty()))
        throw error("subscribe()", {kafka::ErrorCode::invalid_request,
                                    "the consumer has partitions by assign(); use another one"});
    if (options_.start == moldau::newest)
        for (const auto& name : topics)
            if (const auto* topic = ends_.contains(name) ? nullptr : topics_.get_if_exists(name))
                note_ends(name, committed_in(name, topic->leaders.size()));
    drop_all();
    deferred_.clear();
    membership_.subscribe(std::move(topics));
}

void Reader::follow_group(base::InstantMs now) {
    if (std::exchange(commit_lingers_, false) && membership_.subscribed()) {
        drop_all();
        membership_.begin_anew();
    }
    for (auto news = membership_.follow(now); news != Membership::News::none;
         news = membership_.follow(now)) {
        news == Membership::News::resumed ? drop_unassigned() : drop_all();
        for (const auto& row : membership_.partitions())
            if (find(row.topic, row.partition) == nullptr)
                add({.topic = row.topic, .partition = row.partition, .located = false});
    }
    if (membership_.subscribed() && membership_.join_at() > now) wake_by(membership_.join_at());
}

/// Null: it does not exist yet, and the consumer waits for it.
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

/// A row for each partition; offset -1 where the group has none, or there is no group.
std::vector<GroupOffset> Reader::committed_in(const std::string& topic, size_t partitions) {
    std::vector<GroupOffset> rows;
    for (size_t i = 0; i < partitions; ++i)
        rows.push_back({.topic = topic, .partition = static_cast<int32_t>(i)});
    if (options_.group.empty()) return rows;
    return ask(links_, question_of(rows), read_committed, monotonic_after(kQuestionPatience))
        .offsets;
}

void Reader::assign(std::string_view topic) {
    const std::string name(topic);
    const auto* found = topic_to_assign(name);
    if (found == nullptr) {
        whole_.try_emplace(name, 0);
        return;
    }
    const auto count = found->leaders.size();
    const auto rows = committed_in(name, count);
    note_ends(name, rows);
    for (const auto& row : rows) {
        Source source{.topic = name, .partition = row.partition};
        place(source, row.offset);
        add(std::move(source));
    }
    // Those that are gone since the last time are still to be dropped.
    whole_[name] = std::max(whole_[name], count);
}

void Reader::assign(std::string_view topic, int32_t partition, base::Offset from) {
    check_offset(topic, partition, from);
    const std::string name(topic);
    const auto* found = topic_to_assign(name);
    const auto count = found == nullptr ? 0 : std::ssize(found->leaders);
    if (partition < 0 || (found != nullptr && partition >= count))
        throw error("partition " + label_of(topic, partition),
                    {kafka::ErrorCode::unknown_topic_or_partition,
                     "the topic has " + std::to_string(count) + " partitions"},
                    kOtherPartition);
    // The newest of this moment: when a connection is lost, another one is to go on there.
    if (from == moldau::newest)
        from = found == nullptr ? moldau::oldest : offset_at(topic, partition, from);
    add({.topic = name, .partition = partition, .position = from, .moved = from >= 0});
}

/// Takes over what is known of topics: adds partitions that they have got, and drops those that
/// were a former topic's of that name.
void Reader::follow_topics(base::InstantMs now) {
    for (const auto& [name, count] : whole_) {
        const auto* topic = topics_.find(name);
        if (topic == nullptr || now - topic->asked_at > kTopicAge) topics_.look(name);
    }
    // The group takes away the partitions of a topic that is deleted.
    wake_by(topics_.follow(now, membership_.subscribed() || options_.wait_for_topics));
    for (auto& [name, count] : whole_) {
        const auto* topic = topics_.find(name);
        if (topic == nullptr) continue;
        const auto has = topic->leaders.size();
        for (; count < has; ++count)
            add({.topic = name,
                 .partition = static_cast<int32_t>(count),
                 .located = options_.group.empty()});
        for (; count > has; --count) {
            const auto gone = index_of(name, static_cast<int32_t>(count) - 1);
            close(sources_[gone]);
            sources_.erase(sources_.begin() + static_cast<ptrdiff_t>(gone));
        }
    }
}

Question Reader::question_of(const std::vector<GroupOffset>& partitions) const {
    return {.task = "positions of group " + options_.group,
            .method = method::offset_fetch,
            .request = encode({.group = options_.group, .offsets = partitions})};
}

/// Asks where the group is in partitions for which that is not known.
void Reader::locate(base::InstantMs now) {
    if (locating_ == nullptr) {
        std::vector<GroupOffset> rows;
        for (const auto& source : sources_) {
            if (source.located) continue;
            // The topic comes first: a position in a newer one would be given up with the old id.
            if (topics_.find(source.topic) == nullptr) topics_.look(source.topic);
            else rows.push_back({.topic = source.topic, .partition = source.partition});
        }
        if (rows.empty()) return;
        locating_ = std::make_unique<Asking>(links_, bell_, question_of(rows),
                                             into(located_, read_committed),
                                             monotonic_after(kPositionPatience));
    }
    try {
        if (!locating_->answered(now)) return wake_by(locating_->look_at(now));
    } catch (const moldau::Error&) {
        locating_.reset();
        throw;
    }
    locating_.reset();
    for (const auto& row : located_.offsets)
        if (auto* source = find(row.topic, row.partition); source != nullptr && !source->located)
            place(*source, row.offset);
    wake_by(now);  // for partitions whose topic was not known yet
}

/// `time_ms`: or moldau::oldest or newest, for the ends. -1: all records are older.
base::Offset Reader::offset_at(std::string_view topic, int32_t partition, int64_t time_ms) {
    return ask(links_,
               {.task = "offsets of partition " + label_of(topic, partition),
                .method = method::list_offsets,
                .request = offset_request(topic, partition, time_ms, !options_.read_uncommitted)},
               read_offset, monotonic_after(kQuestionPatience))
        .offset;
}

base::Offset Reader::position(std::string_view topic, int32_t partition) const {
    return sources_[index_of(topic, partition)].position;
}

/// A group without members forgets positions that were not committed for long, though their
/// partitions may only be quiet (offsets.retention.minutes).
void Reader::renew_positions() {
    const auto now = monotonic_ms();
    if (membership_.subscribed() || now < renew_at_) return;
    renew_at_ = now + kPositionAge;
    for (auto& source : sources_)
        source.moved = source.moved || (source.located && source.position >= 0);
}

/// Positions that the group does not have, or has had for long.
std::vector<GroupOffset> Reader::moved() {
    renew_positions();
    std::vector<GroupOffset> out;
    for (auto& source : sources_) {
        if (!source.is_due()) continue;
        if (source.position < 0)
            source.position = offset_at(source.topic, source.partition, moldau::oldest);
        out.push_back(
            {.topic = source.topic, .partition = source.partition, .offset = source.position});
    }
    return out;
}

/// Each partition by itself: those that are not kept are told again by the next commit.
void Reader::note_commit(const std::vector<GroupOffset>& answer) {
    std::map<std::pair<std::string_view, int32_t>, kafka::ErrorCode> outcomes;
    for (const auto& row : answer) outcomes[{row.topic, row.partition}] = row.error.code;
    constexpr auto missing = kafka::ErrorCode::unknown_topic_or_partition;
    for (auto& source : sources_) {
        const auto outcome = outcomes.find({source.topic, source.partition});
        if (outcome == outcomes.end()) continue;
        if (outcome->second == kafka::ErrorCode::none) {
            source.note_commit();
        } else if (outcome->second == missing && membership_.subscribed()) {
            // The broker lags behind, or the topic is gone: then nobody reads these records again.
            // open() finds out which.
            source.missed = true;
            source.returned = false;
            close(source);
            topics_.forget(source.topic);
        }
    }
}

/// False: the group has given the partitions to others meanwhile.
bool Reader::keep(const std::vector<GroupOffset>& offsets) {
    std::vector<GroupOffset> answer;
    const auto read = [&answer](base::View reply) {
        auto rows = read_commit_reply(reply);
        if (!rows.ok()) return error_of(rows.status());
        answer = *std::move(rows);  // also if some of them have failed
        return first_error(answer);
    };
    Asking asking(links_, std::make_shared<Bell>(),
                  {.task = "commit() for group " + options_.group,
                   .method = method::offset_commit,
                   .request = encode({options_.group, offsets, membership_.member()})},
                  read, monotonic_after(kQuestionPatience));
    std::optional<moldau::Error> why;
    try {
        asking.wait();
    } catch (const moldau::Error& e) {
        why = e;
    }
    // Done late, it would take the group back to these positions.
    commit_lingers_ = commit_lingers_ || asking.lingers();
    note_commit(answer);
    if (!why) return true;
    if (membership_.subscribed() && is_no_member(why->code())) return false;
    // The group is about to take away what its topic lacks since it was made again.
    if (membership_.subscribed() && why->code() == moldau::Error::unknown_topic_or_partition)
        return true;
    throw moldau::Error(*why);
}

bool Reader::commit() {
    need_group("commit()");
    if (in_transaction_)
        throw error("commit()", {kafka::ErrorCode::invalid_txn_state,
                                 "the transaction commits what this consumer has read"});
    apply_deferred();
    const auto offsets = moved();
    if (!offsets.empty() && !keep(offsets)) {
        lost_ = false;
        for (auto& source : sources_) source.returned = false;  // that is told now
        return false;
    }
    return !std::exchange(lost_, false);
}

void Reader::begin() {
    need_group("moldau::Transaction");
    if (std::exchange(in_transaction_, true))
        throw error("moldau::Transaction",
                    {kafka::ErrorCode::invalid_txn_state, "another one has this consumer"});
}

GroupPositions Reader::changed() {
    if (lost_)
        throw error("what was read in the transaction",
                    {kafka::ErrorCode::rebalance_in_progress,
                     "the group has given some of these partitions to other consumers meanwhile, "
                     "who read the records again"});
    return {options_.group, moved(), membership_.member()};
}

void Reader::end(Outcome outcome) {
    in_transaction_ = false;
    if (outcome == Outcome::committed) {
        for (auto& source : sources_)
            if (source.is_due()) source.note_commit();
        return;
    }
    lost_ = false;
    for (auto& source : sources_) {
        if (!source.moved && !source.returned) continue;
        close(source);
        source.position = source.begun_at;
        source.moved = source.returned = false;
        source.located = outcome == Outcome::aborted;
        source.open_at = 0;
    }
}

}  // namespace client
