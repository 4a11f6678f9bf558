#include "cli/lab/cluster/controllers.h"

#include <algorithm>
#include <vector>

#include "cli/cluster/quorum.h"

namespace lab {

base::Result<int32_t> active_controller(cli::KafkaClient& client) {
    ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::vector<std::string>{}));
    ASSIGN_OR_RETURN(const cli::Connection* const broker, client.any());
    int32_t found = metadata.controller_id;
    if (broker->serves(kafka::ApiKey::describe_quorum)) {
        ASSIGN_OR_RETURN(const cli::Quorum quorum, cli::describe_quorum(client));
        found = quorum.leader_id;
    }
    if (found < 0) return absl::AbortedError("no controller is active");
    return found;
}

base::Result<bool> is_controller_a_broker(const cli::Common& clients) {
    ASSIGN_OR_RETURN(cli::KafkaClient client, cli::KafkaClient::connect(clients));
    const auto controller = client.retry([&] { return active_controller(client); });
    if (absl::IsFailedPrecondition(controller.status())) return false;
    RETURN_IF_ERROR(controller.status());
    ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::vector<std::string>{}));
    return std::ranges::any_of(metadata.brokers,
                               [&](const auto& one) { return one.node_id == *controller; });
}

base::Result<cli::KafkaClient> connect_to_controller(cli::KafkaClient& client,
                                                     const cli::Common& clients) {
    ASSIGN_OR_RETURN(const cli::Connection* const controller, client.controller());
    cli::Common to_controller = clients;
    to_controller.bootstrap = controller->peer().text();
    return cli::KafkaClient::connect(to_controller, client.deadline());
}

std::string controller_visibility_warning(cli::KafkaClient& client) {
    // Only brokers with ZooKeeper serve UpdateMetadata.
    constexpr auto update_metadata = static_cast<kafka::ApiKey>(6);
    const auto broker = client.any();
    if (broker.ok() && (*broker)->serves(update_metadata))
        return "this cluster keeps its metadata in ZooKeeper, which the lab can't see: check that "
               "all of ZooKeeper serves before a machine fails that it runs on";
    const auto quorum = client.retry([&] { return cli::describe_quorum(client); });
    if (!absl::IsFailedPrecondition(quorum.status())) return "";
    const std::string reason = base::message(quorum.status());
    return "the lab can't see whether all controllers are in contact; check that before a machine "
           "fails that one runs on: " +
           reason.substr(0, reason.find('\n'));
}

}  // namespace lab
