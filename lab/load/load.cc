#include "lab/load/load.h"

#include <chrono>
#include <map>
#include <span>
#include <thread>

#include "lab/load/python.h"

namespace lab::load {
namespace {

using Clock = std::chrono::steady_clock;

/// The job of a set of processes in the history.
struct Role {
    const char* name;
    uint32_t count;
    void (*run)(Shared&, uint32_t process);
    Stage stage;
    uint8_t flags = 0;
    uint32_t group = 0;
};

std::vector<Role> roles_of(const Shared& shared) {
    const Options& o = shared.options;
    constexpr uint8_t transactional = flag::idempotent | flag::transactional;
    const uint8_t plain = shared.idempotent() ? flag::idempotent : 0;
    const auto if_any = [](const std::vector<std::string>& topics, uint32_t count) {
        return topics.empty() ? 0 : count;
    };
    const uint32_t all_types = o.dead_letter_topic.empty() ? 0 : 1;
    return {
        // These get the lowest numbers, so that some keys look like those of markers.
        {"writer", if_any(o.compacted_topics, 1), write_keys, Stage::sends, plain},
        {"transactional", if_any(o.transactional_topics, o.transactional_producers), transact,
         Stage::sends, transactional},
        {"producer", o.producers, produce, Stage::sends, plain},
        {"transformer", if_any(o.transformed_topics, o.transformers), transform, Stage::transforms,
         transactional, 2},
        {"consumer", o.consumers, consume, Stage::consumes},
        {"member", o.members, consume_in_group, Stage::runs_to_end, 0, 1},
        {"watcher", o.watch_ends ? 1U : 0U, watch_ends, Stage::runs_to_end},
        {"classic-member", all_types, consume_as_classic_member, Stage::runs_to_end, 0, 3},
        {"heartbeat-member", 2 * all_types, consume_as_heartbeat_member, Stage::runs_to_end, 0, 3},
        {"share-member", 3 * all_types, consume_queue, Stage::runs_to_end, 0, 4},
        {"dead-letter-reader", all_types, finish_queue, Stage::runs_to_end, 0, 4},
    };
}

/// Numbers the processes in the order of their roles, and returns the final reader's number.
uint32_t name_all(Shared& shared, const std::vector<Role>& roles) {
    for (uint32_t i = 0; i < shared.partitions.size(); ++i) {
        const Partition& p = shared.partitions[i];
        shared.history.add({.op = Op::name_partition,
                            .flags = p.use == Use::compacted ? flag::compacted : uint8_t{0},
                            .partition = i,
                            .name = p.topic + "/" + std::to_string(p.number)});
    }
    for (const auto& [number, name] : {std::pair{1U, "group"}, std::pair{2U, "transformers"}})
        shared.history.add({.op = Op::name_group, .group = number, .name = name});
    shared.history.add(
        {.op = Op::name_group, .flags = flag::member_epochs, .group = 3, .name = "mixed"});
    shared.history.add(
        {.op = Op::name_group, .group = 4, .until = queue_delivery_limit, .name = "queue"});
    uint32_t next = 0;
    for (const Role& role : roles)
        for (uint32_t i = 0; i < role.count; ++i)
            shared.history.add({.op = Op::name_process,
                                .flags = role.flags,
                                .process = next++,
                                .group = role.group,
                                .name = std::string(role.name) + "-" + std::to_string(i)});
    shared.history.add({.op = Op::name_process, .process = next, .name = "last reader"});
    return next;
}

std::map<std::string, int32_t> partition_counts(const rd_kafka_metadata_t& metadata) {
    std::map<std::string, int32_t> out;
    for (const auto& topic : std::span(metadata.topics, static_cast<size_t>(metadata.topic_cnt)))
        out[topic.topic] = topic.partition_cnt;
    return out;
}

/// All partitions of the topics, given their counts. Returns none if a topic does not exist yet.
std::vector<Partition> partitions_in(const std::map<std::string, int32_t>& counts,
                                     const Options& options) {
    std::vector<Partition> out;
    for (const auto& [use, topics] : {std::pair{Use::plain, options.topics},
                                      std::pair{Use::transactional, options.transactional_topics},
                                      std::pair{Use::transformed, options.transformed_topics},
                                      std::pair{Use::compacted, options.compacted_topics}})
        for (const std::string& topic : topics) {
            const auto found = counts.find(topic);
            if (found == counts.end() || found->second == 0) return {};
            for (int32_t p = 0; p < found->second; ++p) out.push_back({topic, p, use});
        }
    return out;
}

/// Returns kDeadlineExceeded if no broker reports the topics in time.
base::Result<std::vector<Partition>> find_partitions(const Options& options) {
    // This also reports an invalid librdkafka configuration before the load's clients need it.
    ASSIGN_OR_RETURN(const cli::RdKafka client,
                     cli::RdConfig(options.common).make(RD_KAFKA_PRODUCER));
    if (!options.partitions.empty()) return partitions_in(options.partitions, options);
    const auto until = Clock::now() + std::chrono::duration<double>(options.timeout_seconds);
    while (Clock::now() < until) {
        const rd_kafka_metadata_t* metadata = nullptr;
        constexpr int timeout_ms = 5000;
        std::vector<Partition> out;
        if (rd_kafka_metadata(client.get(), 1, nullptr, &metadata, timeout_ms) ==
            RD_KAFKA_RESP_ERR_NO_ERROR) {
            out = partitions_in(partition_counts(*metadata), options);
            rd_kafka_metadata_destroy(metadata);
        }
        if (!out.empty()) return out;
        std::this_thread::sleep_for(std::chrono::milliseconds(200));
    }
    return absl::DeadlineExceededError("nobody tells of the topics");
}

}  // namespace

Load::Load(std::unique_ptr<HistoryFile> history, const Options& options,
           std::vector<Partition> partitions)
    : history_(std::move(history)), shared_(new Shared{.options = options, .history = *history_}) {
    shared_->tallies = std::vector<Tally>(partitions.size());
    shared_->partitions = std::move(partitions);
    last_reader_ = name_all(*shared_, roles_of(*shared_));
    shared_->next_values.resize(last_reader_);
    shared_->abandoned_members.resize(last_reader_);
    start_clients();
}

void Load::start_clients() {
    uint32_t next = 0;
    for (const Role& role : roles_of(*shared_))
        for (uint32_t i = 0; i < role.count; ++i)
            threads_[role.stage].emplace_back(role.run, std::ref(*shared_), next++);
    if (shared_->options.churn)
        threads_[Stage::runs_to_end].emplace_back(churn, std::ref(*shared_));
}

void Load::join(Stage stage) {
    for (std::thread& thread : threads_[stage]) thread.join();
    threads_[stage].clear();
}

base::Result<std::unique_ptr<Load>> Load::start(const Options& options) {
    if (options.python) RETURN_IF_ERROR(check_python(options));
    ASSIGN_OR_RETURN(auto history, HistoryFile::create(options.history, options.run));
    ASSIGN_OR_RETURN(auto partitions, find_partitions(options));
    return std::unique_ptr<Load>(new Load(std::move(history), options, std::move(partitions)));
}

Load::~Load() { stop_clients(); }

void Load::stop_clients() {
    shared_->given_up = true;  // first, so that readers notice that there are no `ends`
    shared_->no_more_sends = shared_->no_more_input = shared_->read_all = shared_->end = true;
    for (const Stage stage : {Stage::sends, Stage::transforms, Stage::consumes, Stage::runs_to_end})
        join(stage);
}

void Load::abandon_cluster() {
    shared_->cluster_lost = true;
    stop_clients();
}

void Load::resume_on(const cli::Common& standby, const std::vector<base::Offset>& ends) {
    for (uint32_t i = 0; i < ends.size(); ++i)
        history_->add(
            {.op = Op::failed_over, .process = last_reader_, .partition = i, .offset = ends[i]});
    shared_->options.common = standby;
    shared_->no_more_sends = shared_->no_more_input = shared_->read_all = shared_->end = false;
    shared_->given_up = shared_->cluster_lost = false;
    shared_->stuck = 0;  // members that were stopped count themselves
    start_clients();
}

base::Result<bool> Load::end(base::Function<void(const char*)> done) {
    shared_->no_more_sends = true;
    join(Stage::sends);
    done("answered");
    if (!shared_->options.transformed_topics.empty()) shared_->ends = ends_of_all(*shared_);
    shared_->no_more_input = true;
    join(Stage::transforms);
    done("transformed");
    shared_->ends = ends_of_all(*shared_);
    shared_->read_all = true;
    join(Stage::consumes);
    shared_->end = true;
    join(Stage::runs_to_end);
    done("consumed");
    // Without waiting for open transactions, `ends` may be too low, and the rest would seem lost.
    const bool drained = !shared_->given_up && drain(*shared_, last_reader_);
    done(drained ? "drained" : "not drained");
    RETURN_IF_ERROR(history_->flush());
    return drained;
}

}  // namespace lab::load
