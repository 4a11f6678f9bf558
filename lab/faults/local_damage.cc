// LocalCluster's faults of data, network and load, and the recovery from them.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <thread>

#include "base/bytes.h"
#include "base/file.h"
#include "cli/client/access.h"
#include "cli/client/kafka_client.h"
#include "cli/cluster/alter_configs.h"
#include "cli/cluster/health.h"
#include "cli/cluster/survey.h"
#include "lab/faults/bulk.h"
#include "lab/faults/damage.h"
#include "lab/faults/large_requests.h"
#include "lab/faults/local_cluster.h"
#include "lab/shims/power_loss.h"

namespace cli::trial {
namespace {

using std::chrono::steady_clock;

constexpr std::chrono::seconds damage_patience{60};
constexpr std::chrono::milliseconds between_tries{100};

/// Brokers log this once they have repaired a damaged segment.
constexpr std::string_view repaired = "repaired offsets";

/// A supervisor's liveness probe: GET /livez.
bool is_alive(const Endpoint& http) {
    constexpr std::chrono::seconds longest_answer{5};
    constexpr std::string_view question = "GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n";
    constexpr std::string_view wanted = "HTTP/1.1 200";
    const Deadline deadline = steady_clock::now() + longest_answer;
    auto socket = Socket::connect(http, deadline);
    std::array<std::byte, wanted.size()> answer{};
    return socket.ok() && socket->write(base::as_bytes(question), deadline).ok() &&
           socket->read(answer, deadline).ok() && base::as_text(answer) == wanted;
}

}  // namespace

size_t LocalCluster::count_in_log(int32_t broker, std::string_view what) const {
    const std::string text = base::read_file(member(broker).folder.log_path()).value_or("");
    size_t out = 0;
    for (size_t at = text.find(what); at != std::string::npos; at = text.find(what, at + 1)) ++out;
    return out;
}

std::optional<bool> LocalCluster::has_met(Deed deed, int32_t broker) const {
    if (deed == Deed::move_clock) return clock(broker).was_read();
    if (deed == Deed::drop_requests || deed == Deed::drop_answers)
        return packets().were_dropped(member(broker).settings.controller_port);
    if (deed == Deed::slow_network) return packets().were_delayed();
    if (deed == Deed::silence)
        return silences_.contains(broker) && silences_.at(broker).has_dropped_packets();
    if (deed == Deed::damage_log) {
        const auto before = repairs_before_.find(broker);
        return before == repairs_before_.end() || count_in_log(broker, repaired) > before->second;
    }
    const auto before = faults_before_.find(broker);
    if (before == faults_before_.end()) return std::nullopt;
    return lab::count_disk_faults(notes(broker)) > before->second;
}

base::Status LocalCluster::damage_log(int32_t broker, const std::string& topic) {
    const auto until = steady_clock::now() + damage_patience;
    ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(clients_, until));
    ASSIGN_OR_RETURN(const auto told, client.topic(topic));
    const auto closed = [&] {
        return closed_segments(member(broker).folder.data_path(), told.topic_id.to_string());
    };
    std::vector<std::string> found;
    while ((found = closed()).empty()) {
        if (interrupted_()) return absl::CancelledError("interrupted");
        if (steady_clock::now() > until)
            return base::precondition("broker " + std::to_string(broker) +
                                      " has closed no segment yet");
        std::this_thread::sleep_for(between_tries);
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
    const base::Status started = start({broker});
    if (absl::IsCancelled(started)) return started;
    if (started.ok())
        return base::internal("broker " + std::to_string(broker) + " serves without " + where +
                              " of its metadata");
    if (base::message(started).find("metadata log of this node is damaged") == std::string::npos)
        return base::internal(base::message(started));
    return lose_disks({broker});
}

base::Status LocalCluster::fill_metadata(const Act& act) {
    RETURN_IF_ERROR(spoil(act));
    const base::Status met = change_metadata_until_met(act);
    if (!met.ok()) free_disks(act.brokers).IgnoreError();
    return met;
}

/// A broker notices the full disk only when the metadata changes.
base::Status LocalCluster::change_metadata_until_met(const Act& act) {
    const auto until = steady_clock::now() + damage_patience;
    const auto met = [&](int32_t broker) { return has_met(act.deed, broker).value_or(true); };
    for (int64_t change = 1; !std::ranges::all_of(act.brokers, met); ++change) {
        if (interrupted_()) return absl::CancelledError("interrupted");
        if (steady_clock::now() > until)
            return base::precondition("no write of metadata found the disk full");
        constexpr std::chrono::seconds longest_change{2};
        auto client = KafkaClient::connect(clients_, steady_clock::now() + longest_change);
        // The request may go to the broker whose disk is full.
        if (client.ok())
            alter_configs(*client,
                          {{.what = ConfigOf::topic,
                            .owner = act.topic,
                            .options = {{"flush.messages", std::to_string(INT64_MAX - change)}}}},
                          "can't change the options")
                .IgnoreError();
        std::this_thread::sleep_for(between_tries);
    }
    return base::ok();
}

base::Status LocalCluster::drop_packets(const Act& act) const {
    for (const int32_t id : act.brokers) {
        const uint16_t port = member(id).settings.controller_port;
        const Packets::Way way =
            act.deed == Deed::drop_requests ? Packets::Way::to : Packets::Way::from;
        RETURN_IF_ERROR(act.deed == Deed::free_network ? packets().pass(port)
                                                       : packets().drop(port, way));
    }
    return base::ok();
}

base::Status LocalCluster::send_requests(const Act& act) const {
    ASSIGN_OR_RETURN(const Access access, read_access(clients_.command_config));
    for (const int32_t id : act.brokers)
        RETURN_IF_ERROR(
            send_large_requests({"127.0.0.1", member(id).settings.port}, access, act.topic));
    return base::ok();
}

base::Status LocalCluster::throttle(const Act& act) const {
    if (act.deed == Deed::free_bandwidth) return packets().unthrottle();
    std::vector<uint16_t> ports;
    for (const int32_t id : act.brokers) ports.push_back(member(id).settings.controller_port);
    return packets().throttle(ports, act.megabytes);
}

base::Status LocalCluster::send_burst(const Act& act) {
    const std::string topic = act.topic + "-burst-" + std::to_string(++bursts_);
    if (act.deed == Deed::send_imitations) return send_imitations(clients_, topic, interrupted_);
    const auto count_shrinks = [&] {
        size_t out = 0;
        for (const int32_t id : act.brokers) out += count_in_log(id, "ISR shrunk");
        return out;
    };
    const size_t before = count_shrinks();
    constexpr uint64_t megabyte = 1'000'000;
    RETURN_IF_ERROR(
        send_bulk(clients_, topic, static_cast<uint64_t>(act.megabytes) * megabyte, interrupted_));
    const size_t shrinks = count_shrinks() - before;
    if (shrinks == 0) return base::ok();
    return absl::OutOfRangeError("healthy followers left the ISR " + std::to_string(shrinks) +
                                 " times");
}

/// Checks every broker's view of all topics, including internal ones. A node that lost its disk may
/// be in sync everywhere but not vote yet, and then the cluster can't spare another node.
bool LocalCluster::is_whole() const {
    constexpr std::chrono::seconds longest_answer{2};
    const auto access = read_access(clients_.command_config);
    const auto addresses = parse_endpoints(clients_.bootstrap);
    if (!access.ok() || !addresses.ok()) return false;
    const Survey seen = survey(*addresses, *access, longest_answer);
    auto client = KafkaClient::connect(clients_, steady_clock::now() + longest_answer);
    if (!client.ok()) return false;
    if (health_of(seen, client->metadata(std::nullopt), {}).state() != State::healthy) return false;
    const Witness* best = seen.best();
    return members_.size() == 1 || (best->quorum && best->quorum->voters.size() == members_.size());
}

/// Acts like systemd or a kubelet: restarts a process that has exited, and kills one that fails
/// three consecutive liveness probes.
base::Status LocalCluster::supervise(int32_t broker) {
    constexpr int most_refusals = 3;
    constexpr std::chrono::seconds between_probes{1};
    if (!member(broker).folder.process()) return start({broker});
    const std::string address = local::http_address(member(broker).settings);
    ASSIGN_OR_RETURN(const auto http, parse_endpoints(address));
    int& refusals = refusals_[broker];
    refusals = is_alive(http.front()) ? 0 : refusals + 1;
    if (refusals == 0) return base::ok();
    std::this_thread::sleep_for(between_probes);
    return refusals < most_refusals ? base::ok() : kill({broker});
}

base::Result<bool> LocalCluster::is_settled(bool in_sync) {
    RETURN_IF_ERROR(look_for_crashes());
    for (const auto& [broker, refusals] : refusals_) RETURN_IF_ERROR(supervise(broker));
    for (const int32_t broker : ended())
        if (has_refused_damage(broker)) RETURN_IF_ERROR(start({broker}));
    if (!in_sync || !is_whole()) return false;
    damaged_.clear();
    refusals_.clear();
    std::erase_if(may_end_, [&](int32_t broker) { return !faults_before_.contains(broker); });
    return true;
}

}  // namespace cli::trial
