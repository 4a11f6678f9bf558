#include "common/config/voters.h"

#include <algorithm>
#include <charconv>

#include "common/base/options.h"
#include "common/config/listeners.h"
#include "common/config/value_mistakes.h"

namespace config {

namespace {

constexpr const char* kVoters = "controller.quorum.voters";

base::Status invalid_voters(const std::string& why, const char* option = kVoters) {
    return base::invalid(std::string(option) + ": " + why);
}

base::Result<VoterConfig> parse_voter(const std::string& text) {
    const std::string shown = text.substr(0, 200);
    const auto at = text.find('@');
    if (at == std::string::npos) return invalid_voters(shown + " is not ID@HOST:PORT");
    VoterConfig voter;
    const char* const end = text.data() + at;
    const auto [stop, error] = std::from_chars(text.data(), end, voter.id);
    if (error != std::errc{} || stop != end || voter.id < 0)
        return invalid_voters(shown + " has no proper id; it is the node.id of the controller");
    const auto address = parse_listener("VOTER://" + text.substr(at + 1));
    if (!address.ok()) {
        const auto mistake = value_mistake(text);
        return invalid_voters(shown + " is not ID@HOST:PORT" +
                              (mistake.empty() ? "" : ": " + mistake));
    }
    if (address->host.empty() || address->host == "0.0.0.0" || address->host == "::")
        return invalid_voters(shown + " names no host that the other nodes can connect to");
    if (address->port == 0) return invalid_voters(shown + " has port 0");
    voter.host = address->host;
    voter.port = address->port;
    return voter;
}

}  // namespace

base::Result<std::vector<VoterConfig>> parse_voters(std::string_view text) {
    std::vector<VoterConfig> out;
    for (const auto& one : base::split_list(text)) {
        ASSIGN_OR_RETURN(auto voter, parse_voter(one));
        for (const auto& other : out) {
            if (other.id == voter.id)
                return invalid_voters("id " + std::to_string(voter.id) + " stands twice");
            if (other.host == voter.host && other.port == voter.port)
                return invalid_voters(std::to_string(other.id) + " and " +
                                      std::to_string(voter.id) + " have the same address");
        }
        out.push_back(std::move(voter));
    }
    return out;
}

base::Status check_participation(const Participation& node,
                                 const std::vector<VoterConfig>& voters) {
    const std::string id = std::to_string(node.node_id);
    if (voters.empty() && !node.controller)
        return invalid_voters(
            "it is not set, but a node with process.roles=broker needs controllers; name them as "
            "ID@HOST:PORT");
    if (voters.empty() && node.bootstrap)
        return invalid_voters(
            "several nodes make a cluster only by controller.quorum.voters; name the "
            "controllers there, as ID@HOST:PORT",
            "controller.quorum.bootstrap.servers");
    const bool named = std::ranges::find(voters, node.node_id, &VoterConfig::id) != voters.end();
    if (!voters.empty() && node.controller && !named)
        return invalid_voters(
            "node.id=" + id +
            " is not among them, but process.roles makes this node a controller; add " + id +
            "@HOST:PORT");
    if (named && !node.controller)
        return invalid_voters(
            "it names this node (node.id=" + id +
            "), but process.roles=broker makes it no controller; take it out, or add "
            "controller to process.roles");
    const bool alone = voters.empty() || (voters.size() == 1 && named);
    if (!node.listens && (!alone || !node.broker))
        return invalid_voters(
            "there is none for the other nodes of the cluster; add CONTROLLER://:19092 "
            "(or the name that controller.listener.names has)",
            "listeners");
    if (node.listens && node.port == 0 && !alone)
        return invalid_voters("the other nodes can't know a controller listener's port 0",
                              "listeners");
    return base::ok();
}

}  // namespace config
