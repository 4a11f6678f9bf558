#pragma once
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/key_range.h"
#include "common/kafka/messages/describe_groups.h"
#include "common/kafka/messages/list_groups.h"
#include "common/kafka/messages/offset_fetch.h"
#include "services/groups/any_group.h"
#include "services/groups/cluster.h"
#include "services/groups/config.h"
#include "services/groups/effects.h"
#include "services/groups/offsets.h"
#include "services/groups/records.h"

namespace groups {

/// Everything that one coordinator knows: the groups and positions of one partition of
/// __consumer_offsets. Pure: requests, time and outcomes of writes come in, effects go out; a new
/// coordinator's state is the replay of the log.
///
/// The contract with the shell: writes go to the log in the order of their ids; persisted() is
/// called for each, durable ones in that order; an error is told only when it is certain that the
/// records are not in the log. When that is unknown, the shell ends this object and replays anew.
class Groups {
  public:
    /// How many next_range() and tick() take at a time.
    static constexpr size_t max_groups_in_a_turn = 250;
    static constexpr size_t max_positions_in_a_turn = 2'500;

    explicit Groups(const Config& config, const Cluster& cluster = empty_cluster())
        : config_(&config), cluster_(&cluster) {}

    /// Records of the log, in order, over any time; then loaded(), once for each group, when it
    /// begins to serve. Nothing else before.
    void replay(AnyRecord, Now);
    Effects loaded(Now, const base::KeyRange& = {});
    /// The groups from that id on that one turn of the event loop has time for.
    base::KeyRange next_range(const std::string& from) const;

    Effects join(Now, const kafka::JoinGroupRequest&, const Caller&);
    Effects sync(Now, const kafka::SyncGroupRequest&, RequestId, int16_t version);
    Effects heartbeat(Now, const kafka::HeartbeatRequest&, RequestId);
    Effects leave(Now, const kafka::LeaveGroupRequest&, RequestId, int16_t version);
    Effects consumer_heartbeat(Now, const kafka::ConsumerGroupHeartbeatRequest&, const Caller&);
    /// Answers with a share::HeartbeatResult.
    Effects share_heartbeat(Now, const kafka::ShareGroupHeartbeatRequest&, const Caller&);
    /// Answers with a streams::HeartbeatResult.
    Effects streams_heartbeat(Now, const kafka::StreamsGroupHeartbeatRequest&, const Caller&);
    /// These three answer with a share::StateCall.
    Effects alter_share_offsets(Now, const share::OffsetsChange&, RequestId);
    Effects delete_share_offsets(Now, const share::OffsetsDeletion&, RequestId);
    Effects finish_state_call(Now, const share::StateCall&, RequestId);
    Effects commit(Now, const kafka::OffsetCommitRequest&, RequestId, int16_t version);
    /// Only while the producer's transaction is open, which the caller has made sure of.
    Effects commit(Now, const kafka::TxnOffsetCommitRequest&, RequestId, int16_t version);
    /// Writes the marker. Once it is durable, the positions that the transaction committed count,
    /// or are forgotten. Answers with an ErrorCode.
    Effects end_transaction(Now, const Marker&, RequestId);
    Effects delete_offsets(Now, const kafka::OffsetDeleteRequest&, RequestId);
    /// Answers with a DeleteGroupsResponse of one result. A share group's offsets must have been
    /// deleted before.
    Effects delete_group(Now, const std::string& id, RequestId);

    /// Positions as they are durable. With `require_stable`, those that an open transaction may
    /// change are refused with 88. `hidden` ones are as if never committed.
    kafka::OffsetFetchResponse::OffsetFetchResponseGroup fetch(
        const kafka::OffsetFetchRequest::OffsetFetchRequestGroup&, bool require_stable,
        const Offsets::Which& hidden = nullptr) const;
    /// Describes a classic group; with `as_classic` also a consumer group that passes_as_classic().
    kafka::DescribeGroupsResponse::DescribedGroup describe(const std::string& id, int16_t version,
                                                           bool as_classic = false) const;
    kafka::ConsumerGroupDescribeResponse::DescribedGroup consumer_describe(
        const std::string& id) const;
    kafka::ShareGroupDescribeResponse::DescribedGroup share_describe(const std::string& id) const;
    kafka::StreamsGroupDescribeResponse::DescribedGroup streams_describe(
        const std::string& id) const;
    std::vector<kafka::ListGroupsResponse::ListedGroup> list(const kafka::ListGroupsRequest&,
                                                             const base::KeyRange& = {}) const;

    /// Drops positions that have outlived the retention, and groups that have nothing left.
    Effects expire(Now, const base::KeyRange& = {});
    /// Drops positions: those of a topic that is gone.
    Effects drop(Now, const Offsets::Which&, const base::KeyRange& = {});
    /// The topic name that an offset belongs under, and that topic's id.
    struct Home {
        std::string name;
        base::TopicId id;
    };
    /// nullopt: the offset stays where it is.
    using NewHome = std::function<std::optional<Home>(const OffsetKey&, const OffsetCommitValue&)>;
    /// Moves offsets to another topic name. An offset that was committed there since is kept. One
    /// that is changing, or whose new key is, waits for a later call.
    Effects relocate(Now, const NewHome&, const base::KeyRange& = {});

