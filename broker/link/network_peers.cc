#include "broker/link/network_peers.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "broker/membership/controller_link.h"
#include "kafka/header.h"

namespace broker::linking {

namespace {

base::Status decode_home_response(kafka_client::Call& call, kafka::Version version,
                                  base::Bytes& frame) {
    base::View body = frame;
    RETURN_IF_ERROR(kafka::read_response_header(body, *call.api, version).status());
    return call.decode({.bytes = base::MutableView(frame).last(body.size()), .version = version})
        .status();
}

/// One link's connections to the brokers of this cluster. Each carries one call at a time.
class HomeConnections : public std::enable_shared_from_this<HomeConnections> {
  public:
    HomeConnections(KafkaClient& client, KafkaClient::Caller caller,
                    std::chrono::milliseconds timeout)
        : client_(client), caller_(std::move(caller)), timeout_(timeout) {}

    void send(base::BrokerId to, kafka_client::Call call) {
        const kafka::Api& api = *call.api;
        const kafka::Version version = std::min(api.versions.to, call.options.versions.to);
        auto frame =
            call.encode(version, kafka::detail::request_headroom(api, version, Peers::client_id));
        kafka::detail::fill_request_head(frame, api, version, 0, Peers::client_id);
        auto& idle = idle_[to];
        if (idle.empty()) idle.push_back(KafkaClient::connect(to));
        auto connection = std::move(idle.back());
        idle.pop_back();
        auto done = [weak = weak_from_this(), to, version, connection,
                     call = std::move(call)](base::Result<base::Bytes> response) mutable {
            if (!response.ok()) return call.done(response.status());
            if (const auto self = weak.lock()) self->idle_[to].push_back(std::move(connection));
            call.done(decode_home_response(call, version, *response));
        };
        client_.send(caller_, std::move(frame.bytes), std::move(done), timeout_,
                     std::move(connection));
    }

  private:
    KafkaClient& client_;
    const KafkaClient::Caller caller_;
    const std::chrono::milliseconds timeout_;
    std::map<base::BrokerId, std::vector<std::shared_ptr<KafkaClient::Connection>>> idle_;
};

}  // namespace

std::unique_ptr<kafka_client::Client> NetworkPeers::connect_source(
    io::Shard& shard, kafka_client::Settings settings) {
    return std::make_unique<kafka_client::Cluster>(shard, std::move(settings));
}

SendCall NetworkPeers::connect_home(std::shared_ptr<const Principal> principal,
                                    std::chrono::milliseconds timeout) {
    KafkaClient::Caller caller{std::move(principal), std::string(client_host) + ":0"};
    return [connections = std::make_shared<HomeConnections>(home_, std::move(caller), timeout),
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
