#include "cli/lab/run/runner.h"

#include <algorithm>
#include <chrono>
#include <future>
#include <memory>
#include <optional>
#include <random>
#include <thread>

#include "absl/time/clock.h"
#include "cli/cluster/describe.h"
#include "cli/cluster/topics.h"
#include "cli/lab/cluster/cleanup.h"
#include "cli/lab/cluster/watch.h"
#include "cli/lab/faults/external_cluster.h"
#include "cli/lab/faults/linked_clusters.h"
#include "cli/lab/faults/local_cluster.h"
#include "cli/lab/load/load.h"
#include "cli/lab/run/conductor.h"
#include "cli/lab/run/judge.h"
#include "cli/lab/run/program_results.h"
#include "cli/lab/run/recorder.h"
#include "cli/lab/run/replicas.h"
#include "cli/lab/run/results.h"
#include "cli/lab/run/setup.h"
#include "cli/lab/run/status_watch.h"
#include "cli/lab/run/temporary_folder.h"
#include "cli/terminal/output.h"
#include "cli/terminal/shell_quote.h"
#include "cli/terminal/signals.h"

namespace lab {
namespace {

constexpr double timeout_seconds = 120;

std::string watched_topic(const Settings& settings) {
    if (settings.program) return settings.program->input_topic;
    return settings.against ? "moldau-lab-" + std::to_string(std::random_device{}()) : "lab";
}

/// One run, from its cluster to its verdict.
class Runner {
  public:
    explicit Runner(const Settings& settings)
        : settings_(settings),
          scenario_(settings.scenario),
          topic_(watched_topic(settings)),
          topics_(topics_for(scenario_, topic_, settings_.against.has_value())) {
        if (!settings.program) return;
        topics_.push_back(topics_.front());
        topics_.back().name = settings.program->records->setup().output_topic;
    }
    ~Runner() {
        // From here on a signal would terminate the process before the report is written.
        signals_.ignore();
        program_.reset();
        load_.reset();
        if (!settings_.against || !made_topic_) return;
        screen_.note("deleting the topic " + topic_ + " and its group, which may take a minute");
        clean_up({.topic = topic_, .group = made_group_ ? load_options().group("group") : ""},
                 target_->clients(), [this](const std::string& line) { screen_.note(line); });
    }
    Runner(const Runner&) = delete;

    base::Result<Finished> run() {
        cli::ignore_closed_pipes();
        ASSIGN_OR_RETURN(TemporaryFolder made, settings_.keep.empty()
                                                   ? TemporaryFolder::make()
                                                   : TemporaryFolder::kept_at(settings_.keep));
        folder_.emplace(std::move(made));
        const base::Status started = start();
        if (absl::IsCancelled(started)) signals_.ignore();  // a closed terminal sends several
        RETURN_IF_ERROR(started);
        const base::Status judged = execute_and_judge();
        // An incomplete history is useless, and has filled its disk.
        if (absl::IsResourceExhausted(judged))
            return base::exhausted("the run says nothing: " + base::message(judged) +
                                   "\nFor a disk with more space, set TMPDIR, or --keep.");
        // An interrupted run needs no logs to explain why it is invalid.
        if (!judged.ok() || run_.verdict == Verdict::broken ||
            (run_.verdict == Verdict::invalid && !ending_.cut_short))
            folder_->keep();
        if (!judged.ok())
            return base::Status(
                judged.code(),
                base::message(judged) + "\nLogs, data and histories: " + folder_->path());
        return Finished{std::move(run_), folder_->is_kept() ? folder_->path() : ""};
    }

  private:
    base::Status execute_and_judge() {
        RETURN_IF_ERROR(execute());
        ASSIGN_OR_RETURN(const Report report, check());
        fill_results(report, observations_, run_);
        if (settings_.program) check_program(*settings_.program);
        judge(scenario_, report, ending_, run_);
        return base::ok();
    }

