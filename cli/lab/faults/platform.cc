#include "cli/lab/faults/platform.h"

#include <ifaddrs.h>
#include <netdb.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <iterator>
#include <nlohmann/json.hpp>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "cli/client/socket.h"
#include "cli/local/folder.h"
#include "cli/local/subprocess.h"
#include "cli/terminal/shell_quote.h"
#include "common/io/host.h"

namespace lab {
namespace {

using PlainJson = nlohmann::json;

/// A container or a pod.
struct Workload {
    std::string name;
    std::vector<std::string> addresses{};     // its own
    std::vector<cli::Endpoint> host_ports{};  // host ports that are forwarded to it
    bool is_restartable = false;              // keeps its name after it terminates
};

/// Packets between the two containers are dropped in both directions; clients have other addresses.
/// The rules are in a dedicated chain, which can be removed without knowing the peers.
constexpr const char* rules =
    "set -e; pid=$({program} inspect --format '{{.State.Pid}}' {name}); "
    "rules() { nsenter --net=/proc/$pid/ns/net iptables --wait \"$@\"; }; ";
constexpr const char* cut_link =
    "rules --new-chain moldau-lab 2>/dev/null && rules --insert INPUT --jump moldau-lab && "
    "rules --insert OUTPUT --jump moldau-lab; "
    "for address in $({program} inspect --format "
    "'{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}' {other_name}); do "
    "rules --append moldau-lab --source $address --jump DROP; "
    "rules --append moldau-lab --destination $address --jump DROP; done";
/// A restarted container has already lost its rules, and a stopped one has none.
constexpr const char* join_links =
    "[ $pid = 0 ] || ! rules --list-rules moldau-lab >/dev/null 2>&1 || { "
    "rules --delete INPUT --jump moldau-lab; rules --delete OUTPUT --jump moldau-lab; "
    "rules --flush moldau-lab; rules --delete-chain moldau-lab; }";

std::string container_command(FaultAction action) {
    switch (action) {
        case FaultAction::start:
            return "{program} start {name}";
        case FaultAction::stop:
            return "{program} stop -t 60 {name}";
        case FaultAction::kill:
            return "{program} kill --signal KILL {name}";
        case FaultAction::pause:
            return "{program} pause {name}";
        case FaultAction::resume:
            return "{program} unpause {name}";
        case FaultAction::cut:
            return std::string(rules) + cut_link;
        case FaultAction::join:
            return std::string(rules) + join_links;
        default:
            return "";
    }
}

/// Kubernetes starts a new pod automatically. That may take minutes if its disk moves from another
/// machine, so the lab waits for the broker to serve beyond the command's timeout. A claim whose
/// name ends with the pod's name is the pod's own disk; other claims are shared. Pods are never
/// force-deleted: the old one could briefly run next to the new one with the same identity.
std::string pod_command(FaultAction action) {
    switch (action) {
        case FaultAction::start:
            return "for second in $(seq 60); do [ \"$({program} get pod {name} "
                   "--output jsonpath='{.status.phase}')\" = Running ] && break; sleep 1; done";
        case FaultAction::stop:
            return "{program} delete pod {name}";
        case FaultAction::kill:
            return "{program} delete pod {name} --now";
        case FaultAction::lose_disk:
            return "claims=$({program} get pod {name} --output "
                   "jsonpath='{.spec.volumes[*].persistentVolumeClaim.claimName}' | "
                   "tr ' ' '\\n' | grep -e '-{name}$') && "
                   "{program} delete pvc $claims --wait=false && "
                   "{program} delete pod {name} --now";
        default:
            return "";
    }
}

/// The arguments of `moldau local`.
std::string local_arguments(FaultAction action) {
    switch (action) {
        case FaultAction::start:
        case FaultAction::stop:
            return std::string(name_of(action)) + " {name} --timeout 100";
        case FaultAction::kill:
        case FaultAction::pause:
        case FaultAction::resume:
        case FaultAction::lose_power:
            return std::string(name_of(action)) + " {name}";
        case FaultAction::cut:
            return "cut {name} {other_name}";
        case FaultAction::join:
            return "heal {name} {other_name}";
        case FaultAction::slow_disk:
            return "disk slow {name} --by {ms}ms";
        case FaultAction::fail_disk:
            return "disk fail {name}";
        case FaultAction::fill_disk:
            return "disk fill {name}";
        case FaultAction::free_disk:
            return "disk heal {name} --timeout 100";
        case FaultAction::lose_disk:
            return "disk lose {name}";
        default:
            return "";
    }
}

/// Explains why the platform has no command for the action.
std::string unsupported_reason(FaultAction action) {
    switch (action) {
        case FaultAction::pause:
        case FaultAction::resume:
            return "Kubernetes can't pause a pod";
        case FaultAction::cut:
        case FaultAction::join:
            return "a network policy of Kubernetes can't take away what another one allows";
        case FaultAction::lose_power:
            return "the machine goes on, and has what the broker did not sync";
        case FaultAction::lose_disk:
            return "a volume can't be removed while its container is there";
        default:
            return "it takes brokers that the lab starts itself";
    }
}

/// The names and addresses by which this machine reaches itself.
std::vector<std::string> local_hosts() {
    std::array<char, NI_MAXHOST> text{};
    std::vector<std::string> out{"localhost", io::host_name()};
    ifaddrs* all = nullptr;
    if (::getifaddrs(&all) != 0) return out;
    for (const ifaddrs* one = all; one != nullptr; one = one->ifa_next) {
        const int family = one->ifa_addr == nullptr ? AF_UNSPEC : one->ifa_addr->sa_family;
        if (family != AF_INET && family != AF_INET6) continue;
        const socklen_t size = family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
        if (::getnameinfo(one->ifa_addr, size, text.data(), text.size(), nullptr, 0,
                          NI_NUMERICHOST) == 0)
            out.emplace_back(text.data());
    }
    ::freeifaddrs(all);
    return out;
}

std::vector<Workload> containers_in(const PlainJson& all) {
    const std::vector<std::string> here = local_hosts();
    std::vector<Workload> out;
    for (const PlainJson& one : all) {
        Workload workload{.name = one.at("Name").get<std::string>()};
        // Docker's names start with a slash
        if (workload.name.starts_with('/')) workload.name.erase(0, 1);
        const PlainJson& network = one.at("NetworkSettings");
        for (const PlainJson& published : network.at("Ports"))
            for (const PlainJson& port : published) {
                uint32_t number = 0;
                if (!absl::SimpleAtoi(port.at("HostPort").get<std::string>(), &number)) continue;
                const std::string host = port.value("HostIp", "");
                const bool any = host.empty() || host == "0.0.0.0" || host == "::";
                for (const std::string& at : any ? here : std::vector{host})
                    workload.host_ports.push_back({at, static_cast<uint16_t>(number)});
            }
        for (const PlainJson& end : network.value("Networks", PlainJson::object()))
            if (const std::string address = end.value("IPAddress", ""); !address.empty())
                workload.addresses.push_back(address);
        // With --rm it is removed when it exits.
        workload.is_restartable =
            !one.value("HostConfig", PlainJson::object()).value("AutoRemove", false);
        out.push_back(std::move(workload));
    }
    return out;
}

std::vector<Workload> local_brokers_in(const PlainJson& all) {
    std::vector<Workload> out;
    for (const PlainJson& one : all) {
        if (one.at("address").is_null()) continue;
        const std::string address = one.at("address");
        const size_t colon = address.rfind(':');
        const auto port = static_cast<uint16_t>(std::stoi(address.substr(colon + 1)));
        out.push_back({.name = one.at("broker").dump(),
                       .host_ports = {{address.substr(0, colon), port}},
                       .is_restartable = true});
    }
    return out;
}

bool selects(const PlainJson& service, const PlainJson& labels) {
    const PlainJson selector = service.at("spec").value("selector", PlainJson::object());
    for (const auto& [key, value] : selector.items())
        if (labels.value(key, "") != value.get<std::string>()) return false;
    return !selector.empty();
}

std::vector<Workload> pods_in(const PlainJson& all) {
    std::vector<Workload> out;
    for (const PlainJson& one : all.at("items")) {
        if (one.at("kind") != "Pod") continue;
        const PlainJson& about = one.at("metadata");
        const PlainJson& status = one.at("status");
        Workload workload{.name = about.at("name").get<std::string>()};
        if (const std::string address = status.value("podIP", ""); !address.empty())
            workload.addresses.push_back(address);
        const std::string machine = status.value("hostIP", "");
        for (const PlainJson& service : all.at("items"))
            if (service.at("kind") == "Service" &&
                selects(service, about.value("labels", PlainJson::object())))
                for (const PlainJson& port : service.at("spec").value("ports", PlainJson::array()))
                    if (port.contains("nodePort"))
                        workload.host_ports.push_back(
                            {machine, port.at("nodePort").get<uint16_t>()});
        for (const PlainJson& owner : about.value("ownerReferences", PlainJson::array())) {
            const std::string kind = owner.at("kind");
            workload.is_restartable |= kind == "StatefulSet" || kind == "StrimziPodSet";
        }
        out.push_back(std::move(workload));
    }
    return out;
}

bool leads_to(const cli::Endpoint& address, const Workload& workload) {
    return std::ranges::any_of(workload.addresses,
                               [&](const std::string& own) {
                                   return cli::same_place(address, {own, address.port});
                               }) ||
           std::ranges::any_of(workload.host_ports, [&](const cli::Endpoint& host_port) {
               return cli::same_place(address, host_port);
           });
}

/// The one container or pod that runs the broker. `advice` is the advice if there is none.
base::Result<Workload> find_workload(const std::string& broker, const cli::Endpoint& address,
                                     const std::vector<Workload>& workloads,
                                     const std::string& advice) {
    std::vector<Workload> found;
    std::ranges::copy_if(workloads, std::back_inserter(found),
                         [&](const Workload& one) { return leads_to(address, one); });
    if (found.empty())
        return base::precondition("no container or pod that is shown has the address of " + broker +
                                  "\n" + advice);
    if (found.size() > 1) {
        const auto name = [](std::string* out, const Workload& one) { *out += one.name; };
        return base::precondition(broker + " may be any of " + absl::StrJoin(found, ", ", name));
    }
    const std::string& name = found.front().name;
    if (!is_shell_safe(name))
        return base::precondition(broker + " is in '" + name + "', which is no name for a command");
    if (!found.front().is_restartable)
        return base::precondition(broker + " is in " + name +
                                  ", which does not come back once it has ended");
    return found.front();
}

}  // namespace

bool is_shell_safe(std::string_view text) {
    return !text.empty() && text.front() != '-' && std::ranges::all_of(text, [](char c) {
        return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '.' || c == ':' ||
               c == '-' || c == '_';
    });
}

base::Result<Platform> Platform::parse(const std::string& text) {
    Platform out;
    out.text_ = text;
    if (text == "docker" || text == "podman") {
        out.program_ = text;
        return out;
    }
    if (constexpr std::string_view local = "local:"; text == "local" || text.starts_with(local)) {
        ASSIGN_OR_RETURN(const std::string program, cli::local::own_program());
        out.program_ = cli::shell_quoted(program) + " local";
        out.local_path_ = std::filesystem::absolute(
            text.size() > local.size() ? text.substr(local.size()) : cli::local::kDefaultDirectory);
        return out;
    }
    constexpr std::string_view kind = "kubernetes";
    const std::string name_space = text == kind                      ? "moldau"
                                   : text.starts_with("kubernetes:") ? text.substr(kind.size() + 1)
                                                                     : "";
    if (!is_shell_safe(name_space))
        return base::invalid("brokers can't be run by '" + text +
                             "'\nSay local, docker, podman or kubernetes:NAMESPACE.");
    out.pods_ = true;
    out.program_ = "kubectl --namespace=" + name_space;
    return out;
}

std::string Platform::list_command() const {
    if (!local_path_.empty())
        return program_ + " status -o json --dir " + cli::shell_quoted(local_path_);
    if (pods_) return program_ + " get pods,services --output=json";
    return program_ + " inspect $(" + program_ + " ps --quiet)";
}

base::Result<Platform::Names> Platform::names(const std::vector<Watch::Broker>& brokers,
                                              const std::string& output) const {
    std::vector<Workload> workloads;
    try {
        const PlainJson parsed = PlainJson::parse(std::string_view(output));
        workloads = !local_path_.empty() ? local_brokers_in(parsed)
                    : pods_              ? pods_in(parsed)
                                         : containers_in(parsed);
    } catch (const PlainJson::exception& error) {
        return base::precondition("`" + list_command() +
                                  "` says what can't be read: " + error.what());
    }
    const std::string advice =
        pods_ ? "From outside of Kubernetes the lab finds pods by ports of their machines, as the "
                "component external-nodeport has them, and not through a tunnel."
              : "Leave out --on, and name commands in the scenario: with kill: ssh {host} ...";
    Names out;
    std::set<std::string> taken;
    for (const Watch::Broker& broker : brokers) {
        const cli::Endpoint address{broker.host, static_cast<uint16_t>(broker.port)};
        const std::string label =
            "broker " + std::to_string(broker.node_id) + " at " + address.text();
        ASSIGN_OR_RETURN(const Workload workload, find_workload(label, address, workloads, advice));
        if (!taken.insert(workload.name).second)
            return base::precondition(label + " has the address of another broker, which is " +
                                      workload.name);
        out[broker.node_id] = workload.name;
    }
    return out;
}

base::Result<std::string> Platform::command(FaultAction action) const {
    if (const std::string arguments = local_arguments(action);
        !local_path_.empty() && !arguments.empty())
        return program_ + " " + arguments + " --dir " + cli::shell_quoted(local_path_);
    const std::string text = pods_ ? pod_command(action) : container_command(action);
    if (text.empty()) return not_possible(action, unsupported_reason(action));
    const bool of_network = action == FaultAction::cut || action == FaultAction::join;
    if (of_network && geteuid() != 0)
        return not_possible(action, "only root may change the network of containers");
    return absl::StrReplaceAll(text, {{"{program}", program_}});
}

}  // namespace lab
