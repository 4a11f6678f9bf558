// backup create, list and verify.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "absl/strings/str_cat.h"
#include "cli/backups/backup_choice.h"
#include "cli/client/profile.h"
#include "cli/cluster/backups.h"
#include "cli/commands/common/options.h"
#include "cli/local/bucket.h"
#include "cli/local/folder.h"
#include "cli/terminal/prompt.h"
#include "cli/terminal/time_text.h"
#include "common/config/broker_options.h"
#include "services/backup/verify.h"

namespace cli {
namespace {

base::Status require_complete(const kafka::BackupSummary& backup) {
    if (backup.incomplete_partitions == 0) return base::ok();
    return with_exit_code(
        Exit::unmet,
        base::precondition("the backup is incomplete in " +
                           counted(backup.incomplete_partitions, "partition") + ", such as " +
                           backup.first_gap +
                           "\nIt can be restored with these gaps. Repair the partitions, or "
                           "list their topics in backup.topics.exclude."));
}

struct BackupCreate {
    Common common;
    bool full = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        // A broker that fails has lost its run, so another one starts over.
        ASSIGN_OR_RETURN(const auto done, client.retry([&] { return create(client); }));
        if (done.finished_backup == 0) return failure_of(done);
        const auto found =
            std::ranges::find(done.backups, done.finished_backup, &kafka::BackupSummary::id);
        if (found == done.backups.end())
            return base::precondition(
                absl::StrCat("backup ", done.finished_backup,
                             " is complete, but is not listed: ", done.list_error));
        print(*found);
        return require_complete(*found);
    }

    /// A run sees only that the bucket is unclaimed, not why the claim has failed.
    static base::Status failure_of(const kafka::DescribeBackupsResponse& state) {
        std::string text = "the backup has failed: " + state.run_error;
        if (!state.bucket_error.empty() && state.bucket_error != state.run_error)
            text += "\nThe broker's last check of the bucket failed with: " + state.bucket_error;
        return base::precondition(text);
    }

    base::Result<kafka::DescribeBackupsResponse> create(KafkaClient& client) const {
        constexpr base::Backoff backoff{.initial_ms = 10, .max_ms = 500};
        ASSIGN_OR_RETURN(Connection* const broker, broker_with_the_bucket(client));
        ASSIGN_OR_RETURN(const auto started, client.call<kafka::CreateBackupResponse>(
                                                 broker, kafka::CreateBackupRequest{full}));
        if (started.error_code == kafka::ErrorCode::invalid_config)
            return base::precondition("can't take a backup: " + started.error_message.value_or("") +
                                      "\nGive all brokers a bucket.url and a bucket.key.file.");
        RETURN_IF_ERROR(check_error(started, "can't take a backup"));
        Progress progress;
        for (int64_t polls = 0;; ++polls) {
            std::this_thread::sleep_for(std::chrono::milliseconds(backoff.delay_ms(polls)));
            ASSIGN_OR_RETURN(auto state, client.call<kafka::DescribeBackupsResponse>(
                                             broker, kafka::DescribeBackupsRequest{}));
            RETURN_IF_ERROR(check_error(state, "the backup goes on, but can't be watched"));
            client.set_deadline(common.deadline());
            if (state.finished_run >= started.run) return state;
            if (state.partitions > 0)
                progress.tell("copying " + counted(state.partitions, "partition"),
                              100 * state.copied_partitions / state.partitions);
        }
    }

    void print(const kafka::BackupSummary& one) const {
        if (common.format == Format::json) print_json(backup_json(one));
        else
            std::printf("created backup %s as of %s: %s, %s, of which %s uploaded\n",
                        std::to_string(one.id).c_str(), utc_text(one.time_ms).c_str(),
                        counted(one.topics, "topic").c_str(), bytes_text(one.bytes).c_str(),
                        bytes_text(std::min(one.uploaded_bytes, one.bytes)).c_str());
    }
};

struct BackupList {
    Common common;
    BackupChoice choice;

    base::Status run() const {
        const bool reads_bucket =
            !choice.url.empty() || !choice.store_file.empty() || !choice.configuration.file.empty();
        ASSIGN_OR_RETURN(const auto backups, reads_bucket ? from_bucket() : from_cluster());
        Table table({"ID", "AS OF", "TOPICS", "PARTITIONS", "SIZE", "UPLOADED", "NOTE"});
        auto json = Json::array();
        for (const auto& one : backups) {
            json.push_back(backup_json(one));
            if (!one.error.empty())
                table.add({std::to_string(one.id), "?", "?", "?", "?", "?", one.error});
            else
                table.add({std::to_string(one.id), utc_text(one.time_ms),
                           std::to_string(one.topics), std::to_string(one.partitions),
                           bytes_text(one.bytes), bytes_text(one.uploaded_bytes), note_on(one)});
        }
        print_table_or_json(common.format, table, json);
        return base::ok();
    }