    void check_program(const ProgramSettings& program) {
        run_.program = {.command = cli::shell_command(program.command),
                        .input = topic_,
                        .output = program.records->setup().output_topic,
                        .match = program.records->setup().match.text(),
                        .allows_duplicates = program.rules.allows_duplicates,
                        .allows_any_order = program.rules.allows_any_order,
                        .unmatched = program.records->progress().unmatched,
                        .exits = program_->exits(),
                        .hangs = program_->hangs()};
        fill_program_results(scenario_, program.records->seen(), observations_.began_ns, run_);
    }

    std::string in_folder(const std::string& name) const { return folder_->path() + "/" + name; }
    bool interrupted() { return signals_.wait(std::chrono::milliseconds{0}).has_value(); }

    base::Status start() {
        RETURN_IF_ERROR(check_program_steps(scenario_, settings_.program.has_value()));
        if (settings_.native) RETURN_IF_ERROR(check_native_client(scenario_, !settings_.against));
        if (scenario_.replaces_cluster() && settings_.minutes > 0)
            return base::invalid(
                "a scenario with `standby` or `restore the cluster` can't be repeated: leave out "
                "--minutes");
        if (!settings_.against) RETURN_IF_ERROR(start_cluster());
        cli::Interruption interruption([this] { return interrupted(); });
        if (settings_.against) RETURN_IF_ERROR(find_cluster());
        RETURN_IF_ERROR(Conductor::check_actions(scenario_, *target_));
        ASSIGN_OR_RETURN(cli::KafkaClient client, cli::KafkaClient::connect(target_->clients()));
        ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::vector<std::string>{}));
        brokers_.insert(brokers_.end(), metadata.brokers.begin(), metadata.brokers.end());
        std::ranges::sort(brokers_, {}, &Watch::Broker::node_id);
        const auto own_topics =
            settings_.program ? topics_ : topics_for(scenario_, load_topic_alias, false);
        RETURN_IF_ERROR(Conductor::check_selectors(scenario_, own_topics, brokers_, client));
        if (settings_.against) announce_plan();
        run_.scenario = scenario_.name;
        run_.text = scenario_.text;
        run_.command = settings_.command;
        run_.seed = settings_.seed;
        run_.cluster = target_->text();
        for (const Watch::Broker& one : brokers_)
            run_.brokers.push_back(
                {one.node_id, one.host + ":" + std::to_string(one.port), one.rack.value_or("")});
        made_topic_ = true;  // it may exist even if no response arrives
        for (const cli::NewTopic& one : topics_) RETURN_IF_ERROR(make_topic(client, one));
        if (linked_ != nullptr) RETURN_IF_ERROR(linked_->link());
        if (scenario_.all_group_types)
            RETURN_IF_ERROR(client.retry([&] {
                return cli::alter_configs(client, {queue_configs(load_options())},
                                          "can't configure the share group");
            }));
        if (settings_.program)
            RETURN_IF_ERROR(settings_.program->records->register_schema(
                target_->clients(), local_->registry_url(), topic_));
        run_.setup = setup_of(client);
        ASSIGN_OR_RETURN(const cli::Access access,
                         cli::read_access(target_->clients().command_config));
        watch_ = std::make_unique<Watch>(access, brokers_, topic_,
                                         static_cast<size_t>(scenario_.partitions));
        if (interruption.has_come()) return absl::CancelledError("interrupted");
        return wait_for_replicas();
    }

    base::Status start_cluster() {
        screen_.note("starting " + cli::counted(scenario_.brokers, "broker"));
        LocalCluster::Setup setup = brokers_for(scenario_, settings_.seed);
        setup.registry = settings_.program.has_value();
        ASSIGN_OR_RETURN(auto cluster, LocalCluster::start(in_folder("cluster"), setup,
                                                           [this] { return interrupted(); }));
        if (settings_.native) native_ = cluster->grpc();
        brokers_ = cluster->spares();
        if (scenario_.standby) return start_standby(std::move(cluster));
        local_ = cluster.get();
        target_ = std::move(cluster);
        return base::ok();
    }

