#pragma once
#include <cstdint>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/backoff.h"
#include "common/base/pace.h"
#include "common/base/probation.h"
#include "common/metadata/log_report.h"
#include "replication/replica/local_log.h"
#include "replication/replica/message.h"
#include "replication/replica/types.h"

namespace replica {

struct Options {
    /// acks=all means "on the disk of every in-sync replica"; false (write.caching): "in its
    /// memory".
    bool durable = true;
    /// A follower that has not been at the leader's end for so long leaves the ISR
    /// (replica.lag.time.max.ms).
    InstantMs lag_max_ms = 30'000;
    /// And sooner one that no stream leads to: only the way between the two may be cut, and then
    /// the controller does not notice.
    InstantMs lost_max_ms = 3'000;
    /// So long a high watermark waits for a follower that is about to join the ISR; it could never
    /// catch up with one that always runs ahead.
    InstantMs join_wait_ms = 500;
    /// Unanswered, an Attach or a proposal is sent again after this.
    InstantMs retry_ms = 1'000;
    /// The minimum delay of an acknowledgement that is late (replica.slow.threshold.ms, see
    /// base::Pace). 0: none is.
    InstantMs slow_ms = 500;
    /// A follower leaves the ISR once it has been late for at least this long,
    InstantMs slow_for_ms = 2'000;
    /// and stays out until it has not been late for such a period.
    base::Backoff probation{10'000, 300'000};
    /// After a longer time without an event, this process was probably paused.
    InstantMs max_pause_ms = 1'000;
};

/// A change of the ISR, for the controller (AlterPartition). It is no longer recovering with it.
struct Proposal {
    struct Member {
        BrokerId id = kNobody;
        int64_t broker_epoch = -1;  // of the process that is in sync (KIP-903)

        bool operator==(const Member&) const = default;
    };
    uint64_t number = 0;  // names it in the answer; stays when it is sent again
    LeaderEpoch epoch = -1;
    int32_t version = -1;  // of the row that it changes: taken only if that is still the newest
    int64_t broker_epoch = -1;  // of the leader
    /// Without the leader, if it resigns: then the ISR as it is but for itself, and one of those or
    /// of the ELR is to lead.
    std::vector<Member> isr;

    bool operator==(const Proposal&) const = default;
};

/// The state of this replica's log, for the controller (ReportLogs).
struct Report {
    enum Kind {
        contents,   // `log` has them
        offline,    // it can't be opened, or has failed
        incomplete  // it may lack committed records, though the row has it in the ISR or the ELR
    };
    Kind kind = contents;
    int64_t broker_epoch = -1;
    LeaderEpoch epoch = -1;  // of the row
    metadata::LogReport log = {};
    bool corrupt = false;  // see Replica::set_damaged

    bool operator==(const Report&) const = default;
};

/// What the controller said to a proposal.
enum class Answer {
    taken,       // 0, 108: the row follows with the metadata
    ineligible,  // 107
    stale,       // 3, 42, 74, 77, 95, 100, 102: the row has changed, perhaps by the same proposal
    unknown      // 41, 55, or none: it may have been taken, and may still be
};

struct Outgoing {
    BrokerId to = kNobody;
    Message message;
};

/// A follower that joined or left the ISR, by the row that is in force.
struct IsrChange {
    BrokerId id = kNobody;
    Cause why = Cause::caught_up;  // that one: it joined
    /// Of one that fell behind or was disconnected: how long ago it had all records, when the
    /// leader proposed to go on without it.
    InstantMs behind_ms = 0;

    bool operator==(const IsrChange&) const = default;
};

/// Who led in the epoch before.
struct Predecessor {
    BrokerId id = kNobody;
    std::optional<Cause> gone;  // nothing: it could have led on

