#include "tests/cluster_sim/checks.h"

#include "absl/strings/str_cat.h"
#include "common/base/contains.h"
#include "common/base/sim/exemption.h"
#include "common/metadata/partition_state.h"

namespace cluster_sim {

namespace {

using absl::StrCat;

constexpr InstantMs kCheckIntervalMs = 500;
constexpr InstantMs kReadMs = 100;
constexpr InstantMs kProgressMs = 20'000;
constexpr InstantMs kLagMaxMs = 30'000;  // replica.lag.time.max.ms
constexpr InstantMs kMaxRetransmitGapMs = 1600;
/// A restart, an election and a new epoch take some twenty syncs, one after the other.
constexpr InstantMs kSyncsToRecover = 25;
/// The longest probation, and the time to catch up.
constexpr InstantMs kRejoinMs = 330'000;

base::sim::Exemption only_sick_replicas_complete(
    "partitions stood still because only sick replicas had all committed records", 10);
/// A slow follower is dropped early only if two replicas remain. Otherwise it is as in Kafka.
base::sim::Exemption last_replica_waits(
    "partitions waited for replica.lag.time.max.ms to go on with a single replica", 5);
/// The controller does not wait for a broker that has a session before it moves a leadership.
base::sim::Exemption deposed_in_session(
    "runs with an old end offset from a leader that still had its session", 10);
/// The judge can't tell whose links are bad if that is true of the majority of the brokers.
base::sim::Exemption sick_majority(
    "partitions kept a leader with a sick network among sick brokers", 1);
/// TCP's retransmissions may keep missing the moments in which a link is up.
base::sim::Exemption unlucky_retransmissions(
    "runs in which flapping links silenced only some brokers", 1);
/// With several faults, or with random losses, the two runs soon part, and either may be unlucky.
base::sim::Exemption unlucky_outages(
    "longer outages with the defences under overlapping faults or losses", 15);
/// Clients reach every machine, so such a partition would serve until Kafka's longer session ends.
base::sim::Exemption shorter_session(
    "longer outages of a single replica because the session is shorter", 10);

/// A machine with a slow disk counts as working: it has to be enough for a majority.
std::set<int> working_machines(const Scenario& scenario, InstantMs now) {
    std::set<int> working;
    for (int id = 0; id < scenario.machines(); ++id) working.insert(id);
    for (const Fault& fault : scenario.faults) {
        if (!fault.lasts_at(now) || fault.kind == Fault::slow_disk) continue;
        for (const int id : fault.targets) working.erase(id);
        for (const int id : fault.peers) working.erase(id);
    }
    return working;
}

InstantMs progress_bound_ms(const Scenario& scenario, InstantMs from, InstantMs to) {
    InstantMs sync_ms = 0;
    for (const Fault& fault : scenario.faults)
        if (fault.kind == Fault::slow_disk && fault.start_ms <= to &&
            fault.start_ms + fault.length_ms >= from)
            sync_ms = std::max(sync_ms, fault.amount);
    return kProgressMs + kSyncsToRecover * sync_ms;
}

/// Invariant 3.
class ProgressCheck {
  public:
    explicit ProgressCheck(Cluster& cluster) : cluster_(cluster) {}

    Violation check() {
        const Scenario& scenario = cluster_.scenario();
        const auto working = working_machines(scenario, cluster_.now());
        if (std::exchange(working_, working) != working) since_ = cluster_.now();
        if (2 * count_working(scenario.voters) <= std::ssize(scenario.voters)) return std::nullopt;
        for (size_t i = 0; i < scenario.topics.size(); ++i)
            if (auto violation = check_topic(i)) return violation;
        return std::nullopt;
    }

  private:
    int64_t count_working(const std::vector<int>& ids) const {
        return std::ranges::count_if(ids, [this](int id) { return working_.contains(id); });
    }

    Violation check_topic(size_t index) {
        const Topic& topic = cluster_.scenario().topics[index];
        const int64_t replicas = count_working(topic.replicas);
        const InstantMs acknowledged_at = cluster_.producer(index).acknowledged().back().at;
        const InstantMs from = std::max(since_, cluster_.since_start(acknowledged_at));
        const InstantMs now = cluster_.now();
        const InstantMs overdue_ms = now - from - progress_bound_ms(cluster_.scenario(), from, now);
        if (replicas < topic.min_isr || overdue_ms <= 0) return std::nullopt;
        const auto* row = cluster_.row(index);
        const bool has_candidate = row && count_working(metadata::plain_ids(row->isr)) +
                                                  count_working(metadata::plain_ids(row->elr)) >
                                              0;
        if (!has_candidate && replicas < std::ssize(topic.replicas))
            return exempt(index, only_sick_replicas_complete);
        if (replicas == 1 && topic.replicas.size() > 1 && overdue_ms <= kLagMaxMs)
            return exempt(index, last_replica_waits);
        if (row && is_among_sick_networks(row->leader.value)) return exempt(index, sick_majority);
        return StrCat("3: t", index, " has acknowledged nothing from ", from, " to ", now);
    }