    base::Status start_standby(std::unique_ptr<LocalCluster> primary) {
        screen_.note("starting a standby of " + cli::counted(scenario_.brokers, "broker"));
        ASSIGN_OR_RETURN(auto standby, LocalCluster::start(in_folder("standby"),
                                                           brokers_for(scenario_, settings_.seed),
                                                           [this] { return interrupted(); }));
        auto both = std::make_unique<LinkedClusters>(std::move(primary), std::move(standby));
        linked_ = both.get();
        target_ = std::move(both);
        return base::ok();
    }

    base::Status replace_cluster() {
        const cli::Interruption interruption([this] { return interrupted(); });
        RETURN_IF_ERROR(load_->abandon_cluster());
        ASSIGN_OR_RETURN(const Successor next, scenario_.standby ? linked_->fail_over(topic_)
                                                                 : local_->restore_cluster(topic_));
        load_->resume_on(target_->clients(), next.ends);
        watch_->move_to(next.brokers);
        run_.restored = !scenario_.standby;
        return base::ok();
    }

    base::Status find_cluster() {
        if (scenario_.standby)
            return base::invalid("`standby` is possible only with brokers that the lab starts");
        if (scenario_.bucket)
            return base::invalid("`bucket` is possible only with brokers that the lab starts");
        if (scenario_.all_group_types)
            return base::invalid(
                "`all group types` is possible only with brokers that the lab starts: it needs "
                "short sessions and locks");
        // These use the same names in every run, which may collide with the users' own.
        if (scenario_.transactions || scenario_.churn)
            return base::invalid(
                "`transactions` and `churn` are possible only with brokers that the lab starts");
        if (scenario_.secure || !scenario_.options.empty())
            screen_.note("`secure` and `option` say nothing to brokers that run already");
        ASSIGN_OR_RETURN(
            target_,
            ExternalCluster::find(
                {.clients = *settings_.against,
                 .platform = settings_.platform,
                 .commands = scenario_.commands,
                 .log_path = in_folder("commands.log"),
                 .console = {.print = [this](const std::string& line) { screen_.note(line); },
                             .interrupted = [this] { return interrupted(); }}}));
        return base::ok();
    }

    /// Announces the plan to the operator of an external cluster.
    void announce_plan() {
        screen_.note("the lab makes the topic " + topic_ + " on " + target_->text() +
                     ", sends it " + cli::counted(scenario_.rate, "record") +
                     " a second, and deletes it in the end; lab-0 is its partition 0, and so on");
        if (settings_.platform)
            screen_.note("faults are done by " + settings_.platform->text() +
                         ", without another question");
        else if (!scenario_.commands.empty())
            screen_.note("faults that have a command are done without another question");
        else screen_.note("the lab breaks nothing by itself: it asks you for each fault");
    }

    base::Status make_topic(cli::KafkaClient& client, const cli::NewTopic& spec) {
        RETURN_IF_ERROR(cli::create_topic(client, spec, true).status());
        RETURN_IF_ERROR(client.retry([&] { return cli::check_topic_ready(client, spec.name); }));
        if (!is_tiered(spec)) return base::ok();
        ASSIGN_OR_RETURN(const auto topic, client.topic(spec.name));
        pruned_topics_.push_back(topic.topic_id);
        return base::ok();
    }

    Setup setup_of(cli::KafkaClient& client) const {
        Setup out{.acks = load_options().acks,
                  .rate = load_options().rate,
                  .client = load::client_name(load_options())};
        const std::vector<std::string> names{"unclean.leader.election.enable", "write.caching"};
        const auto configs = client.retry([&]() -> base::Result<std::vector<cli::Config>> {
            ASSIGN_OR_RETURN(cli::Connection* const connection, client.any());
            return cli::describe_configs(*connection, cli::ConfigOf::topic, {topic_}, names,
                                         client.deadline());
        });
        // Without them a report just names fewer settings.
        for (const cli::Config& one : configs.value_or(std::vector<cli::Config>{}))
            out.topic_configs[one.name] = one.value;
        return out;
    }

