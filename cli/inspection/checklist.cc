#include "cli/inspection/checklist.h"

#include <algorithm>
#include <array>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "common/config/pseudo_options.h"
#include "common/config/tenant_options.h"

namespace cli {
namespace {

using Outcome = CheckResult::Outcome;
using Remarks = std::vector<CheckResult::Remark>;
using CheckedBroker = Inspection::Broker;
using CheckedTopic = Inspection::Topic;

// These follow the table in docs/production.md.
constexpr int64_t kBaseMemoryBytes = int64_t{512} << 20;
constexpr int64_t kFilesPerReplica = 2;
constexpr int64_t kFilesForOlderSegments = 4096;
constexpr int64_t kMaxDiskPercent = 80;

constexpr size_t kMaxTopicsInRemark = 5;

/// Collects the remarks of one check. Data that could not be read makes it unknown.
class Review {
  public:
    explicit Review(const Inspection& inspection) : cluster(inspection) {}

    void add(Outcome outcome, std::string text, std::string remedy = {}) {
        if (std::ranges::count(remarks_, text, &CheckResult::Remark::text) == 0)
            remarks_.push_back({outcome, std::move(text), std::move(remedy)});
    }

    template <class T>
    bool has(const base::Result<T>& part, const std::string& subject) {
        if (!part.ok()) add(Outcome::unknown, subject + ": " + base::message(part.status()));
        return part.ok();
    }

    /// Adds one remark that names all matching topics.
    template <class Predicate>
    void topics(Outcome outcome, const std::string& text, const char* remedy, Predicate matches) {
        if (!has(cluster.topics, "the topics can't be read")) return;
        if (!cluster.health.controller)
            add(Outcome::unknown, "no controller is active, so the topics may have changed");
        name_topics(Outcome::unknown, "topics whose options can't be read",
                    "Use credentials that may describe their configs.",
                    [](const CheckedTopic& topic) { return !topic.options.ok(); });
        name_topics(outcome, text, remedy, [&](const CheckedTopic& topic) {
            return topic.options.ok() && matches(topic);
        });
    }

    /// Returns the brokers whose options could be read.
    std::vector<const CheckedBroker*> brokers() {
        std::vector<const CheckedBroker*> out;
        if (!has(cluster.brokers, "the brokers can't be listed")) return out;
        for (const CheckedBroker& broker : *cluster.brokers)
            if (has(broker.options, absl::StrCat("broker ", broker.id))) out.push_back(&broker);
        return out;
    }

    /// Returns nothing if the broker's version lacks the option.
    std::optional<std::string> option(const CheckedBroker& broker, const char* name) {
        if (broker.options->contains(name)) return value_of(*broker.options, name);
        add(Outcome::unknown,
            absl::StrCat("broker ", broker.id, " is an older release, or not Moldau"));
        return std::nullopt;
    }

    /// Adds one remark that names all brokers whose option has this value.
    void brokers_with(const char* name, const char* value, Outcome outcome, const std::string& text,
                      const char* remedy) {
        std::vector<int32_t> ids;
        for (const CheckedBroker* broker : brokers())
            if (option(*broker, name) == value) ids.push_back(broker->id);
        if (!ids.empty()) add(outcome, base::numbered("broker", ids) + ": " + text, remedy);
    }

    Remarks release() { return std::move(remarks_); }

    const Inspection& cluster;

  private:
    template <class Predicate>
    void name_topics(Outcome outcome, const std::string& text, const char* remedy,
                     Predicate matches) {
        std::vector<std::string> names;
        for (const CheckedTopic& topic : *cluster.topics)
            if (matches(topic)) names.push_back(topic.metadata.name.value_or(""));
        if (!names.empty()) add(outcome, text + ": " + abridged(names, kMaxTopicsInRemark), remedy);
    }

