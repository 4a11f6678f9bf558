#include "common/io/transport/key_trial.h"

#include <grpcpp/support/byte_buffer.h>

#include <chrono>
#include <future>
#include <map>
#include <set>
#include <string>

#include "common/io/run_on.h"
#include "common/io/shard.h"
#include "common/io/transport/caller.h"
#include "common/io/transport/convert.h"
#include "common/io/transport/handshakes.h"

namespace transport {

namespace {

/// No release has this method. A node authorizes its caller first, so it returns UNIMPLEMENTED only
/// to another node.
constexpr char kNoSuchMethod[] = "/moldau.Trial/Keys";
constexpr std::chrono::milliseconds kTrialTimeout{4000};

/// The addresses at which `security` is not accepted as a node, each with the reason.
std::map<std::string, base::Status> refusals(const std::shared_ptr<const Security>& security,
                                             const std::set<std::string>& addresses) {
    if (addresses.empty()) return {};
    const auto shards = io::Shards::start(1, 1);
    Caller caller(shards->at(0), {.security = security});
    std::map<std::string, std::future<base::Status>> responses;
    for (const std::string& address : addresses) {
        std::promise<base::Status> response;
        responses[address] = response.get_future();
        io::run_on(shards->at(0), [&] {
            caller.call(address, -1, kNoSuchMethod, to_grpc(std::string()), kTrialTimeout,
                        [response = std::move(response)](const base::Status& status,
                                                         grpc::ByteBuffer&) mutable {
                            response.set_value(status);
                        });
        });
    }
    std::map<std::string, base::Status> out;
    for (auto& [address, response] : responses)
        if (auto status = response.get(); !absl::IsUnimplemented(status))
            out.emplace(address, std::move(status));
    caller.stop();
    shards->stop();
    return out;
}

std::string trial_failure(const std::string& address, const base::Status& status) {
    if (is_handshake_failure(status) || !absl::IsUnavailable(status))
        return "with them, this node can't connect to the node at " + address + ": " +
               base::message(status);
    return "the node at " + address +
           " does not trust the new certificate: add its authority to the trust stores of all "
           "nodes first";
}

}  // namespace

base::Status try_keys(const std::shared_ptr<const Security>& in_use, const Keys& keys) {
    ASSIGN_OR_RETURN(const auto candidate, in_use->with_keys(keys));
    const auto refused = refusals(candidate, in_use->other_nodes());
    std::set<std::string> addresses;
    for (const auto& [address, error] : refused) addresses.insert(address);
    const auto refused_anyway = refusals(in_use, addresses);
    for (const auto& [address, error] : refused)
        if (!refused_anyway.contains(address))
            return base::precondition(trial_failure(address, error));
    return base::ok();
}

}  // namespace transport
