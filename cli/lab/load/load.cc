#include "cli/lab/load/load.h"

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <future>
#include <map>
#include <span>
#include <thread>

#include "cli/lab/load/python.h"

namespace lab::load {
namespace {

using Clock = std::chrono::steady_clock;

/// How long after its timeout a client may still be in a call, such as a transaction's commit.
constexpr std::chrono::seconds grace_period{60};
constexpr std::chrono::seconds close_timeout{15};

constexpr const char* librdkafka = "librdkafka";
constexpr const char* last_reader_name = "last reader";

/// The job of a set of processes in the history.
struct Role {
    const char* name;
    std::string library;
    uint32_t count;
    void (*run)(Shared&, uint32_t process);
    Stage stage;
    uint8_t flags = 0;
    uint32_t group = 0;

    std::string process_name(uint32_t index) const {
        return std::string(name) + "-" + std::to_string(index);
    }
};

std::vector<Role> roles_of(const Shared& shared) {
    const Options& o = shared.options;
    constexpr uint8_t transactional = flag::idempotent | flag::transactional;
    const uint8_t plain = shared.idempotent() ? flag::idempotent : 0;
    const auto if_any = [](const std::vector<std::string>& topics, uint32_t count) {
        return topics.empty() ? 0 : count;
    };
    const uint32_t all_types = o.dead_letter_topic.empty() ? 0 : 1;
    const std::string chosen = client_name(o), own = "the lab's own";
    return {
        // These get the lowest numbers, so that some keys look like those of markers.
        {"writer", chosen, if_any(o.compacted_topics, 1), write_keys, Stage::sends, plain},
        {"transactional", librdkafka, if_any(o.transactional_topics, o.transactional_producers),
         transact, Stage::sends, transactional},
        {"producer", chosen, o.producers, produce, Stage::sends, plain},
        {"transformer", librdkafka, if_any(o.transformed_topics, o.transformers), transform,
         Stage::transforms, transactional, 2},
        {"consumer", chosen, o.consumers, consume, Stage::consumes},
        {"member", chosen, o.members, consume_in_group, Stage::runs_to_end, 0, 1},
        {"watcher", librdkafka, o.watch_ends ? 1U : 0U, watch_ends, Stage::runs_to_end},
        {"classic-member", librdkafka, all_types, consume_as_classic_member, Stage::runs_to_end, 0,
         3},
        {"heartbeat-member", own, 2 * all_types, consume_as_heartbeat_member, Stage::runs_to_end, 0,
         3},
        {"share-member", own, 3 * all_types, consume_queue, Stage::runs_to_end, 0, 4},
        {"dead-letter-reader", librdkafka, all_types, finish_queue, Stage::runs_to_end, 0, 4},
        {"output-reader", librdkafka, o.program ? 1U : 0U, read_program_output, Stage::runs_to_end},
        {"admin", librdkafka, o.churn ? 1U : 0U, churn, Stage::runs_to_end},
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
                                .name = role.process_name(i)});
    shared.history.add({.op = Op::name_process, .process = next, .name = last_reader_name});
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

/// Abandoned threads still use their libraries, whose exit handlers therefore must not run.
void skip_exit_handlers() {
    ::on_exit(
        [](int exit_code, void*) {
            std::fflush(nullptr);
            std::_Exit(exit_code);
        },
        nullptr);
}

void report_abandoned(const std::vector<std::string>& clients, const char* step) {
    for (const std::string& name : clients)
        std::fprintf(stderr, "%s did not %s in time, and is abandoned\n", name.c_str(), step);
    if (!clients.empty()) skip_exit_handlers();
}

}  // namespace

std::string client_name(const Options& options) {
    if (!options.native) return librdkafka;
    return options.python ? "Moldau's Python client" : "Moldau's C++ client";
}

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

std::map<std::string, std::string> Load::libraries() const {
    std::map<std::string, std::string> out{{last_reader_name, librdkafka}};
    for (const Role& role : roles_of(*shared_)) out.emplace(role.name, role.library);
    return out;
}

void Load::start_clients() {
    uint32_t next = 0;
    for (const Role& role : roles_of(*shared_))
        for (uint32_t i = 0; i < role.count; ++i)
            start_thread(
                role.stage, role.process_name(i),
                [run = role.run, process = next++](Shared& shared) { run(shared, process); });
}

void Load::start_thread(Stage stage, std::string name, base::Function<void(Shared&)> work) {
    threads_[stage].start(std::move(name), [history = history_, shared = shared_,
                                            work = std::move(work)]() mutable { work(*shared); });
}

bool Load::wait_for(Stage stage) {
    constexpr std::chrono::milliseconds poll_interval{50};
    ClientThreads& threads = threads_[stage];
    for (const auto until = shared_->deadline(); !shared_->is_over(until);)
        if (threads.wait_for_work(Clock::now() + poll_interval)) return true;
    if (threads.wait_for_work(Clock::now() + grace_period)) return true;
    const std::vector<std::string> stuck = threads.abandon_working();
    report_abandoned(stuck, "finish");
    shared_->stuck += stuck.size();
    return stuck.empty();
}

void Load::join_all() {
    const auto until = Clock::now() + close_timeout;
    for (auto& [stage, threads] : threads_) report_abandoned(threads.join(until), "close");
}

base::Result<std::unique_ptr<Load>> Load::start(const Options& options) {
    if (options.python) RETURN_IF_ERROR(check_python(options));
    ASSIGN_OR_RETURN(auto history, HistoryFile::create(options.history, options.run));
    ASSIGN_OR_RETURN(auto partitions, find_partitions(options));
    return std::unique_ptr<Load>(new Load(std::move(history), options, std::move(partitions)));
}

Load::~Load() {
    stop_clients();
    // The shared state owns the members of a lost cluster, whose destruction may block too.
    threads_[Stage::runs_to_end].start("a member of the lost cluster",
                                       [shared = std::move(shared_)] {});
    join_all();
    history_->flush().IgnoreError();  // end() reports a failure
}

bool Load::stop_clients() {
    shared_->given_up = true;  // first, so that readers notice that there are no `ends`
    shared_->no_more_sends = shared_->no_more_input = shared_->read_all = shared_->end = true;
    bool all_stopped = true;
    for (const auto& [stage, threads] : threads_) all_stopped &= wait_for(stage);
    join_all();
    return all_stopped;
}

base::Status Load::abandon_cluster() {
    shared_->cluster_lost = true;
    if (stop_clients()) return base::ok();
    return base::precondition("a client of the lost cluster did not stop");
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

Ends Load::find_ends() {
    std::promise<Ends> promise;
    std::future<Ends> ends = promise.get_future();
    start_thread(
        Stage::last_reader, "the query of end offsets",
        [promise = std::move(promise)](Shared& shared) mutable { find_all_ends(shared, promise); });
    return wait_for(Stage::last_reader) ? ends.get() : Ends(shared_->partitions.size(), {-1, -1});
}

bool Load::read_everything() {
    std::promise<bool> promise;
    std::future<bool> drained = promise.get_future();
    start_thread(Stage::last_reader, "the last reader",
                 [process = last_reader_, promise = std::move(promise)](Shared& shared) mutable {
                     drain(shared, process, promise);
                 });
    return wait_for(Stage::last_reader) && drained.get();
}

base::Result<bool> Load::end(base::Function<void(const char*)> done) {
    shared_->no_more_sends = true;
    wait_for(Stage::sends);
    done("answered");
    if (!shared_->options.transformed_topics.empty()) shared_->input_ends = find_ends();
    shared_->no_more_input = true;
    wait_for(Stage::transforms);
    done("transformed");
    shared_->ends = find_ends();
    shared_->read_all = true;
    wait_for(Stage::consumes);
    shared_->end = true;
    wait_for(Stage::runs_to_end);
    done("consumed");
    // Without waiting for open transactions, `ends` may be too low, and the rest would seem lost.
    const bool drained = !shared_->given_up && read_everything();
    done(drained ? "drained" : "not drained");
    join_all();
    RETURN_IF_ERROR(history_->flush());
    return drained;
}

}  // namespace lab::load
