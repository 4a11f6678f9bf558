#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "cli/local/folder.h"
#include "cli/terminal/common.h"
#include "common/base/function.h"

namespace cli::local {

using Deadline = std::chrono::steady_clock::time_point;

/// A broker of the cluster, and how it is started.
struct Member {
    BrokerFolder folder;
    LaunchSettings settings;
    std::vector<std::string> environment{};  // NAME=VALUE, for this start alone
    std::vector<std::string> shims{};        // to preload, as find_shim() names them
};

/// All that were ever started, by id, as they were started last.
std::vector<Member> members(const std::vector<BrokerFolder>& folders);
/// A broker to add to `all`, which is not empty: without the controller role, with the next id and
/// ports, and with the options of the first. start_broker() creates its folder.
base::Result<Member> next_member(const std::vector<Member>& all);
/// `common`, with the addresses of those that run, paused ones last, and the cluster's credentials.
/// kFailedPrecondition: none runs.
base::Result<Common> client_options(const std::vector<Member>& all, Common common);
/// controller.quorum.voters of these; empty for a broker alone.
std::string voters(const std::vector<Member>& all);
/// Where the controller listener of a broker with this Kafka port is, if not told otherwise: 10,000
/// above it, or below where the kernel gives ports above to connections, so that it may be taken.
uint16_t controller_port(uint16_t kafka_port);
uint16_t http_port(uint16_t kafka_port);
/// 1,011 below the Kafka port: 8081 for 9092.
uint16_t usual_registry_port(uint16_t kafka_port);
/// If the port changes, the controller's port follows it, and the registry's is chosen again.
void set_kafka_port(LaunchSettings&, uint16_t port);
/// Where it tells of health and metrics: HOST:PORT, 552 above the Kafka port (or below, likewise)
/// if its options don't say otherwise. Empty: nowhere.
std::string http_address(const LaunchSettings&);
/// Chooses a free port for its schema registry: the one of last time, or the usual one, or that
/// plus a multiple of 100. Keeps 0, and yields 0 if all are taken.
uint16_t free_registry_port(const LaunchSettings&);
/// Its schema.registry.listener. Empty: none.
std::string registry_address(const Member&);
/// The URL at which a client reaches such an address of `host`; empty if the address is.
std::string local_url(std::string address, const std::string& host = "localhost");
/// The URL of its schema registry; empty if it has none.
std::string registry_url(const Member&);

/// Single brokers can't start in a cluster that was moved or copied since its last start: they
/// would join the original.
base::Status check_not_relocated(const std::vector<BrokerFolder>& folders);
/// kAlreadyExists: one of them or a copy of the cluster runs, or a port that one of them needs is
/// taken.
base::Status can_start(const std::vector<Member>& starting);

/// A broker on its way up.
struct Started {
    Member member;
    Process process;
    uint64_t log_from = 0;  // where in broker.log this run begins
};
/// Starts the broker's process; does not wait until it serves. After can_start().
base::Result<Started> start_broker(const Member& member, const std::string& voters,
                                   bool dies_with_parent);

/// The cuts and pauses that may keep this broker from serving, each with the command that undoes
/// it. Empty if there are none.
std::string faults_affecting(const BrokerFolder&);

/// Waits until each of them answers Metadata with all of `expected` in it, looking at `interrupted`
/// meanwhile. kInvalidArgument, with the end of its log: one of them refused its configuration.
/// kInternal, likewise: one ended otherwise. kCancelled: interrupted. kDeadlineExceeded.
base::Status wait_until_ready(const std::vector<Started>& started,
                              const std::vector<int32_t>& expected, Deadline deadline,
                              base::Function<bool()>& interrupted);

/// The node that decides on metadata now, as far as those that run can tell within a second.
std::optional<int32_t> active_controller(const std::vector<Member>& all);

/// Kills the brokers with their watchdogs, as simultaneously as possible, and waits for their end.
base::Status kill_brokers(const std::vector<BrokerFolder>& folders, Deadline deadline);
/// Ends the brokers: SIGTERM to all, then SIGKILL to those that are still there at the deadline.
/// The ids of the latter.
std::vector<int32_t> stop_brokers(const std::vector<BrokerFolder>& folders, Deadline deadline);

}  // namespace cli::local
