#include <algorithm>
#include <chrono>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <set>

#include "cli/client/access.h"
#include "cli/cluster/quorum.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "common/io/run_on.h"
#include "common/io/shard.h"
#include "common/io/transport/security.h"
#include "controller/rpc/client.h"

namespace cli {
namespace {

using controller::rpc::TransferRequest;

/// Kafka has no request for it: the leader is asked as nodes ask each other.
class ControllerLine {
  public:
    explicit ControllerLine(std::shared_ptr<const transport::Security> security)
        : client_(shards_->at(0), {.security = std::move(security)}) {}

    base::Status transfer(const std::string& address, const TransferRequest& ask,
                          Deadline deadline) {
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(
            deadline - std::chrono::steady_clock::now());
        return io::wait_for<base::Status>([&](auto done) {
            io::run_on(shards_->at(0), [&] {
                client_.transfer(address, ask, std::max(left, std::chrono::milliseconds(1)),
                                 std::move(done));
            });
        });
    }

  private:
    std::unique_ptr<io::Shards> shards_ = io::Shards::start(1, 1);
    controller::rpc::Client client_;
};

/// Nodes take such a request only from who shows the certificate of a super user. Null: there is
/// none to show, as where nodes talk in the open.
base::Result<std::shared_ptr<const transport::Security>> security_of(const Access& access) {
    if (access.pem.key.empty()) return nullptr;
    return transport::Security::make({},
                                     {access.pem.key, access.pem.certificates, access.pem.trusted});
}

struct ControllerTransfer {
    Common common;
    int32_t id = 0;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const Access access,
                         read_access(common.command_config, common.properties));
        ASSIGN_OR_RETURN(auto security, security_of(access));
        ControllerLine line(std::move(security));
        std::set<int32_t> epochs;
        ASSIGN_OR_RETURN(const Quorum quorum,
                         client.retry([&] { return step(client, line, epochs); }));
        const bool asked = !epochs.empty();
        if (common.format == Format::json)
            print_json({{"leader", id}, {"epoch", quorum.leader_epoch}, {"transferred", asked}});
        else
            std::printf("controller %d leads%s (epoch %d)\n", id, asked ? "" : " already",
                        quorum.leader_epoch);
        return base::ok();
    }

    /// The quorum once `id` leads it. kAborted until then: who was asked may not take it, or
    /// another one may be elected. `epochs`: those in which a transfer was started.
    base::Result<Quorum> step(KafkaClient& client, ControllerLine& line,
                              std::set<int32_t>& epochs) const {
        constexpr size_t max_elections = 2;
        ASSIGN_OR_RETURN(Quorum quorum, describe_quorum(client));
        if (quorum.leader_id == id) return quorum;
        if (quorum.leader_id < 0) return absl::AbortedError("no controller leads");
        const std::string node = "node " + std::to_string(id);
        if (std::ranges::find(quorum.voters, id, &Quorum::Replica::replica_id) ==
            quorum.voters.end())
            return base::precondition(
                node + " is no controller\nTo see which are: moldau controller status");
        if (epochs.size() == max_elections && !epochs.contains(quorum.leader_epoch))
            return base::precondition(
                node +
                " did not become or stay the active controller in two elections; its disk may be "
                "slow\nTo see more: moldau cluster status");
        const std::string leader = "controller " + std::to_string(quorum.leader_id);
        const auto address = quorum.addresses.find(quorum.leader_id);
        if (address == quorum.addresses.end())
            return base::precondition("nothing tells where to reach " + leader);
        ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::vector<std::string>{}));
        const auto status = line.transfer(address->second, {metadata.cluster_id.value_or(""), {id}},
                                          client.deadline());
        const char* pending = epochs.empty() ? "" : "; an earlier attempt may still take effect";
        if (!status.ok())
            return base::Status(status.code(), leader + " does not hand over to " + node + ": " +
                                                   base::message(status) + pending + advice());
        epochs.insert(quorum.leader_epoch);
        return absl::AbortedError(node + " does not lead yet");
    }

    std::string advice() const {
        return common.command_config.empty()
                   ? ""
                   : "\nWhere nodes talk by TLS, the --command-config needs the certificate of a "
                     "super user: ssl.keystore.location.";
    }
};

}  // namespace

void add_controller_transfer(CLI::App& controller, Chosen& chosen) {
    auto [command, options] = add_client_command<ControllerTransfer>(
        controller, chosen, "transfer", "Transfer the active controller to another node");
    command->add_option("ID", options->id, "The new active controller")
        ->required()
        ->check(at_least(0));
}

}  // namespace cli
