#include "cli/lab/run/setup.h"

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <utility>

#include "cli/lab/faults/large_requests.h"
#include "common/config/balancer_options.h"
#include "common/config/bucket_options.h"
#include "common/kafka/fault_rule.h"

namespace lab {
namespace {

bool has_any(const Scenario& scenario, std::initializer_list<Verb> verbs) {
    return std::ranges::any_of(verbs, [&](Verb verb) { return scenario.has(verb); });
}

bool moves_clocks(const Scenario& scenario) {
    return has_any(scenario, {Verb::clock_ahead, Verb::clock_behind});
}

/// Whether a fault could make retention delete the load's records.
bool tempts_retention(const Scenario& scenario) {
    return moves_clocks(scenario) || has_any(scenario, {Verb::misconfigure});
}

/// A topic's own min.insync.replicas would hide a default that a mistake has lowered.
bool inherits_min_isr(const Scenario& scenario) {
    const bool is_default = scenario.min_isr == 2 && scenario.brokers >= 3;
    return is_default && has_any(scenario, {Verb::misconfigure, Verb::unregister});
}

/// Small, so that segments close soon if the scenario needs closed ones.
constexpr const char* segment_bytes = "65536";

/// One to two segments stay on disk.
void tier(cli::NewTopic& topic) {
    topic.configs.emplace_back(config::remote_storage_enable, "true");
    topic.configs.emplace_back("segment.bytes", segment_bytes);
    topic.configs.emplace_back("local.retention.bytes", segment_bytes);
}

std::string dead_letter_topic(const std::string& first_topic) { return "dlq." + first_topic; }

}  // namespace

LocalCluster::Setup brokers_for(const Scenario& scenario, uint64_t seed) {
    LocalCluster::Setup out{.brokers = scenario.brokers,
                            .voters = scenario.voters,
                            .max_brokers = scenario.max_brokers(),
                            .seed = seed};
    out.secure = scenario.secure;
    out.disk_faults = has_any(scenario, {Verb::fill_disk, Verb::slow_disk, Verb::fail_disk,
                                         Verb::lose_power, Verb::fill_metadata});
    out.clock_faults = moves_clocks(scenario);
    out.dns_faults = has_any(scenario, {Verb::slow_dns});
    out.bucket = scenario.bucket;
    if (scenario.backups) {
        out.options.push_back(config::backup_interval_ms + std::string("=3000"));
        // Backups expire during the run, while later ones share their objects.
        out.options.push_back(config::backup_retention_ms + std::string("=30000"));
    }
    if (tempts_retention(scenario) || scenario.bucket)
        out.options.emplace_back("log.retention.check.interval.ms=1000");
    // No record is rejected for its timestamp.
    if (out.clock_faults)
        out.options.push_back("log.message.timestamp.after.max.ms=" + std::to_string(INT64_MAX));
    out.damages_disks = has_any(scenario, {Verb::damage_disk});
    if (has_any(scenario, {Verb::damage_log, Verb::damage_disk})) {
        out.options.emplace_back("log.scrub.interval.ms=1000");
        out.options.emplace_back("log.scrub.bytes.per.second=20971520");
    }
    if (has_any(scenario, {Verb::large_requests}))
        out.options.push_back("queued.max.request.bytes=" + std::to_string(request_memory_bytes));
    if (scenario.all_group_types) {
        // Sessions and locks expire within a fault.
        for (const std::string type : {"consumer", "share"}) {
            out.options.push_back("group." + type + ".session.timeout.ms=6000");
            out.options.push_back("group." + type + ".heartbeat.interval.ms=500");
        }
        out.options.emplace_back("group.share.record.lock.duration.ms=2000");
    }
    // The balancer's moves would be attributed to the scenario's faults.
    if (!scenario.uses_balancer())
        out.options.push_back(config::balancer_enable + std::string("=false"));
    // This also applies to the topics that churn creates.
    out.options.push_back("default.replication.factor=" + std::to_string(scenario.replicas));
    out.options.insert(out.options.end(), scenario.options.begin(), scenario.options.end());
    return out;
}

std::vector<cli::NewTopic> topics_for(const Scenario& scenario, const std::string& first,
                                      bool is_external) {
    const auto topic = [&](const std::string& name, int32_t partitions) {
        cli::NewTopic spec{.name = name,
                           .partitions = partitions,
                           .replication_factor = static_cast<int16_t>(scenario.replicas)};
        if (!inherits_min_isr(scenario))
            spec.configs.emplace_back("min.insync.replicas", std::to_string(scenario.min_isr));
        return spec;
    };
    std::vector<cli::NewTopic> out{topic(first, scenario.partitions)};
    if (is_external) {
        // Twice the longest run. A topic that a killed lab left behind is empty after that.
        out[0].configs.emplace_back("retention.ms", std::to_string(14LL * 24 * 3600 * 1000));
        out[0].configs.emplace_back("cleanup.policy", "delete");
    }
    if (scenario.retention > 0 || is_external)
        out[0].configs.emplace_back(
            "retention.bytes", std::to_string(scenario.retention > 0 ? scenario.retention : -1));
    if (scenario.bucket) tier(out[0]);
    else if (scenario.retention > 0 || has_any(scenario, {Verb::damage_log, Verb::damage_disk}) ||
             tempts_retention(scenario))
        out[0].configs.emplace_back("segment.bytes", segment_bytes);
    if (scenario.all_group_types) {
        out.push_back(topic(dead_letter_topic(first), 1));
        out.back().configs.emplace_back("errors.deadletterqueue.group.enable", "true");
    }
    if (!scenario.transactions) return out;
    for (cli::NewTopic one :
         {topic(first + "-transactions", 3), topic(first + "-transformed", 2)}) {
        if (scenario.bucket) tier(one);
        out.push_back(std::move(one));
    }
    out.push_back(topic(first + "-keys", 2));
    // Compacted every few seconds; a reader has a minute to see each deletion.
    const std::vector<std::pair<std::string, std::string>> compaction{
        {"cleanup.policy", "compact"},
        {"delete.retention.ms", "60000"},
        {"min.cleanable.dirty.ratio", "0.1"},
        {"segment.bytes", segment_bytes}};
    out.back().configs.insert(out.back().configs.end(), compaction.begin(), compaction.end());
    return out;
}

bool is_tiered(const cli::NewTopic& topic) {
    return std::ranges::any_of(
        topic.configs, [](const auto& one) { return one.first == config::remote_storage_enable; });
}

load::Options load_for(const Scenario& scenario, const std::string& first_topic) {
    load::Options out;
    out.topics = {first_topic};
    if (scenario.transactions) {
        out.transactional_topics = {first_topic + "-transactions"};
        out.transformed_topics = {first_topic + "-transformed"};
        out.compacted_topics = {first_topic + "-keys"};
    }
    if (scenario.all_group_types) out.dead_letter_topic = dead_letter_topic(first_topic);
    out.rate = static_cast<uint32_t>(scenario.rate);
    out.acks = scenario.acks_all ? "all" : "1";
    out.churn = scenario.churn;
    out.imitations = scenario.imitations;
    // A pending query would delay the clients' move to another cluster.
    out.watch_ends = !scenario.no_ends && !scenario.replaces_cluster();
    out.removal = scenario.retention > 0 || scenario.has(Verb::trim_input);
    // By default, clients take up to ten seconds to reconnect after all brokers were down.
    out.set = {"reconnect.backoff.max.ms=1000"};
    // The lost cluster's members are destroyed only when their commits expire, after a session.
    if (scenario.replaces_cluster()) out.set.emplace_back("session.timeout.ms=6000");
    out.verbose = false;
    return out;
}

void feed_program(std::shared_ptr<load::ProgramRecords> records, load::Options& options) {
    options.program = std::move(records);
    options.producers = 1;  // so that the order of the input is known
    options.consumers = options.members = 0;
    options.watch_ends = false;
    // Aimed faults are for the program.
    options.set.push_back("client.id=" + std::string(kafka::FaultRule::kToolClientId));
}

base::Status check_program_steps(const Scenario& scenario, bool has_program) {
    if (!has_program) {
        const auto step =
            std::ranges::find_if(scenario.instructions, needs_program, &Instruction::verb);
        if (step == scenario.instructions.end()) return base::ok();
        return base::invalid("`" + step->text + "` needs a program: run it with moldau lab test");
    }
    if (scenario.transactions || scenario.churn || scenario.all_group_types ||
        scenario.imitations || scenario.secure || scenario.retention > 0 || !scenario.acks_all ||
        scenario.replaces_cluster())
        return base::invalid(
            "a test of a program can't have `transactions`, `churn`, `all group types`, "
            "`imitations`, `secure`, `retention`, `acks 1`, `standby` or `restore the cluster`");
    return base::ok();
}

cli::Alteration queue_configs(const load::Options& options) {
    return {.what = cli::ConfigOf::group,
            .owner = options.group("queue"),
            .options = {{"share.auto.offset.reset", "earliest"},
                        {"share.delivery.count.limit", std::to_string(load::queue_delivery_limit)},
                        {"share.redelivery.backoff.ms", "20"},
                        {"errors.deadletterqueue.topic.name", options.dead_letter_topic}}};
}

base::Status check_native_client(const Scenario& scenario, bool starts_brokers) {
    if (!starts_brokers)
        return base::invalid(
            "--client native or python is possible only with brokers that the lab starts: Moldau's "
            "own "
            "client connects to controller listeners, and others don't tell where theirs are");
    if (scenario.replaces_cluster())
        return base::invalid(
            "--client native or python is not possible with `standby` or `restore the cluster`");
    if (!scenario.acks_all)
        return base::invalid(
            "--client native or python is not possible with `acks 1`: Moldau's own client waits "
            "for all "
            "in-sync replicas");
    return base::ok();
}

}  // namespace lab
