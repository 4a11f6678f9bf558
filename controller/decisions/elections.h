#pragma once
#include <cstdint>
#include <functional>
#include <vector>

#include "common/kafka/messages/elect_leaders.h"
#include "controller/decisions/broker_ids.h"
#include "controller/decisions/decision.h"

namespace controller {

using Alive = std::function<bool(base::BrokerId)>;

/// The options of topics that elections go by. Looks each topic's up once where it has none of its
/// own, as a decision may touch thousands of topics.
class TopicRules {
  public:
    explicit TopicRules(const State&);

    /// min.insync.replicas, which may be larger than the partition has replicas.
    int min_isr(const metadata::Topic&) const;
    /// The number of in-sync replicas that the partition needs for acks=all.
    size_t min_isr_in_force(const metadata::Topic&, const metadata::Partition&) const;
    /// Whether a replica may lead that perhaps lacks acknowledged records.
    bool unclean_elections(const metadata::Topic&) const;
    /// Whether a partition's recovery after an unclean election can be written down.
    bool records_recovery() const { return records_recovery_; }
    /// Whether replicas report their logs, and elections go by that.
    bool elects_by_logs() const { return elects_by_logs_; }
    /// The replicas whose log report is about to come: their brokers are active or starting.
    BrokerIds pending_reports(const metadata::Partition&, const Alive&) const;
    /// See metadata::Broker.
    bool has_new_disk(base::BrokerId) const;
    /// See metadata::drained.
    bool drained(base::BrokerId) const;

  private:
    const metadata::Image& image_;
    config::ConfigView configs_;
    int min_isr_;
    bool unclean_;
    bool records_recovery_;
    bool elects_by_logs_;
};

enum class Election { clean, preferred, unclean };

/// How a partition is to change, before its elections: begins as it is.
struct Change {
    explicit Change(const metadata::Partition& p)
        : replicas(p.replicas),
          isr(p.isr),
          adding(p.adding_replicas),
          removing(p.removing_replicas),
          offline(p.offline_replicas),
          corrupt(p.corrupt_replicas),
          log_reports(p.log_reports),
          recovering(p.recovering),
          pinned(p.pinned),
          move(p.move) {}

    std::vector<base::BrokerId> replicas, isr, adding, removing, offline, corrupt;
    std::vector<metadata::LogReport> log_reports;
    bool recovering;
    bool pinned;
    metadata::MoveReason move;
    /// A broker that may have lost what it had not synced: it leaves the ELR too.
    base::BrokerId unclean = metadata::kNoBroker;
    /// That broker has nothing at all any more: it isn't the last known leader either.
    bool blank = false;
    Election election = Election::clean;
};

/// Where a change leads (KIP-966): a reassignment is completed once those that are added are in
/// sync and |ISR| stays at min.insync.replicas without those that go; whoever leaves an ISR that is
/// smaller than that joins the ELR, which is empty otherwise; and somebody is elected:
///   1. with Election::preferred the first replica, if it is in the ISR or the ELR and alive;
///   2. who leads now, if in the ISR or the ELR and alive;
///   3. the first replica in the ISR that is alive, or else in the ELR;
///   4. the longest log, once enough replicas have reported: see elect_by_logs. Below
///      metadata.version 7 instead, and unclean: with ISR and ELR empty the last known leader if
///      alive; or with Election::unclean the last known leader, or else the first replica that is
///      alive, but one whose disk is new only where there is no other;
///   5. nobody.
/// An offline replica is never elected.
/// While somebody in the ISR is alive who isn't drained, those who are count as not eligible.
/// An unclean leader is alone in the ISR, with nobody in the ELR, and the partition is recovering.
/// The leader epoch rises with a change of leader and where a reassignment ends a replica.
metadata::Partition decide(const metadata::Partition&, Change, const metadata::Topic&,
                           const TopicRules&, const Alive&);

/// Appends the record that makes `from` to `to`, if they differ.
void append_change(Records&, const base::TopicId&, const metadata::Partition& from,
                   const metadata::Partition& to);

/// A broker that comes or goes.
struct Shift {
    base::BrokerId broker = metadata::kNoBroker;
    enum Kind {
        joins,           // may lead from now on: where nobody leads or who is drained, an election
        leaves,          // leaves all ISRs; may lead no more
        leaves_unclean,  // and the ELRs, but of partitions that have no other replica
        leaves_blank     // and is no last known leader: its disk is another one
    } kind = joins;
    bool keeps_leaders = false;  // partitions that would be left without a leader stay as they are
};

/// The place at which shift() continues, so that a shift in steps reads each topic only twice.
struct ShiftPosition {
    bool at_leaders = true;  // the partitions that the broker leads come before those it follows
    std::string topic;
};

/// The changes of all partitions that follow from it, where the caller adds the broker's own
/// record; `most` at most, those it leads first. Looks at every partition once.
Records shift(const State&, const Shift&, size_t most = SIZE_MAX);
/// The same from `position` on. If more changes may follow, `position` is moved to them.
Records shift(const State&, const Shift&, size_t max_records, ShiftPosition& position);

/// Also counts those of topics that can be undeleted.
bool has_replicas(const metadata::Image&, base::BrokerId);

/// Whether it leads any partition.
bool leads(const metadata::Image&, base::BrokerId);

/// Elects leaders of partitions, or of all (KIP-460), each on its own: 3 if unknown, 84 if the
/// preferred one leads already or is drained, or (unclean) anybody leads, 80 and 83 if who should
/// lead can't; 5 while log reports are about to come; 42 for a kind of election that there is not.
/// Where all are asked for, those with 84 are left out.
Decision<kafka::ElectLeadersResponse> elect_leaders(const State&,
                                                    const kafka::ElectLeadersRequest&);

/// The image that a decision's own records make of the one that it is made from.
metadata::ImagePtr replayed(const State&, const Records&);

/// For decisions that change the rules of elections: adds to their records what follows. Partitions
/// forget an ELR that their ISR, now large enough, has no need of, and those without a leader get
/// one if their log reports now allow it.
void review_partitions(const State&, Records&);

}  // namespace controller