    Effects persisted(Now, WriteId, kafka::ErrorCode);
    /// The write takes too long: whoever waits for it is told 15, and may find it done later.
    Effects overdue(Now, WriteId);
    /// Carries out what is due, or a part of it; nothing is before alarm().
    Effects tick(Now);
    base::InstantMs alarm() const { return alarms_.empty() ? no_alarm : alarms_.begin()->first; }
    /// The coordinator leaves: whatever waits is refused with `why`. Nothing may be called after.
    Effects end(Now, kafka::ErrorCode why);

    const AnyGroup* find(const std::string& id) const;
    /// Null also if the group is of another kind.
    template <class Kind>
    const Kind* find_kind(const std::string& id) const {
        const auto* group = find(id);
        return group == nullptr ? nullptr : std::get_if<Kind>(&group->kind());
    }
    const classic::Group* find_classic(const std::string& id) const {
        return find_kind<classic::Group>(id);
    }
    const consumer::Group* find_consumer(const std::string& id) const {
        return find_kind<consumer::Group>(id);
    }
    const share::Group* find_share(const std::string& id) const {
        return find_kind<share::Group>(id);
    }
    const streams::Group* find_streams(const std::string& id) const {
        return find_kind<streams::Group>(id);
    }
    /// Whether the group has staged changes that are not committed yet.
    bool is_writing(const std::string& id) const { return journals_.contains(id); }
    /// The number of groups, by the names of their type and state.
    std::map<std::pair<std::string_view, std::string_view>, size_t> counts() const;
    const Offsets& offsets() const { return offsets_; }
    size_t size() const { return groups_.size(); }
    WriteId last_write() const { return last_write_; }

  private:
    struct Entry {
        AnyGroup group;
        base::InstantMs alarm = no_alarm;  // as it stands in alarms_
    };
    struct Waiting {  // for records of its own: commits and deletions
        RequestId request = 0;
        Answer::Body response;
        std::string group;
        std::optional<AnyGroup> removed;  // comes back if its tombstone could not be written
        std::optional<TransactionEnd> end = {};
    };

    /// The changes of one turn of a group, and the effects that wait for them.
    struct Step {
        Changes changes;
        std::optional<AnyGroup> replaced;  // the group before, if the step changed its kind
        std::vector<WriteId> own_writes;   // of a classic group; their records are in `changes`
        Effects held;
    };
    /// A group's steps that are not committed. Only one write is in flight at a time, so that a
    /// write that fails leaves no gap in the log.
    struct Journal {
        std::deque<Step> steps;
        WriteId write = 0;  // 0: none in flight
        size_t steps_in_write = 0;
        bool overdue = false;  // requests are rejected and timers stand still until it ends
    };

    // journal.cc
    /// Ends a turn that concerned the members of this group only. Writes the turn's changes
    /// atomically, and holds back its effects until they and the group's earlier changes are
    /// committed. Changes that exceed a batch, or whose write fails, are undone together with all
    /// later ones, and their requests fail. `replaced`: the result of replace().
    void stage(const std::string& id, Turn&, std::optional<AnyGroup> replaced = std::nullopt);
    bool fits_in_batch(const Changes&) const;
    void hold(const std::string& id, Turn&, std::optional<AnyGroup> replaced);
    void write_next(const std::string& id, Turn&);
    void journal_persisted(const std::string& id, kafka::ErrorCode, Turn&);
    void journal_overdue(WriteId, Turn&);
    void undo(const std::string& id, std::deque<Step>, kafka::ErrorCode, Turn&);
    static void refuse_held(Step&, kafka::ErrorCode why, Turn&);
    bool is_stalled(const std::string& id) const;
    /// Answers with 15 if the group's write is overdue.
    template <class Response>
    bool reject_if_stalled(const std::string& id, RequestId to, Turn& turn) const {
        if (!is_stalled(id)) return false;
        turn.answer(to, Response{.error_code = kafka::ErrorCode::coordinator_not_available});
        return true;
    }

    // classic_requests.cc
    /// Calls `serve(group, turn)` with a classic or a consumer group, or else answers `unknown`.
    template <class Response, class Serve>
    Effects serve_classic(Now, const std::string& id, RequestId, Response unknown, Serve);

    // consumer_requests.cc
    void create_consumer_group(const kafka::ConsumerGroupHeartbeatRequest&, const Caller&, Turn&);
    void downgrade_if_due(const std::string& id, Turn&);

    // streams_requests.cc
    void create_streams_group(const kafka::StreamsGroupHeartbeatRequest&, const Caller&, Turn&);

    // share_requests.cc
    /// Answers with the result of `serve(group, turn)`. A new group is kept if that has changed it.
    template <class Serve>
    Effects serve_share(Now, const std::string& id, RequestId, bool may_create, Serve);

