#pragma once
#include <string>

#include "cli/local/cluster.h"
#include "cli/local/folder.h"
#include "cli/terminal/command.h"

namespace cli {

/// What every `local` command knows: where the cluster lies.
struct Directory {
    std::string path = local::kDefaultDirectory;

    std::string absolute() const;
    void add_option(CLI::App& command);
    /// kNotFound, and what to do: there is no such broker.
    base::Result<local::BrokerFolder> broker(int32_t id) const;
};

/// Prints what `local status` does.
base::Status print_local_status(const Directory&, Format);
/// Prints `text` as a line, or the status as JSON. Its `controller` is null: right after a fault,
/// finding out would wait for an election.
base::Status print_local_result(const Directory&, Format, const std::string& text);

/// Starts one broker of a running cluster, and waits until it serves if it can. Returns a line that
/// says so, with `serves` as its verb.
base::Result<std::string> start_local_broker(const Directory&, const Common&, const local::Member&,
                                             const std::string& serves = "serves");
/// Ends the broker's disk fault, and restarts the broker if the disk had failed.
base::Status heal_local_disk(const Directory&, const Common&, const local::BrokerFolder&);

// Below `moldau local`.
void add_local_logs(CLI::App& local, Chosen& chosen);
void add_local_status(CLI::App& local, Chosen& chosen);
void add_local_scaling(CLI::App& local, Chosen& chosen);  // add and remove
void add_local_links(CLI::App& local, Chosen& chosen);
void add_local_disks(CLI::App& local, Chosen& chosen);  // disk and lose-power
void add_local_aim(CLI::App& local, Chosen& chosen);    // also aimed and disarm

}  // namespace cli
