#pragma once
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/sim/world.h"
#include "controller/decisions/links.h"
#include "controller/decisions/testing.h"

namespace controller::sim {

/// The decisions on one link, against models of a source, an operator, leaders and supervisors.
/// Brokers act on old metadata, leaders change, and requests are lost, delayed and repeated.
class LinkSimulation {
  public:
    struct Totals {
        uint64_t promotions = 0;
        uint64_t abandoned = 0;
        uint64_t failures = 0;
        uint64_t reversals = 0;
    };

    LinkSimulation(uint64_t seed, bool trace);
    /// Returns the first violation.
    std::optional<std::string> run();
    const Totals& totals() const { return totals_; }

  private:
    /// A partition on both sides. Offsets count the source's records.
    struct Log {
        int64_t source_end = 0;
        bool broken = false;           // at the source, until a resume clears the failure
        base::LeaderEpoch epoch = -1;  // of the leader that the replicas follow
        int64_t end = 0;               // of that leader
        int64_t committed = 0;
    };
    struct SourceTopic {
        base::TopicId id;
        std::vector<Log> logs;
        bool written = true;  // its producers run at the source
        int64_t retention_ms = 1000;
    };
    using Action = kafka::AlterLinkRequest::Action;

    // simulation.cc
    void step();
    void change_source();
    void elect();
    void operate();
    void reverse(const std::string& topic);
    void lead(base::BrokerId);
    void lead(const metadata::Topic&, const metadata::Partition&, kafka::ReportCopiesRequest&);
    void supervise(base::BrokerId);
    void add_transition(const metadata::Topic&, kafka::SyncLinkRequest&);
    void add_rights(kafka::SyncLinkRequest&);
    void settle();
    /// Delivers a request after a delay: usually once, and sometimes never or twice.
    template <class Request>
    void send(const Request&);
    void decide(const kafka::AlterLinkRequest&);
    void decide(const kafka::ReportCopiesRequest&);
    void decide(const kafka::SyncLinkRequest&);

    // checks.cc
    /// Replays the records, checks the change, and lets the source's users react to it. `sync`: the
    /// request that led to them, if it is a supervisor's.
    void commit(Records, const kafka::SyncLinkRequest* sync = nullptr);
    void check_link(const metadata::Image& before, const kafka::SyncLinkRequest* sync);
    void check_state(const metadata::Topic& old, const metadata::Topic& now, bool by_supervisor);
    void check_partition(const metadata::Topic& old, const metadata::Topic& now,
                         base::PartitionIndex);
    void expect(bool holds, const std::string& violation);

    static rights::Acl acl(int number);
    static rights::QuotaEntity user(int number);
    static constexpr rights::Quota quota = rights::Quota::producer_byte_rate;
    /// The operator has created the ACL and the quota with this number here.
    static constexpr int local = 0;
    static constexpr double local_limit = 77;
    static constexpr int brokers = 3;

    base::sim::World world_;
    TestCluster cluster_{brokers};
    std::array<metadata::ImagePtr, brokers> images_;  // as far as each broker has replayed
    std::map<std::string, SourceTopic> source_;
    std::set<int> source_rights_;  // the numbers of its ACLs and quotas
    bool calm_ = false;
    std::optional<std::string> violation_;
    Totals totals_;
};

}  // namespace controller::sim