    bool operator==(const Predecessor&) const = default;
};

/// What the shell owes after an event, in this order.
struct Effects {
    /// A new epoch or no role any more. Produces that wait fail with 6, streams end; a leader notes
    /// the begin of its epoch in the log before anything else; whatever a restart has left unsynced
    /// is synced.
    bool role_changed = false;
    /// With a role in a new epoch, if somebody led before as far as this replica knows.
    std::optional<Predecessor> predecessor;
    /// Leaders only, and of this epoch: who leads anew begins with the ISR of its row.
    std::vector<IsrChange> isr_changes;
    /// The ISR has become too small: acks=all that wait are answered with 20.
    bool too_few_in_sync = false;
    std::optional<Cut> cut;
    /// The leader has deleted what is before: the log starts here now.
    std::optional<Offset> start;
    /// A peer's purged offset is higher: the log takes it.
    std::optional<Offset> purged;
    /// Moved here: what waited for it is complete, followers and checkpoints are to be told.
    std::optional<Offset> high_watermark;
    /// The records of the Offer are the next: append them as they are, then call taken().
    bool append = false;
    std::optional<Proposal> propose;
    /// To be retried until the controller has it.
    std::optional<Report> report;
    /// Streams of records to these followers end. (One begins with an AttachReply that accepts.)
    std::vector<BrokerId> detached;
    std::vector<Outgoing> send;
};

/// One replica of one partition: who leads, who is in sync, how far the data is safe. Pure: events
/// in, effects out; no clock, disk or network. The rules are Kafka's (KIP-101, 279, 497, 841, 903,
/// 966), with records pushed to followers and acknowledged instead of fetched, and:
///
///  - The safe end of a replica is what it has on disk, or with write.caching in memory. The high
///    watermark is the smallest safe end of the maximal ISR, which may be larger than the row's:
///    all who are in it by a proposal that may have been taken, or may yet be.
///  - It stands still while the row's ISR is smaller than min.insync.replicas. Then whoever leaves
///    the ISR still holds everything that is committed, and may lead (the ELR).
///  - Only the row shrinks the maximal ISR, never an answer: a copy of what was refused may be
///    taken yet. What the controller has refused is followed by a proposal of the ISR as it is,
///    which makes a new row.
///  - Nobody counts but in the process that the metadata knows: a process that came back may have
///    lost what the one before it had acknowledged.
class Replica {
  public:
    /// Which process of which broker this is. An epoch of -1: not registered yet.
    struct Self {
        BrokerId id = kNobody;
        int64_t epoch = -1;
    };
    /// `log` outlives this. `high_watermark`: as stored before the restart.
    Replica(Self, Options, const LocalLog& log, Offset high_watermark);

    // ---------------------------------------------------------------------------- the metadata
    /// Follows an image; images come in their order. To be told when the row, the minimum or one of
    /// these brokers has changed. Nothing happens as long as they don't know this process.
    Effects assign(const Assignment&, InstantMs now);
    /// Whether the assignment should wait, because it moves the leadership between two live
    /// brokers. The leader waits until its successor holds the log up to `acknowledged`, and
    /// appends no more meanwhile. The successor follows on until the leader has stepped down.
    bool awaits_handover(const Assignment&, Offset acknowledged) const;
    /// This process was registered anew.
    Effects registered(int64_t epoch);
    Effects set_options(const Options&, InstantMs now);
    Effects answered(uint64_t proposal, Answer, InstantMs now);

    // ------------------------------------------------------------------------- this broker's log
    /// Its end, its start or its synced end moved.
    Effects log_moved(InstantMs now);
    Effects cut_done(InstantMs now);
    /// A write or a sync failed. No part in anything until the process starts anew; it resigns.
    Effects log_failed(InstantMs now);
    /// Whether it can do its part, as it can at first. One that can't leads only until another one
    /// does, for which it asks (it resigns), and follows nobody.
    Effects set_fit(bool, InstantMs now);
    /// Whether its disk takes nothing more, though what is there is whole. It follows nobody until
    /// there is room; as the leader it resigns while enough are in sync without it.
    Effects set_full(bool, InstantMs now);
    /// A part of its log is not what was written, or all is whole again. It goes on as it is, but
    /// where enough are in sync without it, it is not: a follower leaves the ISR, a leader resigns.
    /// Elsewhere it stays, as it has all the rest, and all that is new: damage stops no produces.
    Effects set_damaged(bool, InstantMs now);
    /// Whether its disk is much slower than those of other brokers, or the controller has demoted
    /// its broker. As with damage, but at least two others must remain in sync.
    Effects set_slow(bool, InstantMs now);

    // ------------------------------------------------------------------------------ as the leader
    Effects attach(const Attach&, InstantMs now);
    Effects acknowledged(const Acknowledgement&, InstantMs now);
    /// The stream to it broke: records sent may be lost.
    Effects follower_lost(BrokerId);
    /// What goes before records that begin at `from`; for a follower that is attached.
    Offer offer(BrokerId to, Offset from) const;
    /// The next offers carry this time, and each follower returns it while it still follows.
    void probe_followers(InstantMs now) { std::get<Leader>(role_).probe = now; }
    /// Whether all who may be in the ISR have returned a probe of that time or a later one. Then
    /// none of them led at that time. Leaders only.
    bool is_confirmed_since(InstantMs) const;

    // ---------------------------------------------------------------------------- as a follower
    Effects attach_answered(const AttachReply&, InstantMs now);
    Effects offered(const Offer&, InstantMs now);
    /// The records of that Offer, if there were any, are in the log.
    Effects taken(const Offer&);
    /// The stream to the leader broke, or stands anew.
    Effects leader_lost(InstantMs now);

    /// Every few hundred milliseconds.
    Effects tick(InstantMs now);
    /// Whether tick() has nothing to do before the next event, however much time passes.
    bool at_rest() const;