    static std::string note_on(const kafka::BackupSummary& one) {
        if (one.incomplete_partitions > 0)
            return counted(one.incomplete_partitions, "incomplete partition");
        return one.excluded_topics > 0 ? counted(one.excluded_topics, "excluded topic") : "";
    }

    base::Result<std::vector<kafka::BackupSummary>> from_bucket() const {
        ASSIGN_OR_RETURN(const auto bucket, choice.open());
        ASSIGN_OR_RETURN(auto backups, backup::read_summaries(bucket->objects()));
        if (backups.empty()) print_note("there is no backup in " + bucket->url());
        return backups;
    }

    base::Result<std::vector<kafka::BackupSummary>> from_cluster() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(auto response, client.retry([&] {
            return describe_backups(client, broker_with_the_bucket(client), true);
        }));
        if (response.list_error.empty()) return std::move(response.backups);
        return base::precondition("can't list the backups: " + response.list_error);
    }
};

/// Chooses the bucket of the cluster in ./.moldau, unless `choice` or the environment names another
/// bucket or cluster.
base::Result<BackupChoice> or_local_bucket(BackupChoice choice) {
    if (!choice.url.empty() || !choice.store_file.empty() || !choice.store_options.empty() ||
        !choice.configuration.file.empty() || !choice.configuration.set.empty())
        return choice;
    const auto options = local::bucket_options(local::kDefaultDirectory);
    if (options.empty()) return choice;
    ASSIGN_OR_RETURN(const ClusterTarget target, choose_target({}));
    ASSIGN_OR_RETURN(const auto properties, choice.configuration.read());
    if (!target.bootstrap.empty() || std::getenv("MOLDAU_BROKERS") != nullptr ||
        broker::settings_from(properties).static_configs.contains(config::bucket_url))
        return choice;
    print_note("using the bucket of the cluster in ./.moldau");
    choice.configuration.set = options;
    return choice;
}

struct BackupVerify {
    Common common;
    BackupChoice choice;

    base::Status run() const {
        constexpr size_t threads = 4;
        ASSIGN_OR_RETURN(const BackupChoice source, or_local_bucket(choice));
        ASSIGN_OR_RETURN(const auto bucket, source.open());
        ASSIGN_OR_RETURN(const auto manifest, source.find(*bucket));
        const kafka::BackupSummary summary = backup::summary_of(manifest);
        ASSIGN_OR_RETURN(
            const auto result,
            backup::verify(
                bucket->objects(), manifest, threads,
                ReadProgress("verifying", static_cast<uint64_t>(summary.bytes)).callback()));
        if (common.format == Format::json) {
            auto gaps = Json::array();
            for (int i = 0; i < manifest.incomplete_partitions_size(); ++i)
                gaps.push_back(backup::gap_text(manifest, i));
            print_json({{"backup", backup_json(summary)},
                        {"incomplete", gaps},
                        {"objects", result.objects},
                        {"problems", result.problems}});
        } else {
            for (const std::string& problem : result.problems)
                std::printf("%s\n", displayable(problem).c_str());
            if (result.problems.empty())
                std::printf(
                    "%s is %s: %s, %s\n", backup_text(manifest).c_str(),
                    summary.incomplete_partitions == 0 ? "intact" : "readable, but incomplete",
                    counted(static_cast<int64_t>(result.objects), "object").c_str(),
                    bytes_text(summary.bytes).c_str());
        }
        for (const std::string& warning : incomplete_warnings(manifest)) print_warning(warning);
        if (result.problems.empty()) return require_complete(summary);
        return with_exit_code(
            Exit::unmet,
            base::data_loss(absl::StrCat(
                "backup ", manifest.id(),
                " can't be restored whole: ", counted(std::ssize(result.problems), "object"),
                " can't be read\nOther backups may share them. For a new one that "
                "shares none: moldau backup create --full. To restore the rest: --accept-gaps")));
    }
};

}  // namespace

void add_backup(CLI::App& app, Chosen& chosen) {
    CLI::App* group =
        add_command_group(app, "backup", "Take, list and verify backups of the cluster");
    auto [create, create_options] = add_client_command<BackupCreate>(
        *group, chosen, "create",
        "Take a backup, and wait for it; it goes on if this is interrupted");
    create->get_option("--timeout")
        ->description("Seconds without a response until it gives up with exit code 4");
    create->add_flag("--full", create_options->full,
                     "Copy all records again, and share nothing with earlier backups");

    auto [list, list_options] = add_client_command<BackupList>(
        *group, chosen, "list",
        "List the cluster's backups, or with --from or --config those in a bucket");
    add_bucket_options(*list, list_options->choice);

    auto [verify, verify_options] = add_command<BackupVerify>(
        *group, chosen, "verify",
        "Download and check a backup; exit code 3 if it is damaged or incomplete");
    verify->add_option("BACKUP", verify_options->choice.backup, "An id, a time, or latest");
    add_bucket_options(*verify, verify_options->choice);
    add_format_option(*verify, verify_options->common);
}

}  // namespace cli