    Remarks remarks_;
};

size_t fewest_replicas(const CheckedTopic& topic) {
    size_t out = SIZE_MAX;
    for (const auto& p : topic.metadata.partitions) out = std::min(out, p.replica_nodes.size());
    return out;
}

/// Matches the topics whose option has this value.
auto topic_has(const char* name, const char* value) {
    return [=](const CheckedTopic& topic) { return value_of(*topic.options, name) == value; };
}

void check_health(Review& review) {
    for (const auto& found : review.cluster.health.findings())
        if (found.kind.name != "wrong_clock" && found.kind.name != "backups")
            review.add(found.is_warning() ? Outcome::warn : Outcome::fail, found.symptom,
                       found.remedy);
    if (!review.cluster.balance.ok()) return;
    if (const auto drained = brokers_in_state(*review.cluster.balance, "drained"); !drained.empty())
        review.add(Outcome::warn, base::numbered("broker", drained) + ": drained, and so not ready",
                   "To end that: moldau broker undrain ID");
}

void check_voters(Review& review) {
    if (!review.has(review.cluster.quorum, "the quorum can't be read")) return;
    const auto voters = std::ssize(review.cluster.quorum->voters);
    const std::string count = "the quorum has " + counted(voters, "voter");
    const char* const remedy = "To let a running controller vote: moldau controller add ID";
    const auto& unheard = review.cluster.health.unheard;
    if (!unheard.empty() && 2 * (voters - std::ssize(unheard) - 1) <= voters)
        review.add(Outcome::fail, "without " + base::numbered("controller", unheard) +
                                      ", one more failure stops all failover");
    if (voters < 3)
        review.add(Outcome::fail, count + ", so one failure stops all failover", remedy);
    else if (voters % 2 == 0)
        review.add(Outcome::warn,
                   absl::StrCat(count, ", which survive no more failures than ", voters - 1),
                   remedy);
}

using RackByBroker = std::map<int32_t, std::string>;

void check_racks_of_voters(Review& review, const RackByBroker& racks) {
    if (!review.has(review.cluster.quorum, "the quorum can't be read")) return;
    const auto& voters = review.cluster.quorum->voters;
    std::map<std::string, size_t> votes;
    std::vector<int32_t> dedicated;
    for (const auto& voter : voters) {
        if (racks.contains(voter.replica_id)) ++votes[racks.at(voter.replica_id)];
        else dedicated.push_back(voter.replica_id);
    }
    if (!dedicated.empty())
        review.add(Outcome::warn, base::numbered("controller", dedicated) + ": the rack is unknown",
                   "Make sure that no rack has half of the voters.");
    for (const auto& [rack, count] : votes)
        if (2 * count >= voters.size())
            review.add(Outcome::fail,
                       absl::StrCat("rack ", rack, " has ", count, " of ", voters.size(),
                                    " votes, so its loss stops all failover"),
                       "Place the voters in three racks.");
}

void check_racks(Review& review) {
    if (!review.has(review.cluster.brokers, "the brokers can't be listed")) return;
    const char* const set_rack = "Set broker.rack to each broker's zone, and restart them in turn.";
    RackByBroker racks;
    std::vector<int32_t> without;
    for (const CheckedBroker& broker : *review.cluster.brokers) {
        if (broker.rack.value_or("").empty()) without.push_back(broker.id);
        else racks[broker.id] = broker.rack.value_or("");
    }
    if (racks.empty()) return review.add(Outcome::warn, "no broker has a rack", set_rack);
    if (!without.empty())
        return review.add(Outcome::fail, base::numbered("broker", without) + ": no rack", set_rack);
    check_racks_of_voters(review, racks);
    const auto is_in_one_rack = [&racks](const auto& partition) {
        std::set<std::string> used;
        for (const int32_t id : partition.replica_nodes) used.insert(racks[id]);
        return used.size() == 1 && partition.replica_nodes.size() > 1;
    };
    review.topics(Outcome::fail, "topics with all replicas of a partition in one rack",
                  "The balancer spreads them over the racks: moldau balance status",
                  [&](const CheckedTopic& topic) {
                      return std::ranges::any_of(topic.metadata.partitions, is_in_one_rack);
                  });
}

void check_replication(Review& review) {
    const char* const add_replicas = "To add replicas: moldau topic alter TOPIC -r 3";
    const char* const set_two =
        "To require two: moldau topic alter TOPIC --set min.insync.replicas=2";
    review.topics(Outcome::fail, "topics with a single replica", add_replicas,
                  [](const CheckedTopic& topic) { return fewest_replicas(topic) == 1; });
    review.topics(Outcome::warn, "topics with two replicas", add_replicas,
                  [](const CheckedTopic& topic) { return fewest_replicas(topic) == 2; });
    review.topics(
        Outcome::warn, "topics that may acknowledge a record with one copy", set_two,
        [](const CheckedTopic& topic) { return fewest_replicas(topic) >= 3 && topic.min_isr < 2; });
    review.topics(Outcome::warn, "topics that reject acks=all while any replica restarts", set_two,
                  [](const CheckedTopic& topic) {
                      const size_t replicas = fewest_replicas(topic);
                      return replicas >= 3 && std::cmp_greater_equal(topic.min_isr, replicas);
                  });
    review.brokers_with("default.replication.factor", "1", Outcome::warn,
                        "new topics get a single replica",
                        "Run three brokers, and leave default.replication.factor unset.");
    review.brokers_with("min.insync.replicas", "1", Outcome::warn,
                        "new topics may acknowledge a record with one copy",
                        "Run three brokers, and leave min.insync.replicas unset.");
    for (const char* option :
         {"offsets.topic.replication.factor", "transaction.state.log.replication.factor"})
        review.brokers_with(option, "1", Outcome::fail, absl::StrCat(option, " is 1"),
                            "Leave it unset.");
}

void check_durability(Review& review) {
    for (const char* option : {"write.caching", "unclean.leader.election.enable"})
        review.brokers_with(option, "true", Outcome::fail,
                            absl::StrCat("new topics get ", option, "=true"), "Leave it unset.");
    review.topics(Outcome::fail, "topics that lose acknowledged records if the power fails",
                  "Set write.caching=false.", topic_has("write.caching", "true"));
    review.topics(Outcome::fail, "topics that may elect a leader that lacks acknowledged records",
                  "Set unclean.leader.election.enable=false.",
                  topic_has("unclean.leader.election.enable", "true"));
}

/// Whether the retention of the topic is up to its users, and applies to it.
bool has_retention(const CheckedTopic& topic) {
    return !topic.metadata.is_internal &&
           value_of(*topic.options, "cleanup.policy").find("delete") != std::string::npos;
}

void check_retention(Review& review) {
    review.topics(Outcome::warn, "topics whose records expire after the default of 7 days",
                  "If you intend that, set retention.ms on them, or log.retention.hours for all.",
                  [](const CheckedTopic& topic) {
                      const auto found = topic.options->find("retention.ms");
                      return has_retention(topic) && found != topic.options->end() &&
                             found->second.is_default;
                  });
    review.topics(Outcome::warn, "topics that grow until the disk is full",
                  "Set retention.ms or retention.bytes, or tier them.",
                  [](const CheckedTopic& topic) {
                      return has_retention(topic) && topic_has("retention.ms", "-1")(topic) &&
                             topic_has("retention.bytes", "-1")(topic) &&
                             !topic_has("remote.storage.enable", "true")(topic);
                  });
    review.brokers_with("deleted.topic.retention.ms", "0", Outcome::warn,
                        "a deleted topic can't be undeleted",
                        "To keep it for a day: moldau broker alter --all --set "
                        "deleted.topic.retention.ms=86400000");
}

void check_disk(Review& review, const std::string& broker, const Json& directory) {
    const std::string subject = broker + ", " + directory["path"].get<std::string>();
    const Json &total = directory["total_bytes"], &free = directory["free_bytes"];
    if (!total.is_number() || !free.is_number() || total == 0)
        return review.add(Outcome::unknown, subject + ": it is offline, or reports no size");
    const int64_t percent = 100 - 100 * free.get<int64_t>() / total.get<int64_t>();
    if (percent > kMaxDiskPercent)
        review.add(Outcome::fail, absl::StrCat(subject, ": the disk is ", percent, " % full"),
                   "Enlarge it, add brokers, or lower the retention of large topics.");
}

void check_process_limits(Review& review, const CheckedBroker& broker, int64_t replicas) {
    const auto limit = [&](const char* name) {
        int64_t out = 0;
        return absl::SimpleAtoi(review.option(broker, name).value_or(""), &out) ? out : 0;
    };
    const std::string subject = absl::StrCat("broker ", broker.id, ": ");
    const std::string need = ", and with " + counted(replicas, "replica") + " it needs ";
    // Connections may take half of the open files.
    const int64_t files = 2 * (kFilesPerReplica * replicas + kFilesForOlderSegments);
    if (const int64_t allowed = limit(config::kOpenFilesLimit); allowed > 0 && allowed < files)
        review.add(Outcome::fail,
                   absl::StrCat(subject, "it may open ", allowed, " files", need, files),
                   "Raise its hard limit: LimitNOFILE=, or --ulimit nofile=.");
    const int64_t memory = kBaseMemoryBytes + config::memory_bytes_per_replica * replicas;
    if (const int64_t allowed = limit(config::kMemoryLimitBytes); allowed > 0 && allowed < memory)
        review.add(
            Outcome::fail,
            subject + "its memory limit is " + bytes_text(allowed) + need + bytes_text(memory),
            "Raise the limit, or add brokers.");
}

void check_limits(Review& review) {
    for (const CheckedBroker* broker : review.brokers()) {
        const std::string subject = absl::StrCat("broker ", broker->id);
        if (!review.has(broker->log_dirs, subject)) continue;
        int64_t replicas = 0;
        for (const Json& directory : *broker->log_dirs) {
            check_disk(review, subject, directory);
            if (directory["replicas"].is_number()) replicas += directory["replicas"].get<int64_t>();
        }
        check_process_limits(review, *broker, replicas);
    }
    if (review.has(review.cluster.quotas, "the quotas can't be read") &&
        *review.cluster.quotas == 0)
        review.add(Outcome::warn, "there are no quotas, so one client can slow all others",
                   "To set them: moldau quota --help");
    review.brokers_with("auto.create.topics.enable", "true", Outcome::warn,
                        "a misspelled name creates a topic",
                        "Set auto.create.topics.enable=false.");
}

void check_clocks(Review& review) {
    const Health& health = review.cluster.health;
    if (!health.has_node_reports)
        review.add(Outcome::unknown, "the controller has not reported on the nodes' clocks");
    std::set<int32_t> absent = health.out_of_service;
    absent.insert(health.unheard.begin(), health.unheard.end());
    if (!absent.empty())
        review.add(Outcome::unknown, base::numbered("node", absent) + ": no report of the clock");
    for (const auto& found : health.findings())
        if (found.kind.name == "wrong_clock")
            review.add(Outcome::fail, found.symptom, found.remedy);
}

void check_security(Review& review) {
    std::map<std::string, std::vector<int32_t>> brokers_by_gap;
    for (const CheckedBroker* broker : review.brokers()) {
        const std::string lines = review.option(*broker, config::kExposures).value_or("");
        for (const auto& gap : absl::StrSplit(lines, '\n', absl::SkipEmpty()))
            brokers_by_gap[std::string(gap)].push_back(broker->id);
    }
    for (const auto& [gap, ids] : brokers_by_gap)
        review.add(
            gap.find("http.metrics.open") == std::string::npos ? Outcome::fail : Outcome::warn,
            base::numbered("broker", ids) + ", " + gap);
}

void check_backups(Review& review) {
    const kafka::BackupStatus& backups = review.cluster.health.backups;
    if (!backups.problem.empty()) review.add(Outcome::fail, backups.problem, backups.advice);
    review.brokers_with("backup.interval.ms", "0", Outcome::fail, "no backups are scheduled",
                        "Set bucket.url, bucket.key.file and backup.interval.ms.");
}

/// Whether the option is the default of a topic's option, or decides how logs are kept.
bool applies_to_topics(const std::string& option) {
    // Each broker derives this one from its memory limit.
    if (option == "log.cleaner.dedupe.buffer.size") return false;
    return (option.starts_with("log.") && !option.starts_with("log.dir")) ||
           option.starts_with("compression.") || option == "message.max.bytes";
}

/// Whether the option names a client's user, or limits or configures what a client creates.
bool applies_to_clients(const std::string& option) {
    return option.ends_with("principal.to.local.rules") ||
           option.ends_with("principal.mapping.rules") || option.starts_with("group.streams.") ||
           config::is_tenant_option(option);
}

void check_options(Review& review) {
    std::map<std::string, std::map<std::string, std::vector<int32_t>>> brokers_by_option_and_value;
    for (const CheckedBroker* broker : review.brokers())
        for (const auto& [name, option] : *broker->options)
            if (applies_to_topics(name) || applies_to_clients(name))
                brokers_by_option_and_value[name][option.value].push_back(broker->id);
    for (const auto& [name, by_value] : brokers_by_option_and_value) {
        if (by_value.size() == 1) continue;
        std::string text = name + " differs:";
        for (const auto& [value, ids] : by_value)
            absl::StrAppend(&text, " '", value, "' on ", base::numbered("broker", ids), ";");
        text.pop_back();
        review.add(Outcome::warn, text,
                   "Give all brokers the same value, or a failover may change what clients see.");
    }
}

void check_upgrade(Review& review) {
    if (review.has(review.cluster.features, "the features can't be read"))
        for (const Feature& feature : *review.cluster.features)
            if (feature.level < feature.max_supported())
                review.add(Outcome::warn,
                           absl::StrCat(feature.name, " is ", feature.level,
                                        ", and a broker supports ", feature.max_supported()),
                           "Once you won't roll back: moldau cluster features upgrade");
    if (!review.has(review.cluster.balance, "the balancer's state can't be read")) return;
    const std::string& state = review.cluster.balance->state;
    if (state.empty() || state == BalanceStatus::off)
        review.add(Outcome::warn,
                   "the balancer is off, so nothing replaces a dead broker's replicas",
                   "To turn it on: moldau balance resume");
}

struct ChecklistItem {
    std::string_view name;
    std::string_view goal;
    void (*run)(Review&) = nullptr;
};

constexpr auto checklist = std::to_array<ChecklistItem>({
    {"health", "the status is healthy, without warnings", check_health},
    {"voters", "the quorum survives the loss of a voter", check_voters},
    {"racks", "voters and replicas survive the loss of a rack", check_racks},
    {"replication", "topics have three replicas, and can spare one", check_replication},
    {"durability", "no topic has write.caching or unclean elections", check_durability},
    {"retention", "topics have a chosen retention, and can be undeleted", check_retention},
    {"options", "the brokers treat topics and clients alike", check_options},
    {"limits", "disks, memory and open files suffice, and clients are limited", check_limits},
    {"clocks", "the nodes' clocks agree", check_clocks},
    {"security", "the brokers' ports need TLS and a log-in", check_security},
    {"backups", "backups are scheduled, and the last one is recent", check_backups},
    {"upgrade", "all features and the balancer are on", check_upgrade},
});

}  // namespace

Outcome CheckResult::outcome() const {
    Outcome worst = Outcome::pass;
    for (const Remark& remark : remarks) worst = std::max(worst, remark.outcome);
    return worst;
}

std::string_view name(Outcome outcome) {
    constexpr auto names = std::to_array<std::string_view>({"pass", "warn", "unknown", "fail"});
    return names.at(static_cast<size_t>(outcome));
}

std::vector<std::string> check_names() {
    std::vector<std::string> out;
    out.reserve(checklist.size());
    for (const ChecklistItem& item : checklist) out.emplace_back(item.name);
    return out;
}

std::vector<CheckResult> run_checklist(const Inspection& inspection) {
    std::vector<CheckResult> out;
    for (const ChecklistItem& item : checklist) {
        Review review(inspection);
        item.run(review);
        out.push_back({item.name, item.goal, review.release()});
    }
    return out;
}

Json json_of(const std::vector<CheckResult>& results) {
    auto out = Json::array();
    for (const CheckResult& result : results) {
        auto remarks = Json::array();
        for (const auto& [outcome, text, remedy] : result.remarks)
            remarks.push_back({{"result", name(outcome)}, {"text", text}, {"remedy", remedy}});
        out.push_back({{"check", result.name},
                       {"result", name(result.outcome())},
                       {"goal", result.goal},
                       {"remarks", std::move(remarks)}});
    }
    return out;
}

}  // namespace cli