    // ---------------------------------------------------------------------------------- state
    bool leading() const { return std::holds_alternative<Leader>(role_); }
    /// Leading, or to follow whoever leads.
    bool has_role() const { return !std::holds_alternative<Idle>(role_); }
    /// A follower that has been accepted: its log is a part of its leader's.
    bool following() const;
    /// How far a follower's log is behind what its leader says is committed.
    Offset lag() const;
    /// Leading with |ISR| >= min(min.insync.replicas, replicas): acks=all may be taken. (19)
    bool enough_in_sync() const;
    const Row& row() const { return row_; }
    LeaderEpoch epoch() const { return row_.epoch; }
    /// Everything before is committed, and may be read. It never goes back, but where an unclean
    /// election cut the log.
    Offset high_watermark() const { return high_watermark_; }
    /// Leading, and nobody else may be in the ISR: what is committed depends on this log alone.
    bool alone() const;
    /// Everything before was deleted for good: whoever may lead next has deleted it, too. -1 where
    /// that is not known: not leading, or with too few in sync, as then others than the ISR may
    /// lead.
    Offset low_watermark() const;
    /// Up to where all replicas have compacted their logs. -1 where that is not known: a leader
    /// lacks a follower, or a follower has not been told since it attached and since the replicas
    /// changed.
    Offset compacted() const;
    /// Whether a new leader knows a high watermark of its own epoch; ListOffsets answers 78 before.
    bool knows_committed() const;
    /// Leading still, though it has asked that another one does: that one may lead already, and
    /// have a higher high watermark.
    bool resigns() const;
    /// Resigning because it is slow.
    bool demoted() const { return slow_ && resigns(); }
    /// The followers of a leader that none of them keeps up with, if that holds up acks=all. Only
    /// the controller can tell whose fault that is. Each comes with its lag.
    std::vector<std::pair<BrokerId, InstantMs>> trailing_followers(InstantMs now) const;
    /// Whether a log that was incomplete has caught up, or is the partition's log by election.
    bool log_is_complete() const;
    /// Where this leader's epoch began. Leaders only.
    Offset epoch_start() const { return std::get<Leader>(role_).epoch_start; }
    /// All who may be in the ISR. Leaders only.
    std::vector<BrokerId> maximal_isr() const;
    bool attached(BrokerId) const;
    /// As far as a follower is known to have the log, in this epoch; -1: not known.
    std::pair<Offset, Offset> held_and_synced(BrokerId) const;

  private:
    /// A leader's view of another replica.
    struct Peer {
        BrokerId id = kNobody;
        bool in_isr = false;    // by the row
        bool proposed = false;  // may be in it, by a proposal
        bool attached = false;
        bool left = false;                // because it can't do its part
        bool damaged = false;             // as it said last
        bool slow_disk = false;           // likewise
        std::optional<IsrChange> leaves;  // by the proposal that is pending
        int64_t broker_epoch = -1;        // that attached last
        uint64_t session = 0;             // the newest
        Offset held = -1;
        Offset synced = -1;
        Offset start = kNotTold;
        Offset compacted = 0;
        InstantMs probe = 0;  // the last that it returned
        /// When it was last known to have all there was. To find that out, the end of the log is
        /// marked now and then, and the time: it had all there was then once it gets there.
        std::optional<InstantMs> caught_up;
        Offset mark = 0;
        InstantMs marked_at = 0;
        base::Pace pace = {};
        base::Probation probation = {};  // runs while it counts as slow by its pace

        std::optional<InstantMs> lost_at = {};  // when it last went away while it counted as slow

        bool is_slow() const { return slow_disk || probation.running(); }
    };
    struct Pending {
        Proposal proposal;
        InstantMs sent_at = 0;
    };
    struct Leader {
        Offset epoch_start = 0;
        Offset end = 0;  // as the log was when it last moved
        std::vector<Peer> peers;
        std::optional<Pending> pending;  // at most one, sent again until the row answers
        InstantMs propose_from = 0;      // not before
        InstantMs timed_at = 0;          // the followers, last
        InstantMs probe = 0;
    };
    struct Follower {
        enum State { asking, cutting, following };
        State state = asking;
        uint64_t session = 0;
        InstantMs asked_at = 0;
        int late_replies = 0;  // came after the next Attach was sent; each doubles the wait
        Offset reported = 0;   // the leader's high watermark
        Offset told_held = -1;
        Offset told_synced = -1;
        Offset told_start = -1;
        Offset told_compacted = -1;
        Offset told_purged = -1;
        InstantMs probe = 0;
        InstantMs told_probe = 0;
        Offset compacted = kNotTold;  // by all
        bool released = false;        // the leader has ended its epoch
        bool lost = false;            // the stream broke, and no Attach was accepted since
    };
    struct Idle {};  // no replica, no leader, not registered, not fit, full, or failed