    template <class Kind>
    Kind* mutable_kind(const std::string& id) {
        const auto it = groups_.find(id);
        return it == groups_.end() ? nullptr : std::get_if<Kind>(&it->second.group.kind());
    }
    /// Replays a record of a kind that has several. A value replaces a group of another kind.
    template <class Kind, class KindRecord>
    void replay_into(KindRecord record, Now now) {
        const std::string id = record.group;
        if (find_kind<Kind>(id) == nullptr) {
            if (record.is_tombstone()) return;
            replace(id, AnyGroup(Kind(id, *config_, *cluster_)));
        }
        auto& group = std::get<Kind>(groups_.at(id).group.kind());
        group.replay(std::move(record));
        if (!group.is_vacant()) return;
        erase(id);
        keep_group_of_offsets(id, now);
    }
    /// Returns the group that had the id before, if any.
    std::optional<AnyGroup> replace(const std::string& id, AnyGroup);
    /// Why no group with staged changes can take this id now (14, 15, 81), or none.
    kafka::ErrorCode check_creation(const std::string& id, Now) const;
    bool lacks_memory_for(const std::string& id, Now now) const {
        return now.is_short_of_memory && !groups_.contains(id);
    }
    /// The message of error 69 for a request that needs a group of that type.
    std::string not_found_message(const std::string& id, std::string_view type) const;
    /// Creates an empty classic group if there is none of that id.
    AnyGroup& add(const std::string& id, Now);
    /// After an event of a group: notes whose the writes are, when it wants to be woken, and
    /// forgets it if it has never been more than a name.
    void settle(const std::string& id, Turn&);
    void set_alarm(const std::string& id, Entry&, base::InstantMs);
    void erase(const std::string& id);
    /// A copy, so that groups may be erased on the way.
    std::vector<std::string> ids_in(const base::KeyRange&) const;
    /// A group exists as long as it has positions.
    void keep_group_of_offsets(const std::string& id, Now);
    /// The same, and one that was no more than their group goes with the last of them.
    void offsets_changed(const std::string& id, Now);
    void transaction_ended(const TransactionEnd&, Now);
    kafka::ErrorCode check_commit(const kafka::OffsetCommitRequest&, int16_t version, Now);
    kafka::ErrorCode check_commit(const kafka::TxnOffsetCommitRequest&, int16_t version) const;
    /// Writes the positions of a commit that was checked, with `error`.
    template <class Request>
    Effects write_positions(Now, const Request&, RequestId, kafka::ErrorCode error, Producer,
                            base::TimestampMs expire_timestamp);
    /// Tombstones in writes of a bounded size; those of the group last. Returns the last write.
    WriteId bury(const std::vector<OffsetKey>&, std::vector<Record> of_group, Turn&);
    /// The group's parked offsets of topics that have been undeleted, by their keys to be.
    std::map<OffsetKey, const OffsetCommitValue*> unparked_offsets(const std::string& group) const;
    /// Parks the offset that a commit for `topic` would replace, if it is of another topic that can
    /// still be read or undeleted. A sweep skips offsets that are changing, so it may have missed
    /// it.
    std::optional<Offsets::Change> displaced_offset(const OffsetKey&,
                                                    const base::TopicId& topic) const;
    std::optional<AnyGroup> take(const std::string& id);

    const Config* config_;
    const Cluster* cluster_;
    std::map<std::string, Entry> groups_;
    Offsets offsets_;
    std::set<std::pair<base::InstantMs, std::string>> alarms_;
    std::set<std::string> unsettled_;  // groups in which requests may be parked
    WriteId last_write_ = 0;
    std::map<WriteId, std::string> owners_;  // writes of a group
    std::map<WriteId, Waiting> waiting_;     // our own
    std::map<std::string, Journal> journals_;
};

/// Responses that refuse all of a request.
kafka::OffsetCommitResponse refuse(const kafka::OffsetCommitRequest&, kafka::ErrorCode why);
kafka::TxnOffsetCommitResponse refuse(const kafka::TxnOffsetCommitRequest&, kafka::ErrorCode why);
kafka::OffsetFetchResponse::OffsetFetchResponseGroup refuse(
    const kafka::OffsetFetchRequest::OffsetFetchRequestGroup&, kafka::ErrorCode why);
share::HeartbeatResult refuse(const kafka::ShareGroupHeartbeatRequest&, kafka::ErrorCode why);
streams::HeartbeatResult refuse(const kafka::StreamsGroupHeartbeatRequest&, kafka::ErrorCode why);
/// A request of OffsetFetch versions up to 7, which ask for one group, in the form of later ones;
/// and the answer of that group in the form of the earlier.
kafka::OffsetFetchRequest in_groups(const kafka::OffsetFetchRequest&);
kafka::OffsetFetchResponse single_group(const kafka::OffsetFetchRequest& asked,
                                        kafka::OffsetFetchResponse::OffsetFetchResponseGroup);
/// Sets the error of everything in a commit's or deletion's response that had none. Any other
/// response is replaced by the error.
void refuse_all(Answer::Body&, kafka::ErrorCode why);

}  // namespace groups