    base::Status wait_for_replicas() {
        const auto until =
            std::chrono::steady_clock::now() + std::chrono::duration<double>(timeout_seconds);
        while (!all_in_sync(watch_->now())) {
            if (signals_.wait(std::chrono::milliseconds{50}))
                return absl::CancelledError("interrupted");
            if (std::chrono::steady_clock::now() > until)
                return absl::DeadlineExceededError("not all replicas of a new topic are in sync");
        }
        return base::ok();
    }

    load::Options load_options() const {
        load::Options out = load_for(scenario_, topic_);
        out.common = target_->clients();
        out.native = native_;
        out.python = settings_.python;
        out.history = in_folder("clients.history");
        out.run = settings_.seed;
        for (const cli::NewTopic& one : topics_) out.partitions[one.name] = one.partitions;
        if (settings_.against) out.groups = topic_ + "-";  // avoids the users' groups
        out.timeout_seconds = timeout_seconds;
        if (settings_.program) feed_program(settings_.program->records, out);
        return out;
    }

    /// Executes the scenario under load, until everything has been read or a signal arrives.
    base::Status execute() {
        made_group_ = true;  // it may exist from now on
        ASSIGN_OR_RETURN(load_, load::Load::start(load_options()));
        if (settings_.program) RETURN_IF_ERROR(start_program(*settings_.program));
        run_.began = absl::FormatTime("%Y-%m-%dT%H:%M:%SZ", absl::Now(), absl::UTCTimeZone());
        const double total = std::max(scenario_.seconds(), settings_.minutes * 60);
        Recorder recorder(*load_, *watch_, screen_, scenario_.min_isr, total);
        Conductor conductor(
            scenario_, *target_, brokers_, *watch_, load_->seen(), recorder, screen_, signals_,
            [this] { return replace_cluster(); }, program_.get());
        std::optional<StatusWatch> status;
        // A cluster is healthy while an aimed fault stalls its clients.
        if (!target_->is_external() && !scenario_.replaces_cluster() && !scenario_.has(Verb::aim))
            status.emplace(target_->clients(), *load_, *watch_, recorder);
        ending_.status = conductor.run(settings_.minutes * 60, settings_.ends_on_time);
        if (program_) finish_program(conductor);
        if (status) ending_.unexplained = status->finish();
        RETURN_IF_ERROR(recorder.history_status());
        ending_.cut_short = absl::IsCancelled(ending_.status);
        ending_.failed = conductor.failed();
        ending_.leaderless = conductor.leaderless();
        run_.steps = conductor.steps();
        // An external cluster may have other controllers, and faults that the lab can't see.
        if (!target_->is_external()) {
            run_.voters = conductor.voters();
            run_.broker_faults = conductor.broker_faults();
        }
        run_.placement = conductor.placement();
        run_.seconds = recorder.now();
        if (!ending_.cut_short) {
            recorder.set_activity("reading everything once more");
            const base::Status read = read_everything();
            RETURN_IF_ERROR(recorder.history_status());
            ending_.cut_short = absl::IsCancelled(read);
            if (!ending_.cut_short) RETURN_IF_ERROR(read);
        }
        if (!ending_.cut_short) ending_.stuck = load_->seen().stuck;
        observations_ = {topic_,
                         recorder.began_ns(),
                         scenario_.min_isr,
                         recorder.finish(),
                         watch_->changes(),
                         load_->libraries(),
                         load_->seen().options.shown_topic()};
        run_.machine = recorder.machine();
        return base::ok();
    }

    base::Status start_program(const ProgramSettings& program) {
        program_ = std::make_unique<Program>(
            Program::Setup{program.command, in_folder("program.log"), target_->clients(),
                           local_->registry_url(), topic_, program.records});
        screen_.note("starting the program; its output goes to " + in_folder("program.log"));
        return program_->execute(FaultAction::start_program);
    }

    /// The output of its shutdown counts too.
    void finish_program(Conductor& conductor) {
        load_->stop_sending();
        if (ending_.status.ok()) ending_.status = conductor.wait_for_last_outputs();
        ending_.status.Update(program_->execute(FaultAction::stop_program));
        program_->note_commits();
    }