    // replica.cc
    void take_role(Effects&, InstantMs now);
    void step_aside(Effects&);
    void fitness_changed(Effects&, InstantMs now);
    void impairment_changed(Effects&, InstantMs now);
    bool fit() const { return fit_ && !failed_; }
    bool may_follow() const { return fit() && !full_; }
    /// Whether another one should lead in its place, where it is named as the leader.
    bool gives_up() const {
        return !fit() || unverified_ || (full_ && row_.isr.size() > least_in_sync());
    }
    size_t least_in_sync() const;
    const Broker* known(BrokerId) const;
    /// Whether the broker's registration is still that one.
    bool is_process(BrokerId, int64_t epoch) const;
    /// Why the metadata lets it lead and be in sync no more; nothing: it does.
    std::optional<Cause> gone(BrokerId) const;

    // leader.cc
    void lead(InstantMs now);
    void follow_row(Leader&, bool changed, Effects&);
    void detach(Peer&, Effects&);
    struct Verdict {
        bool early = false;  // the follower knows more of the metadata: it waits
        AttachReply reply;
    };
    Verdict judge(const Attach&) const;
    bool must_copy_again(const Attach&) const;
    void take(const Attach&, Effects&, InstantMs now);
    void progressed(Leader&, Peer&, InstantMs now);
    Offset safe_end(const Peer& p) const { return options_.durable ? p.synced : p.held; }
    /// Whether its log starts where this one does, as far as it tells.
    bool has_deleted(const Peer& p) const { return p.start == kNotTold || p.start >= log_.start(); }
    Offset own_safe_end() const { return options_.durable ? log_.synced() : log_.end(); }
    void advance(Leader&, Effects&, InstantMs now);
    bool awaited(const Peer&, InstantMs now) const;

    // in_sync.cc
    bool may_join(const Leader&, const Peer&) const;
    InstantMs lag_ms(const Leader&, const Peer&, InstantMs now) const;
    bool lags(const Leader&, const Peer&, InstantMs now) const;
    bool belongs(const Leader&, const Peer&, InstantMs now) const;
    bool is_intact_member(const Leader&, const Peer&, InstantMs now) const;
    bool can_spare_the_damaged(const Leader&, InstantMs now) const;
    IsrChange leaving(const Leader&, const Peer&, InstantMs now) const;
    IsrChange left(const Peer&) const;
    void review(Leader&, Effects&, InstantMs now);
    Proposal proposal_of(const std::vector<BrokerId>& isr);
    void propose(Leader&, const std::vector<BrokerId>& isr, Effects&, InstantMs now);
    void send_again(Leader&, Effects&, InstantMs now);
    void resign(Effects&, InstantMs now);

    // pace.cc
    size_t min_fast_replicas() const;
    bool others_have(const Leader&, const Peer&, Offset end) const;
    void time_followers(Leader&, InstantMs now);
    bool stays_for_its_rack(const Leader&, const Peer&, InstantMs now) const;
    void judge_pace(const Leader&, Peer&, InstantMs now) const;
    void forget_pace(Peer&, InstantMs now) const;
    bool can_spare_the_slow(const Leader&, InstantMs now) const;

    // handover.cc
    bool leader_hands_over(const Assignment&) const;

    // follower.cc
    void ask(Follower&, Effects&, InstantMs now);
    Attach attach_in(uint64_t session) const;
    void leave(Effects&);
    void cut(Follower&, Cut, Effects&);
    void start_at(Offset, Effects&);
    void keep_up(Follower&, Effects&);

    // report.cc
    bool has_future_epoch() const;
    void verify(const Row& before);
    void report(Effects&) const;

    Self self_;
    Options options_;
    const LocalLog& log_;
    bool failed_ = false;
    bool fit_ = true;
    bool full_ = false;
    bool damaged_ = false;
    bool slow_ = false;
    /// The log is incomplete, and the controller may still count on it. It does not lead until it
    /// has been out of the ISR and the ELR: followers would truncate to what is left of it.
    bool unverified_;
    const Offset recovered_end_;  // of the log, when it was opened
    bool log_reports_ = false;
    bool role_awaits_cut_ = false;  // see LocalLog::reversal_cut

    Row row_;
    int min_isr_ = 1;
    std::map<BrokerId, Broker> brokers_;
    Offset high_watermark_;
    std::variant<Idle, Leader, Follower> role_;
    std::vector<Attach> early_;  // of each follower at most one
    uint64_t sessions_ = 0;
    uint64_t proposals_ = 0;
    std::optional<std::pair<int32_t, InstantMs>> resigned_;  // which row's leadership, and when
};

/// For a replica whose log can't be opened; nothing if the controller knows already.
std::optional<Report> offline_report(const Assignment&, Replica::Self);

}  // namespace replica
