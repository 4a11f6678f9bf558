#include "common/kafka/degradations.h"

#include <algorithm>
#include <array>

namespace kafka {

namespace {

using Subject = DegradationKind::Subject;
using Unready = DegradationKind::Unready;

constexpr std::string_view check_disk =
    "Check the disk for errors, other writers and I/O limits. The node returns to its work by "
    "itself once the disk has recovered.";
constexpr std::string_view check_node =
    "Check the node's log, and whether a disk hangs or its machine is short of CPU or memory. "
    "Restart the node if it does not recover.";
constexpr std::string_view check_partitions =
    "Clients get errors from that node. Its log has the cause. To let other brokers lead "
    "meanwhile: moldau broker drain ID";
constexpr std::string_view recover_or_stop =
    "If only this node should be in the caller's cluster, it was once started without the right "
    "controller.quorum.voters: copy what clients have written to it, stop it, and empty its "
    "directories. If all controllers have lost their disks, this is a new, empty cluster: stop its "
    "nodes, empty "
    "their directories, and recover on the node that calls (moldau controller recover --help). "
    "Otherwise stop the node that calls, or correct its controller.quorum.voters.";

constexpr auto all_degradation_kinds = std::to_array<DegradationKind>({
    {.cause = Degradation::slow_disk, .subject = Subject::log_dir, .remedy = check_disk},
    {.cause = Degradation::stalled_disk,
     .subject = Subject::log_dir,
     .unready = Unready::dedicated_controller,
     .remedy = check_disk},
    {.cause = Degradation::full_disk,
     .subject = Subject::log_dir,
     .remedy = "Free space on the disk, enlarge it, or lower the retention of large topics. The "
               "node accepts records again by itself. To see the disks: moldau broker describe ID"},
    {.cause = Degradation::stalled_event_loop, .remedy = check_node},
    {.cause = Degradation::slow_network,
     .remedy = "Check its links to the other brokers for packet loss, a wrong MTU and rate limits. "
               "The node returns to its work by itself once they have recovered."},
    {.cause = Degradation::unresponsive,
     .remedy = "Check whether its machine pauses, swaps or is short of CPU, and whether its link "
               "goes down. The node returns to its work by itself once it has recovered."},
    {.cause = Degradation::no_descriptors,
     .remedy = "Raise the node's limit of open files (ulimit -n, or LimitNOFILE for systemd) and "
               "restart it, or give it fewer partitions and connections."},
    {.cause = Degradation::no_connections,
     .remedy = "Find the client that leaks connections, and limit it by max.connections.per.ip. "
               "Otherwise raise max.connections, and the node's memory with it."},
    {.cause = Degradation::low_memory,
     .remedy = "Raise the node's memory limit. Then look for too many replicas, groups or "
               "transactional ids, and for producers that write only once."},
    {.cause = Degradation::shared_address,
     .remedy = "Give each broker an address of its own in advertised.listeners. If they are "
               "behind one load balancer, set single.endpoint=HOST:PORT instead."},
    {.cause = Degradation::failing_produces, .remedy = check_partitions},
    {.cause = Degradation::failing_fetches, .remedy = check_partitions},
    {.cause = Degradation::foreign_node, .remedy = recover_or_stop},
    {.cause = Degradation::replaced_cluster,
     .unready = Unready::any_node,
     .remedy = recover_or_stop},
});

}  // namespace

std::span<const DegradationKind> degradation_kinds() { return all_degradation_kinds; }

const DegradationKind& kind_of(const Degradation& degradation) {
    static constexpr DegradationKind unknown{.cause = "", .remedy = check_node};
    const auto* found = std::ranges::find(
        all_degradation_kinds, std::string_view(degradation.cause), &DegradationKind::cause);
    return found == all_degradation_kinds.end() ? unknown : *found;
}

}  // namespace kafka