    base::Status read_everything() {
        auto reading = std::async(std::launch::async,
                                  [this] { return load_->end([](const char*) {}).status(); });
        while (reading.wait_for(std::chrono::milliseconds{0}) != std::future_status::ready)
            if (signals_.wait(std::chrono::milliseconds{50})) {
                load_->give_up();
                reading.wait();
                return absl::CancelledError("interrupted");
            }
        return reading.get();
    }

    /// Checks the clients' history, and the replicas on disk if they are accessible.
    base::Result<Report> check() {
        screen_.note(ending_.cut_short ? "interrupted: checking what clients saw until now"
                                       : "checking every record");
        const std::string clients = load_->seen().options.history;
        load_.reset();
        if (ending_.cut_short) return check_files({clients});
        // Replicas must be equal only if they are in sync.
        const bool is_in_sync =
            ending_.status.ok() || target_->is_settled(all_in_sync(watch_->now())).value_or(false);
        watch_.reset();
        // Only whole blocks are compared, and a tiered log has few records on disk.
        HashOptions options{.block_offsets = scenario_.bucket ? 50 : 1000,
                            .pruned_topics = pruned_topics_};
        // Without limits, whole logs are compared.
        if (is_in_sync && !target_->is_external())
            add_internal_topics(target_->clients(), options).IgnoreError();
        // An in-sync replica receives the last writes with its next fetch.
        std::this_thread::sleep_for(std::chrono::milliseconds(500));
        const auto data = target_->end();
        if (!data.ok() && !absl::IsInternal(ending_.status)) ending_.status = data.status();
        if (ending_.status.ok() && scenario_.backups) ending_.status = verify_backup();
        if (!data.ok() || !is_in_sync) return check_files({clients});
        return check_with_replicas(clients, *data, options);
    }

    base::Result<Report> check_with_replicas(const std::string& clients,
                                             const std::vector<Target::Data>& data,
                                             const HashOptions& options) {
        std::vector<std::string> histories{clients};
        int64_t skipped = 0;
        for (const Target::Data& one : data) {
            histories.push_back(in_folder("replicas-" + std::to_string(one.broker)));
            const auto hashed = hash_replicas(one.directory, static_cast<uint32_t>(one.broker),
                                              settings_.seed, histories.back(), options);
            // The full disk is the lab's problem, not the cluster's.
            if (absl::IsResourceExhausted(hashed.status())) return hashed.status();
            // An unreadable log is a broken promise too.
            if (!hashed.ok())
                ending_.status = base::internal("the log of broker " + std::to_string(one.broker) +
                                                ": " + base::message(hashed.status()));
            else skipped = std::max(skipped, hashed->skipped_offsets);
        }
        if (skipped > 0)
            screen_.note("not compared: up to " + cli::counted(skipped, "record") +
                         " per broker, written to internal topics after the run");
        return check_files(histories);
    }

    base::Status verify_backup() {
        RETURN_IF_ERROR(local_->verify_backup());
        screen_.note("the latest backup is intact");
        return base::ok();
    }

    const Settings& settings_;
    const Scenario& scenario_;
    const std::string topic_;  // the one that is watched
    std::vector<cli::NewTopic> topics_;
    bool made_topic_ = false, made_group_ = false;
    cli::Signals signals_;  // must exist before any thread starts
    LiveView screen_;
    std::optional<TemporaryFolder> folder_;  // outlives the brokers in it
    std::unique_ptr<Target> target_;
    LinkedClusters* linked_ = nullptr;  // the target, if the scenario has a standby
    LocalCluster* local_ = nullptr;     // the target, if it is a single local cluster
    std::optional<load::GrpcAccess> native_;
    std::vector<Watch::Broker> brokers_;  // with those that are added later
    std::unique_ptr<Watch> watch_;
    std::unique_ptr<load::Load> load_;
    std::unique_ptr<Program> program_;
    Ending ending_{.is_external = settings_.against.has_value()};
    std::vector<base::Uuid> pruned_topics_;  // see HashOptions
    Observations observations_;
    Run run_;
};

}  // namespace

base::Result<Finished> run_scenario(const Settings& settings) { return Runner(settings).run(); }

}  // namespace lab
