// Faults of disks: `local disk` and `local lose-power`.
#include <filesystem>
#include <random>

#include "absl/strings/str_cat.h"
#include "cli/commands/local/local.h"
#include "cli/local/faulty_disk.h"
#include "cli/terminal/output.h"
#include "cli/terminal/time_text.h"

namespace cli {
namespace {

using local::FaultyDisk;

/// A command that acts on the disks of some brokers.
struct DiskCommand {
    /// Returns what has happened to the brokers, as the end of a sentence.
    using Action =
        base::Result<std::string> (DiskCommand::*)(const std::vector<local::BrokerFolder>&) const;

    Directory directory;
    Common common;
    std::vector<int32_t> ids;
    Action action = nullptr;
    FaultyDisk::Fault fault = FaultyDisk::Fault::none;
    std::string sync_delay = "1s";

    base::Status run() const {
        std::vector<local::BrokerFolder> folders;
        for (const int32_t id : ids) {
            ASSIGN_OR_RETURN(local::BrokerFolder folder, directory.broker(id));
            folders.push_back(std::move(folder));
        }
        ASSIGN_OR_RETURN(const auto lock, local::CommandLock::take(directory.absolute()));
        ASSIGN_OR_RETURN(const std::string result, (this->*action)(folders));
        return print_local_result(directory, common.format,
                                  absl::StrCat("broker ", joined(ids), ": ", result));
    }

    base::Result<std::string> inject(const std::vector<local::BrokerFolder>& folders) const {
        const auto delay_ms = parse_duration_ms(sync_delay);
        if (!delay_ms) return base::invalid("--by needs a time with a unit, such as 500ms or 2s");
        for (const auto& folder : folders) {
            const FaultyDisk disk(folder);
            RETURN_IF_ERROR(disk.check_enabled());
            // Another fault would hide that the broker needs a restart.
            if (disk.fault() == FaultyDisk::Fault::failed && fault != disk.fault())
                RETURN_IF_ERROR(heal_local_disk(directory, common, folder));
            RETURN_IF_ERROR(disk.inject(fault, std::chrono::milliseconds(*delay_ms)));
        }
        return "the disk is " + name_of(fault);
    }

    base::Result<std::string> heal(const std::vector<local::BrokerFolder>& folders) const {
        for (const auto& folder : folders)
            RETURN_IF_ERROR(heal_local_disk(directory, common, folder));
        return std::string("the disk works");
    }

    base::Result<std::string> lose(const std::vector<local::BrokerFolder>& folders) const {
        RETURN_IF_ERROR(local::kill_brokers(folders, common.deadline()));
        for (const auto& folder : folders) {
            FaultyDisk(folder).reset();
            std::error_code error;
            std::filesystem::remove_all(folder.data_path(), error);
            if (error)
                return base::internal("can't delete " + folder.data_path() + ": " +
                                      error.message());
        }
        return std::string("killed, and all its data is deleted");
    }

    base::Result<std::string> lose_power(const std::vector<local::BrokerFolder>& folders) const {
        for (const auto& folder : folders) RETURN_IF_ERROR(FaultyDisk(folder).check_enabled());
        RETURN_IF_ERROR(local::kill_brokers(folders, common.deadline()));
        for (const auto& folder : folders) {
            const FaultyDisk disk(folder);
            disk.heal();
            RETURN_IF_ERROR(disk.lose_power(std::random_device{}()));
        }
        return std::string("killed, and only what was synced is certain to be left");
    }
};

std::pair<CLI::App*, std::shared_ptr<DiskCommand>> add_disk_command(
    CLI::App& parent, Chosen& chosen, const std::string& name, const std::string& text,
    DiskCommand::Action action, FaultyDisk::Fault fault = FaultyDisk::Fault::none) {
    auto added = add_command<DiskCommand>(parent, chosen, name, text);
    auto& [command, options] = added;
    options->action = action;
    options->fault = fault;
    command->add_option("ID", options->ids, "The brokers")->required()->check(at_least(0));
    options->directory.add_option(*command);
    add_format_option(*command, options->common);
    add_timeout_option(*command, options->common);
    return added;
}

}  // namespace

base::Status heal_local_disk(const Directory& directory, const Common& common,
                             const local::BrokerFolder& folder) {
    const FaultyDisk disk(folder);
    const bool had_failed = disk.fault() == FaultyDisk::Fault::failed;
    disk.heal();
    if (!had_failed) return base::ok();
    RETURN_IF_ERROR(local::kill_brokers({folder}, common.deadline()));
    ASSIGN_OR_RETURN(const local::LaunchSettings settings, folder.settings());
    return start_local_broker(directory, common, {folder, settings}).status();
}

void add_local_disks(CLI::App& local, Chosen& chosen) {
    using Fault = FaultyDisk::Fault;
    CLI::App& disk = *add_command_group(local, "disk", "Slow down, fill, fail or lose a disk");
    auto [slow, options] = add_disk_command(disk, chosen, "slow", "Delay every sync, until healed",
                                            &DiskCommand::inject, Fault::slow);
    slow->add_option("--by", options->sync_delay, "The delay")->capture_default_str();
    add_disk_command(disk, chosen, "fill", "Leave no free space, until healed",
                     &DiskCommand::inject, Fault::full);
    add_disk_command(disk, chosen, "fail", "Fail every sync, until healed", &DiskCommand::inject,
                     Fault::failed);
    add_disk_command(disk, chosen, "heal", "End the fault; after `fail`, restart the broker",
                     &DiskCommand::heal);
    add_disk_command(disk, chosen, "lose", "Kill brokers, and delete all their data",
                     &DiskCommand::lose);
    add_disk_command(local, chosen, "lose-power", "Kill brokers, and discard unsynced data",
                     &DiskCommand::lose_power);
}

}  // namespace cli
