// LocalCluster's bucket: its outages, backups and restores.
#include <fcntl.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "cli/lab/faults/local_cluster.h"
#include "cli/local/bucket.h"
#include "cli/terminal/files.h"

namespace lab {
namespace {

/// Brokers log this as the cause when a request to the bucket fails during an outage.
constexpr std::string_view bucket_is_down = "is not a folder";

std::vector<std::string> with_options(std::vector<std::string> arguments,
                                      const std::vector<std::string>& options) {
    for (const std::string& one : options) arguments.insert(arguments.end(), {"--set", one});
    return arguments;
}

}  // namespace

base::Status LocalCluster::create_bucket() {
    RETURN_IF_ERROR(cli::local::create_bucket(path_));
    // start_broker() adds them only while the folder is there, and so not during an outage.
    const std::vector<std::string> options = cli::local::bucket_options(path_);
    setup_.options.insert(setup_.options.begin(), options.begin(), options.end());
    for (cli::local::Member& one : members_) one.settings.set = options_of(one.folder.id());
    return base::ok();
}

/// Swaps the folder with a file.
base::Status LocalCluster::set_bucket_connected(bool connected) {
    const std::string path = bucket_path(), aside = path + ".aside";
    if (std::error_code error; std::filesystem::is_directory(path, error) == connected)
        return base::ok();
    if (!connected) {
        bucket_failures_before_ = count_bucket_failures();
        RETURN_IF_ERROR(cli::write_file(aside, ""));
    }
    if (::renameat2(AT_FDCWD, path.c_str(), AT_FDCWD, aside.c_str(), RENAME_EXCHANGE) == 0)
        return base::ok();
    const std::error_code error(errno, std::generic_category());
    return base::precondition("can't swap " + path + " with " + aside + ": " + error.message());
}

size_t LocalCluster::count_bucket_failures() const {
    size_t out = 0;
    for (const cli::local::Member& one : members_)
        out += count_in_log(one.folder.id(), bucket_is_down);
    return out;
}

base::Status LocalCluster::run_backup_command(const std::vector<std::string>& arguments) const {
    constexpr std::chrono::minutes timeout{10};
    ASSIGN_OR_RETURN(const cli::local::SubprocessResult result, run_command(arguments, timeout));
    if (result.exit_code == 0) return base::ok();
    return base::data_loss(
        absl::StrCat("`moldau ", arguments[0], " ", arguments[1], "` failed: ", result.output));
}

base::Status LocalCluster::back_up_cluster(const ActionRequest& request) {
    ASSIGN_OR_RETURN(cli::KafkaClient client, cli::KafkaClient::connect(clients_));
    ASSIGN_OR_RETURN(ends_before_backup_, end_offsets(client, request.topic));
    return run_backup_command(as_client({"backup", "create"}));
}

base::Status LocalCluster::verify_backup() const {
    return run_backup_command(
        with_options({"backup", "verify"}, cli::local::bucket_options(path_)));
}

base::Status LocalCluster::restore_node(int32_t broker, const std::string& from) const {
    const cli::local::BrokerFolder& folder = member(broker).folder;
    const cli::local::LaunchSettings& settings = member(broker).settings;
    std::vector<std::string> options = settings.set;
    options.push_back(absl::StrCat("listeners=PLAINTEXT://127.0.0.1:", settings.port,
                                   ",CONTROLLER://127.0.0.1:", settings.controller_port));
    if (const std::string voters = cli::local::voters(members_); !voters.empty())
        options.push_back("controller.quorum.voters=" + voters);
    RETURN_IF_ERROR(folder.prepare(settings.controller));
    RETURN_IF_ERROR(run_backup_command(with_options(
        {"restore", "node", "--yes", "--from", from, "--config", folder.properties_path()},
        options)));
    return setup_.disk_faults ? disk(broker).mark_all_durable() : base::ok();
}

base::Result<Successor> LocalCluster::restore_cluster(const std::string& topic) {
    RETURN_IF_ERROR(lose_disks(all()));
    RETURN_IF_ERROR(set_bucket_connected(true));
    // The restored cluster needs an empty bucket of its own.
    const std::string old_bucket = bucket_path() + ".old";
    std::error_code error;
    std::filesystem::rename(bucket_path(), old_bucket, error);
    if (error) return base::precondition("can't move " + bucket_path() + ": " + error.message());
    RETURN_IF_ERROR(cli::local::create_bucket(path_));
    // The lost cluster's group members still retry their commits at the old ports.
    ASSIGN_OR_RETURN(const auto ports, assign_ports());
    for (const int32_t id : all()) RETURN_IF_ERROR(restore_node(id, old_bucket));
    RETURN_IF_ERROR(start(all()));

    ASSIGN_OR_RETURN(cli::KafkaClient client, cli::KafkaClient::connect(clients_));
    ASSIGN_OR_RETURN(Successor out, describe_successor(client, topic));
    // A log that ends too early must not excuse the records that it lacks.
    out.ends.resize(ends_before_backup_.size());
    for (size_t i = 0; i < out.ends.size(); ++i)
        out.ends[i] = std::max(out.ends[i], ends_before_backup_[i]);
    return out;
}

}  // namespace lab
