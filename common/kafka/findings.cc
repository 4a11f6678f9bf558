#include "common/kafka/findings.h"

#include <array>

#include "absl/strings/str_cat.h"
#include "common/base/phrases.h"
#include "common/kafka/degradations.h"
#include "common/kafka/group_description.h"

namespace kafka {

namespace {

using Findings = std::vector<Finding>;
using Severity = FindingKind::Severity;

constexpr size_t kMaxNamesInFinding = 5;
constexpr const char* kCheckNetwork =
    "Check the logs of the nodes that are not reached, and the network between them.";

Findings one_finding(std::string symptom, std::string remedy, std::set<int32_t> nodes = {}) {
    return {
        {.symptom = std::move(symptom), .remedy = std::move(remedy), .nodes = std::move(nodes)}};
}

template <class Texts>
Findings finding_for_each(const Texts& symptoms, const std::string& remedy = {}) {
    Findings out;
    for (const std::string& symptom : symptoms)
        out.push_back({.symptom = symptom, .remedy = remedy});
    return out;
}

template <class Ids>
Findings finding_on_nodes(std::string_view role, const Ids& ids, const char* singular,
                          const char* plural, std::string remedy) {
    if (ids.empty()) return {};
    return one_finding(base::numbered(role, ids) + (ids.size() == 1 ? singular : plural),
                       std::move(remedy), {ids.begin(), ids.end()});
}

std::string partitions_have(size_t count) {
    return base::counted(static_cast<int64_t>(count), "partition") +
           (count == 1 ? " has" : " have");
}

Findings find_no_controller(const Symptoms& seen) {
    if (seen.controller) return {};
    return one_finding(
        "no controller is active",
        !seen.lost_majority.empty()
            ? seen.lost_majority
            : "Start controllers until a majority of them runs: they elect the active one by "
              "themselves. Until then, nothing can be created or changed, and no partition gets a "
              "new leader. If a majority has lost its disks: moldau controller recover --help");
}

Findings find_unknown_state(const Symptoms& seen) {
    if (!seen.unread.empty())
        return one_finding(
            "the topics can't be read: " + seen.unread.substr(0, seen.unread.find('\n')),
            "To see more: moldau topic list");
    if (!seen.is_stale) return {};
    return one_finding(
        "the current state of brokers and partitions is unknown",
        "This broker has no session with a controller, and shows the last state that it learned. "
        "More brokers may be down, and reads and writes may fail. If only this broker is cut off, "
        "the others know better.");
}

Findings find_brokers_out_of_service(const Symptoms& seen) {
    return finding_on_nodes(
        "broker", seen.out_of_service, " is out of service", " are out of service",
        "Start the brokers that are not running. The log of one that runs says what it waits for. "
        "To remove a broker for good: moldau broker decommission ID");
}

Findings find_silent_brokers(const Symptoms& seen) {
    Findings out;
    for (const auto& [id, error] : seen.silent_brokers)
        out.push_back({.symptom = absl::StrCat("broker ", id, ": ", error),
                       .remedy = kCheckNetwork,
                       .nodes = {id}});
    return out;
}

Findings find_cut_off_brokers(const Symptoms& seen) {
    return finding_on_nodes("broker", seen.cut_off, " does not reach the controller",
                            " do not reach the controller", kCheckNetwork);
}

Findings find_unheard_controllers(const Symptoms& seen) {
    return finding_on_nodes("controller", seen.unheard,
                            " has no contact with the active controller",
                            " have no contact with the active controller", kCheckNetwork);
}

Findings find_degraded_nodes(const Symptoms& seen) {
    Findings out;
    for (const Degradation& one : seen.degradations)
        out.push_back({.symptom = absl::StrCat("node ", one.node_id, ": ", one.message),
                       .remedy = std::string(kind_of(one).remedy),
                       .nodes = {one.node_id}});
    return out;
}

Findings find_wrong_clocks(const Symptoms& seen) {
    return finding_for_each(
        seen.clock_problems,
        "Synchronize the clocks. Until then, nothing expires ahead of the cluster's time.");
}

Findings find_offline_replicas(const Symptoms& seen) {
    if (seen.offline_logs.empty()) return {};
    std::vector<std::string> names;
    std::set<int32_t> brokers;
    for (const auto& [broker, partition] : seen.offline_logs) {
        names.push_back(absl::StrCat(partition, " on broker ", broker));
        brokers.insert(broker);
    }
    return one_finding("offline replicas: " + base::abridged(names, kMaxNamesInFinding),
                       "A replica is offline when its log can't be opened, has failed or has a "
                       "corrupt segment. Its broker's log has the cause.",
                       brokers);
}

std::string how_to_get_leaders(const Symptoms& seen) {
    std::string out = "Without a leader: " + base::abridged(seen.leaderless, kMaxNamesInFinding);
    if (seen.awaited.empty())
        out += ". No replica in service is known to have all acknowledged records.";
    else
        out += ". Waiting for the replicas on " + base::numbered("broker", seen.awaited) +
               ", which may have acknowledged records that no other has.";
    if (!seen.may_force) return out;
    return out +
           " To go on with the longest log in service, and accept that records may be lost: moldau "
           "partition elect TOPIC --unclean";
}

Findings find_offline_partitions(const Symptoms& seen) {
    if (seen.leaderless.empty()) return {};
    return one_finding(partitions_have(seen.leaderless.size()) + " no leader",
                       seen.controller ? how_to_get_leaders(seen) : "", seen.awaited);
}

/// A degraded node may be what keeps healthy brokers behind, so these are then not blamed.
Findings finding_on_replicas(const Symptoms& seen, std::string symptom, const std::string& remedy) {
    if (seen.lagging.empty() || !seen.degradations.empty())
        return one_finding(std::move(symptom), remedy);
    return one_finding(
        std::move(symptom),
        "Replicas on " + base::numbered("broker", seen.lagging) +
            " are behind. If that lasts, their leaders' logs have the cause, such as "
            "a broken link. " +
            remedy,
        seen.lagging);
}

Findings find_under_min_isr(const Symptoms& seen) {
    if (seen.under_min_isr == 0) return {};
    return finding_on_replicas(
        seen, partitions_have(seen.under_min_isr) + " too few replicas in sync for acks=all",
        "Acknowledged records are safe. If a broker stays away, move its partitions: moldau "
        "partition move --from ID");
}

Findings find_under_replicated(const Symptoms& seen) {
    const size_t count = seen.under_replicated;
    if (count == 0 || seen.under_min_isr > 0) return {};
    return finding_on_replicas(
        seen,
        partitions_have(count) + (count == 1 ? " a replica that is" : " replicas that are") +
            " not in sync",
        seen.is_stale || !seen.controller ? "Further replicas may have failed since."
                                          : "One more failure may stop producers with acks=all.");
}

Findings find_blocked_queues(const Symptoms& seen) {
    if (seen.blocked_queues.empty()) return {};
    return one_finding(base::abridged(blocked_queues_text(seen.blocked_queues), kMaxNamesInFinding),
                       BlockedQueue::advice);
}

Findings find_certificates(const Symptoms& seen) {
    return finding_for_each(seen.certificate_warnings);
}

Findings find_options(const Symptoms& seen) { return finding_for_each(seen.config_warnings); }

Findings find_links(const Symptoms& seen) {
    return finding_for_each(seen.link_problems, "For the cause: moldau link status LINK");
}

Findings find_backups(const Symptoms& seen) {
    if (seen.backups.problem.empty()) return {};
    return one_finding(seen.backups.problem, seen.backups.advice);
}

struct FindingRule {
    Findings (*find)(const Symptoms&) = nullptr;
    FindingKind kind;
};

constexpr std::string_view kGeneralAlert = FindingKind::general_alert;

constexpr auto finding_rules = std::to_array<FindingRule>({
    {find_no_controller,
     {"no_controller", Severity::critical, "MoldauNoController", "controllers"}},
    {find_unknown_state, {"unknown_state", Severity::critical, "MoldauNoController"}},
    {find_brokers_out_of_service, {"broker_out_of_service", Severity::critical}},
    {find_silent_brokers, {"silent_broker", Severity::degraded, "MoldauNodeDown"}},
    {find_cut_off_brokers, {"broker_cut_off", Severity::degraded, "MoldauUnderReplicated"}},
    {find_unheard_controllers,
     {"unheard_controller", Severity::degraded, kGeneralAlert, "controllers"}},
    {find_degraded_nodes, {"degraded_node", Severity::degraded, "MoldauNodeDegraded"}},
    {find_wrong_clocks, {"wrong_clock", Severity::degraded}},
    {find_offline_replicas, {"offline_replica", Severity::critical, "MoldauUnderReplicated"}},
    {find_offline_partitions,
     {"offline_partition", Severity::critical, "MoldauPartitionsOffline",
      "partitions?state=offline"}},
    {find_under_min_isr,
     {"under_min_isr", Severity::critical, "MoldauUnderMinIsr", "partitions?state=under-min-isr"}},
    {find_under_replicated,
     {"under_replicated", Severity::degraded, "MoldauUnderReplicated",
      "partitions?state=under-replicated"}},
    {find_blocked_queues, {"blocked_queue", Severity::degraded, "MoldauQueueBlocked"}},
    {find_certificates, {"certificate", Severity::warning, "MoldauCertificateRenewalDue"}},
    {find_options, {"options", Severity::warning}},
    {find_links, {"link", Severity::warning, "MoldauLinkLags", "links"}},
    {find_backups, {"backups", Severity::warning, "MoldauBackupOverdue"}},
});

}  // namespace

Symptoms symptoms_of(const Overview& overview) {
    return {.degradations = overview.degradations,
            .blocked_queues = overview.blocked_queues,
            .clock_problems = overview.clock_problems,
            .config_warnings = overview.config_warnings};
}

std::vector<FindingKind> finding_kinds() {
    std::vector<FindingKind> out;
    out.reserve(finding_rules.size());
    for (const FindingRule& rule : finding_rules) out.push_back(rule.kind);
    return out;
}

std::string_view name(Severity severity) {
    if (severity == Severity::warning) return "warning";
    return severity == Severity::degraded ? "degraded" : "critical";
}

std::vector<Finding> findings_of(const Symptoms& seen) {
    Findings out;
    for (const FindingRule& rule : finding_rules)
        for (Finding& found : rule.find(seen)) {
            found.kind = rule.kind;
            out.push_back(std::move(found));
        }
    return out;
}

}  // namespace kafka
