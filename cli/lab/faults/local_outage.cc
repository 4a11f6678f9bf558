// LocalCluster's faults for brokers that are down, and how it brings those back.
#include <chrono>
#include <filesystem>

#include "cli/client/kafka_client.h"
#include "cli/lab/cluster/leaders.h"
#include "cli/lab/faults/damage.h"
#include "cli/lab/faults/local_cluster.h"
#include "cli/local/power_loss.h"
#include "common/base/contains.h"
#include "common/base/file.h"

namespace lab {
namespace {

base::Status copy_directory(const std::string& from, const std::string& to) {
    namespace fs = std::filesystem;
    std::error_code error;
    fs::remove_all(to, error);
    if (!error) fs::copy(from, to, fs::copy_options::recursive, error);
    if (!error) fs::remove_all(fs::path(to) / cli::local::kept_folder, error);
    if (!error) return base::ok();
    return base::precondition("can't copy " + from + " to " + to + ": " + error.message());
}

}  // namespace

base::Status LocalCluster::silence(const std::vector<int32_t>& brokers) {
    std::vector<int32_t> without_sockets;
    for (const int32_t id : brokers) {
        if (silences_.contains(id)) continue;
        Silence& silence = silences_[id];
        const auto process = member(id).folder.process();
        if (process) RETURN_IF_ERROR(suspend(id, Scope::machine));
        if (!process || !silence.adopt_sockets(process->pid)) without_sockets.push_back(id);
    }
    RETURN_IF_ERROR(kill(brokers));
    for (const int32_t id : without_sockets) {
        RETURN_IF_ERROR(silences_[id].occupy(member(id).settings.port));
        RETURN_IF_ERROR(silences_[id].occupy(member(id).settings.controller_port));
    }
    return base::ok();
}

std::string LocalCluster::backup_path(int32_t broker) const {
    return path_ + "/backup-" + std::to_string(broker);
}

/// A consistent copy, as a snapshot of the volume would be.
base::Status LocalCluster::back_up(int32_t broker) const {
    RETURN_IF_ERROR(suspend(broker, Scope::machine));
    base::Status status = copy_directory(member(broker).folder.data_path(), backup_path(broker));
    status.Update(resume({broker}));
    return status;
}

base::Result<std::string> LocalCluster::restore(int32_t broker) const {
    std::error_code error;
    if (!std::filesystem::exists(backup_path(broker), error))
        return base::precondition("broker " + std::to_string(broker) +
                                  " has no backup: say `back up the disk of` it first");
    RETURN_IF_ERROR(copy_directory(backup_path(broker), member(broker).folder.data_path()));
    return "its data directory is the old copy";
}

base::Result<std::string> LocalCluster::find_topic_id(const std::string& topic) const {
    constexpr std::chrono::seconds timeout{60};
    ASSIGN_OR_RETURN(
        cli::KafkaClient client,
        cli::KafkaClient::connect(clients_, std::chrono::steady_clock::now() + timeout));
    ASSIGN_OR_RETURN(const auto described, client.topic(topic));
    return described.topic_id.to_string();
}

base::Status LocalCluster::damage_disks(const ActionRequest& request) {
    RETURN_IF_ERROR(kill(request.brokers));
    for (const int32_t id : request.brokers) {
        const std::string data_path = member(id).folder.data_path();
        ASSIGN_OR_RETURN(const std::string done,
                         request.action == FaultAction::restore_disk
                             ? restore(id)
                             : damage_directory(request.damage, data_path, topic_id_, random_));
        if (setup_.disk_faults) RETURN_IF_ERROR(disk(id).mark_all_durable());
        damaged_.insert(id);
        if (request.on_detail) request.on_detail(done);
    }
    return base::ok();
}

/// A refusal is an orderly exit with a message; a crash prints none.
bool LocalCluster::has_refused_damage(int32_t broker) const {
    if (!damaged_.contains(broker) || member(broker).folder.process()) return false;
    const std::string log = base::read_file(member(broker).folder.log_path()).value_or("");
    return log.find("\nerror: ", launched_.at(broker).log_from) != std::string::npos;
}

bool LocalCluster::is_led() const {
    std::vector<int32_t> running;
    cli::Common common = clients_;
    for (const cli::local::Member& one : members_) {
        const auto process = one.folder.process();
        const auto state = process ? cli::local::look(*process) : std::nullopt;
        if (!state || state->paused) continue;
        if (running.empty()) common.bootstrap.clear();
        else common.bootstrap += ",";
        common.bootstrap += "127.0.0.1:" + std::to_string(one.settings.port);
        running.push_back(one.folder.id());
    }
    auto client =
        cli::KafkaClient::connect(common, std::chrono::steady_clock::now() + check_timeout);
    if (!client.ok()) return false;
    const auto metadata = client->metadata(std::nullopt);
    if (!metadata.ok()) return false;
    for (const auto& topic : metadata->topics)
        for (const auto& partition : topic.partitions)
            if (is_majority(running, partition.replica_nodes) &&
                !base::contains(running, partition.leader_id))
                return false;
    return true;
}

}  // namespace lab
