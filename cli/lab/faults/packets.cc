#include "cli/lab/faults/packets.h"

#include <ifaddrs.h>
#include <net/if.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <sstream>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "cli/local/subprocess.h"

namespace lab {
namespace {

/// Returns the tool's output. If the tool fails, returns kFailedPrecondition with that output.
base::Result<std::string> run_tool(const std::string& log_path, const std::string& tool,
                                   const std::vector<std::string>& arguments) {
    std::vector<std::string> command_line{"/usr/bin/env", tool};
    command_line.insert(command_line.end(), arguments.begin(), arguments.end());
    constexpr std::chrono::seconds timeout{30};
    ASSIGN_OR_RETURN(const cli::local::SubprocessResult result,
                     cli::local::run_subprocess(std::move(command_line), log_path, timeout));
    if (result.exit_code == 0) return result.output;
    return base::precondition(tool + " failed: " + result.output);
}

base::Result<std::string> iptables(const std::string& log_path,
                                   std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), "-w");
    return run_tool(log_path, "iptables", arguments);
}

base::Result<std::string> tc(const std::string& log_path, const std::string& arguments) {
    return run_tool(log_path, "tc", absl::StrSplit(arguments, ' '));
}

/// Whether loopback is the only interface that is up.
bool has_only_loopback() {
    ifaddrs* all = nullptr;
    if (::getifaddrs(&all) != 0) return false;
    bool alone = true;
    for (const ifaddrs* one = all; one != nullptr; one = one->ifa_next)
        alone = alone && ((one->ifa_flags & IFF_UP) == 0 || (one->ifa_flags & IFF_LOOPBACK) != 0);
    ::freeifaddrs(all);
    return alone;
}

std::vector<std::string> rule(const char* change, uint16_t port, Packets::Direction direction,
                              int max_bytes) {
    const bool to = direction == Packets::Direction::to;
    // TCP notices a drop on output, but it must not notice that a large packet is lost on its way.
    const char* const chain = to || max_bytes > 0 ? "INPUT" : "OUTPUT";
    const char* const match = to ? "--dport" : "--sport";
    std::vector<std::string> out{change, chain, "-p", "tcp", match, std::to_string(port)};
    if (max_bytes > 0)
        out.insert(out.end(), {"-m", "length", "!", "--length", "0:" + std::to_string(max_bytes)});
    out.insert(out.end(), {"-j", "DROP"});
    return out;
}

}  // namespace

base::Status Packets::can_drop() {
    if (::geteuid() == 0 && has_only_loopback()) return base::ok();
    return base::precondition(
        "packets are dropped or delayed only by root, and in a network of loopback alone\nAs root: "
        "unshare "
        "--net sh -c 'ip link set lo up && moldau lab run ...'");
}

base::Status Packets::drop(uint16_t port, Direction direction, int max_bytes) const {
    RETURN_IF_ERROR(can_drop());
    return iptables(log_path_, rule("-A", port, direction, max_bytes)).status();
}

bool Packets::were_dropped(uint16_t port) const {
    const auto listed = iptables(log_path_, {"-nvxL"});
    std::istringstream lines(listed.value_or(""));
    // A rule's line contains dpt:PORT or spt:PORT.
    const std::string of_port = "pt:" + std::to_string(port) + " ";
    for (std::string line; std::getline(lines, line);) {
        line += ' ';
        // The number of packets comes first.
        if (line.find(of_port) != std::string::npos && std::strtoull(line.c_str(), nullptr, 10) > 0)
            return true;
    }
    return false;
}

base::Status Packets::pass(uint16_t port, int max_bytes) const {
    RETURN_IF_ERROR(can_drop());
    for (const Direction direction : {Direction::to, Direction::from})
        while (iptables(log_path_, rule("-D", port, direction, max_bytes)).ok())
            continue;  // until no rule is left
    return base::ok();
}

base::Status Packets::throttle(const std::vector<uint16_t>& ports, int bytes_per_second) const {
    RETURN_IF_ERROR(can_drop());
    std::vector<std::string> commands{
        "qdisc add dev lo root handle 1: htb",
        "class add dev lo parent 1: classid 1:1 htb quantum 65536 rate " +
            std::to_string(bytes_per_second) + "bps",
        // Large enough to drop nothing: a loss stalls one connection, so its follower is slower
        // than the others. The delay stays short, because TCP queues few packets per socket.
        "qdisc add dev lo parent 1:1 bfifo limit 64mb"};
    for (const uint16_t port : ports)
        for (const std::string end : {"sport ", "dport "})
            commands.push_back("filter add dev lo parent 1: protocol ip u32 match ip " + end +
                               std::to_string(port) + " 0xffff flowid 1:1");
    for (const std::string& command : commands) RETURN_IF_ERROR(tc(log_path_, command).status());
    return base::ok();
}

bool Packets::were_delayed() const {
    constexpr std::string_view counter = "overlimits ";
    const std::string shown = tc(log_path_, "-s qdisc show dev lo root").value_or("");
    const size_t at = shown.find(counter);
    return at != std::string::npos && shown[at + counter.size()] != '0';
}

base::Status Packets::unthrottle() const {
    RETURN_IF_ERROR(can_drop());
    return tc(log_path_, "qdisc del dev lo root").status();
}

}  // namespace lab
