// LocalCluster's faults of data, network and load, and the recovery from them.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <thread>

#include "absl/strings/str_join.h"
#include "cli/client/access.h"
#include "cli/client/kafka_client.h"
#include "cli/cluster/alter_configs.h"
#include "cli/cluster/health.h"
#include "cli/cluster/survey.h"
#include "cli/lab/faults/bulk.h"
#include "cli/lab/faults/damage.h"
#include "cli/lab/faults/fault_table.h"
#include "cli/lab/faults/large_requests.h"
#include "cli/lab/faults/local_cluster.h"
#include "common/base/bytes.h"
#include "common/base/file.h"

namespace lab {
namespace {

using std::chrono::steady_clock;

constexpr std::chrono::seconds damage_timeout{60};
constexpr std::chrono::milliseconds retry_interval{100};

/// Brokers log this once they have repaired a damaged segment.
constexpr std::string_view repaired = "repaired offsets";

/// A supervisor's liveness probe: GET /livez.
bool is_alive(const cli::Endpoint& http) {
    constexpr std::chrono::seconds timeout{5};
    constexpr std::string_view request = "GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n";
    constexpr std::string_view expected = "HTTP/1.1 200";
    const cli::Deadline deadline = steady_clock::now() + timeout;
    auto socket = cli::Socket::connect(http, deadline);
    std::array<std::byte, expected.size()> response{};
    return socket.ok() && socket->write(base::as_bytes(request), deadline).ok() &&
           socket->read(response, deadline).ok() && base::as_text(response) == expected;
}

}  // namespace

size_t LocalCluster::count_in_log(int32_t broker, std::string_view what) const {
    const std::string text = base::read_file(member(broker).folder.log_path()).value_or("");
    size_t out = 0;
    for (size_t at = text.find(what); at != std::string::npos; at = text.find(what, at + 1)) ++out;
    return out;
}

std::optional<bool> LocalCluster::has_hit_fault(FaultAction action, int32_t broker) const {
    if (action == FaultAction::move_clock) return clock_offset(broker).was_applied();
    if (action == FaultAction::slow_dns) return dns_delay(broker).was_applied();
    if (drops_packets(action))
        return packets().were_dropped(member(broker).settings.controller_port);
    if (action == FaultAction::misconfigure) return is_named_as_misconfigured(broker);
    if (action == FaultAction::disconnect_bucket)
        return count_bucket_failures() > bucket_failures_before_;
    if (action == FaultAction::slow_network) return packets().were_delayed();
    if (action == FaultAction::silence)
        return silences_.contains(broker) && silences_.at(broker).has_dropped_packets();
    if (action == FaultAction::damage_log) {
        const auto before = repairs_before_.find(broker);
        return before == repairs_before_.end() || count_in_log(broker, repaired) > before->second;
    }
    return disk(broker).was_hit();
}

base::Status LocalCluster::damage_log(int32_t broker, const std::string& topic) {
    const auto until = steady_clock::now() + damage_timeout;
    ASSIGN_OR_RETURN(const std::string topic_id, find_topic_id(topic));
    std::vector<std::string> found;
    while ((found = closed_segments(member(broker).folder.data_path(), topic_id)).empty()) {
        if (interrupted_()) return absl::CancelledError("interrupted");
        if (steady_clock::now() > until)
            return base::precondition("broker " + std::to_string(broker) +
                                      " has closed no segment yet");
        std::this_thread::sleep_for(retry_interval);
    }
    repairs_before_[broker] = count_in_log(broker, repaired);
    return flip_bit(found[random_() % found.size()], random_).status();
}

/// The broker shuts down cleanly. After the damage it must refuse to start rather than forget its
/// promises. It then gets a blank disk.
base::Status LocalCluster::damage_metadata(int32_t broker) {
    RETURN_IF_ERROR(stop({broker}));
    ASSIGN_OR_RETURN(const std::string log, newest_metadata_log(member(broker).folder.data_path()));
    ASSIGN_OR_RETURN(const std::string where, flip_bit(log, random_));
    base::Status started = start({broker});
    if (absl::IsCancelled(started)) return started;
    if (started.ok())
        return base::internal("broker " + std::to_string(broker) + " serves without " + where +
                              " of its metadata");
    if (base::message(started).find("metadata log of this node is damaged") == std::string::npos)
        return base::internal(base::message(started));
    return lose_disks({broker});
}

base::Status LocalCluster::fill_metadata(const ActionRequest& request) {
    RETURN_IF_ERROR(inject_disk_fault(request));
    base::Status hit = change_metadata_until_hit(request);
    if (!hit.ok()) free_disks(request.brokers).IgnoreError();
    return hit;
}

/// A broker notices the full disk only when the metadata changes.
base::Status LocalCluster::change_metadata_until_hit(const ActionRequest& request) {
    const auto until = steady_clock::now() + damage_timeout;
    const auto hit = [&](int32_t broker) {
        return has_hit_fault(request.action, broker).value_or(true);
    };
    for (int64_t change = 1; !std::ranges::all_of(request.brokers, hit); ++change) {
        if (interrupted_()) return absl::CancelledError("interrupted");
        if (steady_clock::now() > until)
            return base::precondition("no write of metadata found the disk full");
        constexpr std::chrono::seconds change_timeout{2};
        auto client = cli::KafkaClient::connect(clients_, steady_clock::now() + change_timeout);
        // The request may go to the broker whose disk is full.
        if (client.ok())
            cli::alter_configs(
                *client,
                {{.what = cli::ConfigOf::topic,
                  .owner = request.topic,
                  .options = {{"flush.messages", std::to_string(INT64_MAX - change)}}}},
                "can't change the options")
                .IgnoreError();
        std::this_thread::sleep_for(retry_interval);
    }
    return base::ok();
}

base::Status LocalCluster::drop_packets(const ActionRequest& request) const {
    for (const int32_t id : request.brokers) {
        const uint16_t port = member(id).settings.controller_port;
        if (request.action == FaultAction::free_network) {
            RETURN_IF_ERROR(packets().pass(port, request.bytes));
            continue;
        }
        if (request.action != FaultAction::drop_responses)
            RETURN_IF_ERROR(packets().drop(port, Packets::Direction::to, request.bytes));
        if (request.action != FaultAction::drop_requests)
            RETURN_IF_ERROR(packets().drop(port, Packets::Direction::from, request.bytes));
    }
    return base::ok();
}

base::Status LocalCluster::send_requests(const ActionRequest& request) const {
    ASSIGN_OR_RETURN(const cli::Access access, cli::read_access(clients_.command_config));
    for (const int32_t id : request.brokers)
        RETURN_IF_ERROR(
            send_large_requests({"127.0.0.1", member(id).settings.port}, access, request.topic));
    return base::ok();
}

base::Status LocalCluster::throttle(const ActionRequest& request) const {
    if (request.action == FaultAction::free_bandwidth) return packets().unthrottle();
    std::vector<uint16_t> ports;
    for (const int32_t id : request.brokers) ports.push_back(member(id).settings.controller_port);
    return packets().throttle(ports, request.bytes);
}

base::Status LocalCluster::send_burst(const ActionRequest& request) {
    const std::string topic = request.topic + "-burst-" + std::to_string(++bursts_);
    if (request.action == FaultAction::send_imitations)
        return send_imitations(clients_, topic, interrupted_);
    const auto count_shrinks = [&] {
        size_t out = 0;
        for (const int32_t id : request.brokers) out += count_in_log(id, "ISR shrunk");
        return out;
    };
    const size_t before = count_shrinks();
    constexpr uint64_t megabyte = 1'000'000;
    RETURN_IF_ERROR(send_bulk(clients_, topic, static_cast<uint64_t>(request.megabytes) * megabyte,
                              interrupted_));
    const size_t shrinks = count_shrinks() - before;
    if (shrinks == 0) return base::ok();
    return absl::OutOfRangeError("healthy followers left the ISR " + std::to_string(shrinks) +
                                 " times");
}

/// Checks every broker's view of all topics, including internal ones. A node that lost its disk may
/// be in sync everywhere but not vote yet, and then the cluster can't spare another node.
base::Status LocalCluster::check_health() const {
    ASSIGN_OR_RETURN(const auto access, cli::read_access(clients_.command_config));
    ASSIGN_OR_RETURN(const auto addresses, cli::parse_endpoints(clients_.bootstrap));
    const cli::Survey seen = cli::survey(addresses, access, check_timeout);
    ASSIGN_OR_RETURN(auto client,
                     cli::KafkaClient::connect(clients_, steady_clock::now() + check_timeout));
    cli::Health health = cli::health_of(seen, client.metadata(std::nullopt), {});
    // A destroyed broker stays registered.
    for (const int32_t id : absent()) health.out_of_service.erase(id);
    if (health.state() != cli::State::healthy)
        return base::unavailable(absl::StrJoin(health.problems(), "; "));
    const auto& quorum = seen.best()->quorum;
    if (members_.size() == 1 || (quorum && std::ssize(quorum->voters) == setup_.voters))
        return base::ok();
    return base::unavailable("a controller does not vote");
}

/// Acts like systemd or a kubelet: restarts a process that has exited, and kills one that fails
/// three consecutive liveness probes.
base::Status LocalCluster::supervise(int32_t broker) {
    constexpr int max_probe_failures = 3;
    constexpr std::chrono::seconds probe_interval{1};
    if (!member(broker).folder.process()) return start({broker});
    const std::string address = cli::local::http_address(member(broker).settings);
    ASSIGN_OR_RETURN(const auto http, cli::parse_endpoints(address));
    int& failures = probe_failures_[broker];
    failures = is_alive(http.front()) ? 0 : failures + 1;
    if (failures == 0) return base::ok();
    std::this_thread::sleep_for(probe_interval);
    return failures < max_probe_failures ? base::ok() : kill({broker});
}

base::Result<bool> LocalCluster::is_settled(bool in_sync) {
    RETURN_IF_ERROR(check_for_crashes());
    for (const auto& [broker, failures] : probe_failures_) RETURN_IF_ERROR(supervise(broker));
    for (const int32_t broker : ended())
        if (has_refused_damage(broker)) RETURN_IF_ERROR(start({broker}));
    const base::Status health = in_sync ? check_health() : base::ok();
    unsettled_ = base::message(health);
    if (!in_sync || !health.ok()) return false;
    damaged_.clear();
    probe_failures_.clear();
    std::erase_if(may_end_, [&](int32_t broker) {
        return disk(broker).fault() == cli::local::FaultyDisk::Fault::none;
    });
    return true;
}

}  // namespace lab