    bool is_among_sick_networks(int leader) const {
        const Scenario& scenario = cluster_.scenario();
        std::set<int> sick;
        for (const Fault& fault : scenario.faults)
            if (fault.is_of_links() && fault.lasts_at(cluster_.now()))
                sick.insert(fault.targets.begin(), fault.targets.end());
        std::erase_if(sick, [&](int id) { return id >= scenario.brokers; });
        return sick.contains(leader) && 2 * std::ssize(sick) > scenario.brokers;
    }

    Violation exempt(size_t topic, base::sim::Exemption& exemption) {
        if (exempted_.emplace(topic, &exemption).second) exemption.apply();
        return std::nullopt;
    }

    Cluster& cluster_;
    std::set<int> working_;
    InstantMs since_ = 0;
    std::set<std::pair<size_t, const base::sim::Exemption*>> exempted_;
};

bool is_in_full_strength(Cluster& cluster) {
    for (size_t i = 0; i < cluster.scenario().topics.size(); ++i) {
        const auto* row = cluster.row(i);
        const InstantMs acknowledged_at =
            cluster.since_start(cluster.producer(i).acknowledged().back().at);
        if (!row || row->isr.size() < row->replicas.size() ||
            acknowledged_at < cluster.scenario().faults_end_ms() + kCheckIntervalMs)
            return false;
    }
    return true;
}

/// Runs `work` on the broker's shard, and then lets some time pass.
void with_partition(Cluster& cluster, int id, size_t index,
                    const std::function<void(const replication::Partition&)>& work) {
    Broker& broker = *cluster.machine(id).broker();
    broker.shard().post([&] {
        const auto partition = broker.partitions().find({cluster.producer(index).topic(), 0});
        CHECK(partition.ok()) << partition.error().message;
        work(**partition);
    });
    cluster.run_until(cluster.now() + kReadMs);
}

/// The record with sequence number n has offset n. `sequences` begin at offset `start`.
Violation check_records(const Producer& producer, base::Offset start,
                        const std::vector<int32_t>& sequences, const std::string& place) {
    const base::Offset end = start + std::ssize(sequences);
    if (end != std::ssize(producer.acknowledged()))
        return StrCat("1: ", place, " ends at ", end, ", but acknowledged ",
                      producer.acknowledged().size());
    for (base::Offset offset = start; offset < end; ++offset)
        if (sequences[static_cast<size_t>(offset - start)] != offset ||
            producer.acknowledged()[static_cast<size_t>(offset)].offset != offset)
            return StrCat("2: record ", offset, " is out of place in ", place);
    return std::nullopt;
}

/// Invariants 1 and 2, for a consumer that also reads from the bucket.
Violation check_consumer(Cluster& cluster, size_t index) {
    constexpr InstantMs patience_ms = 30'000;
    const Producer& producer = cluster.producer(index);
    std::vector<int32_t> sequences;
    for (InstantMs progress_at = cluster.now(); sequences.size() < producer.acknowledged().size() &&
                                                cluster.now() - progress_at < patience_ms;)
        with_partition(cluster, cluster.row(index)->leader.value, index, [&](const auto& leader) {
            const size_t before = sequences.size();
            consume(leader, sequences);
            if (sequences.size() > before) progress_at = cluster.now();
        });
    return check_records(producer, 0, sequences, StrCat("t", index, " at a consumer"));
}

/// Invariants 1 and 2.
Violation check_logs(Cluster& cluster, size_t index) {
    const Producer& producer = cluster.producer(index);
    const Topic& topic = cluster.scenario().topics[index];
    if (!producer.is_idle()) return StrCat("3: t", index, " does not acknowledge its last records");
    for (const int id : topic.replicas) {
        Violation violation = StrCat("3: broker ", id, " does not respond");
        with_partition(cluster, id, index, [&](const replication::Partition& replica) {
            violation =
                check_records(producer, topic.is_tiered ? replica.log().start() : 0,
                              local_sequences(replica), StrCat("t", index, " on broker ", id));
        });
        if (violation) return violation;
    }
    return topic.is_tiered ? check_consumer(cluster, index) : std::nullopt;
}

/// Invariant 7.
Violation check_end_offsets(const Cluster& cluster) {
    const auto& stale_ends = cluster.watcher().stale_ends();
    for (const auto& stale : stale_ends)
        if (!stale.had_session)
            return StrCat("7: broker ", stale.broker, " returned an old end offset at ",
                          cluster.since_start(stale.at));
    if (!stale_ends.empty()) deposed_in_session.apply();
    return std::nullopt;
}

Violation check_leaders_stayed(Cluster& cluster) {
    const Fault& fault = cluster.scenario().faults.front();
    for (size_t i = 0; i < cluster.scenario().topics.size(); ++i) {
        if (cluster.row(i)->leader_epoch == 0) continue;
        if (fault.kind != Fault::cut || fault.on_ms == 0 || fault.off_ms > kMaxRetransmitGapMs)
            return StrCat("5: the leader of t", i,
                          " has changed, although all brokers fared alike");
        unlucky_retransmissions.apply();
        break;
    }
    return std::nullopt;
}

/// Invariant 6.
Violation compare_outages(const Scenario& scenario, const std::vector<InstantMs>& with,
                          const std::vector<InstantMs>& without) {
    constexpr InstantMs margin_ms = 5000;
    const Fault& first = scenario.faults.front();
    for (size_t i = 0; i < with.size(); ++i) {
        if (with[i] <= without[i] + without[i] / 4 + margin_ms) continue;
        if (scenario.faults.size() > 1 || first.kind == Fault::lossy) unlucky_outages.apply();
        else if (first.kind == Fault::cut && scenario.topics[i].replicas.size() == 1)
            shorter_session.apply();
        else
            return StrCat("6: t", i, " was out for ", with[i], " ms, and without the defences for ",
                          without[i]);
        break;
    }
    return std::nullopt;
}

std::vector<InstantMs> outages_of(const Cluster& cluster, uint64_t& total_ms) {
    std::vector<InstantMs> outages;
    for (size_t i = 0; i < cluster.scenario().topics.size(); ++i) {
        outages.push_back(cluster.outage_ms(i));
        total_ms += static_cast<uint64_t>(outages.back());
    }
    return outages;
}

}  // namespace

Violation run_and_check(Cluster& cluster, Defences defences) {
    const Scenario& scenario = cluster.scenario();
    ProgressCheck progress(cluster);
    while (!is_in_full_strength(cluster)) {
        cluster.run_until(cluster.now() + kCheckIntervalMs);
        if (defences == Defences::on)
            if (auto violation = progress.check()) return violation;
        if (cluster.now() > scenario.faults_end_ms() + kRejoinMs)
            return "4: not all replicas have rejoined";
    }
    cluster.stop_producing();
    cluster.run_until(cluster.now() + 5000);
    for (size_t i = 0; i < scenario.topics.size(); ++i)
        if (auto violation = check_logs(cluster, i)) return violation;
    if (auto violation = check_end_offsets(cluster)) return violation;
    if (defences == Defences::on && scenario.is_shared_by_all) return check_leaders_stayed(cluster);
    return std::nullopt;
}

Violation run_seed(uint64_t seed, bool trace, Totals& totals) {
    return run_scenario(draw_scenario(seed), seed, trace, totals);
}

Violation run_scenario(Scenario scenario, uint64_t seed, bool trace, Totals& totals) {
    std::map<Defences, std::vector<InstantMs>> outages;
    for (const Defences defences : {Defences::on, Defences::off}) {
        const bool is_on = defences == Defences::on;
        if (trace) std::printf("with the defences %s\n", is_on ? "on" : "off");
        Cluster cluster(scenario, defences, seed, trace);
        if (const auto violation = run_and_check(cluster, defences))
            return StrCat(*violation, is_on ? "" : " (defences off)", "; ",
                          describe(cluster.scenario()));
        scenario = cluster.scenario();  // the second run hits the same machines
        outages[defences] =
            outages_of(cluster, is_on ? totals.outage_ms : totals.outage_without_defences_ms);
        totals.simulated_ms += static_cast<uint64_t>(cluster.now());
        for (size_t i = 0; i < scenario.topics.size(); ++i)
            totals.acknowledged += cluster.producer(i).acknowledged().size();
    }
    totals.faults += scenario.faults.size();
    const auto violation = compare_outages(scenario, outages[Defences::on], outages[Defences::off]);
    return violation ? Violation(StrCat(*violation, "; ", describe(scenario))) : std::nullopt;
}

}  // namespace cluster_sim
