#include "broker/link/network_peers.h"

#include <string>
#include <utility>

#include "broker/membership/controller_link.h"
#include "broker/network/broker_connections.h"

namespace broker::linking {

std::unique_ptr<kafka_client::Client> NetworkPeers::connect_source(
    io::Shard& shard, kafka_client::Settings settings) {
    return std::make_unique<kafka_client::Cluster>(shard, std::move(settings));
}

SendCall NetworkPeers::connect_home(std::shared_ptr<const Principal> principal,
                                    std::chrono::milliseconds timeout) {
    KafkaClient::Caller caller{std::move(principal), std::string(client_host) + ":0"};
    return [connections =
                std::make_shared<BrokerConnections>(home_, std::move(caller), client_id, timeout),
            self = services_.settings.id](base::BrokerId to, kafka_client::Call call) {
        connections->send(to == kafka_client::any_broker ? self : to, std::move(call));
    };
}

void NetworkPeers::sync_link(kafka::SyncLinkRequest request, std::chrono::milliseconds timeout,
                             io::Shard& shard, base::Function<void(Synced)> done) {
    services_.controller.ask(std::move(request), timeout, shard, std::move(done));
}

void NetworkPeers::report_copies(kafka::ReportCopiesRequest request,
                                 std::chrono::milliseconds timeout, io::Shard& shard,
                                 base::Function<void()> done) {
    services_.controller.ask(std::move(request), timeout, shard,
                             [done = std::move(done)](const auto&) mutable { done(); });
}

}  // namespace broker::linking
