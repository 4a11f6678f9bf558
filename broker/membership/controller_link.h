#pragma once
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/io/shard.h"
#include "controller/rpc/client.h"
#include "controller/service/any_request.h"
#include "controller/service/service.h"

namespace broker {

/// Takes requests to the active controller, in this process or another one, and looks for it anew
/// when it changes. A request whose answer was lost is asked again, as Kafka's brokers do: what the
/// first one did may then be found done (36 for a topic, for example).
///
/// Lives on the home shard of the service; ask() and ask_any() may be called from any thread.
class ControllerLink {
  public:
    /// `client`: null in a cluster of one.
    ControllerLink(io::Shard& home, controller::Service&, controller::rpc::CallSender* client,
                   std::string cluster_id, base::BrokerId self);
    ~ControllerLink();

    /// `done` runs on `on`. Errors are of the request as a whole, and the same wherever the
    /// controller is: 7 if none answers in time, 56 at once if this node's own log has failed, and
    /// what controller::Service::submit and call_outcome tell but 41. A controller of an older
    /// version of Moldau is asked at the newest API version that it knows.
    ///
    /// `version`: of a client's request. What that means may depend on it, and what its response
    /// holds does; so it is refused with 35 if it says what no version can that the controller
    /// knows. Without one the request is this broker's own: it leaves out what an older controller
    /// has no use for. `client`: who has sent it.
    void ask_any(std::shared_ptr<controller::AnyRequest>, std::chrono::milliseconds timeout,
                 io::Shard& on, controller::Service::Done done,
                 std::optional<kafka::Version> version = std::nullopt,
                 controller::Requester client = {});
    /// The same for one of a known kind: `done` gets a
    /// kafka::Outcome<controller::Service::Answered<Response>>.
    template <class Request, class Done>
    void ask(Request request, std::chrono::milliseconds timeout, io::Shard& on, Done done,
             std::optional<kafka::Version> version = std::nullopt,
             controller::Requester client = {}) {
        const auto asked = controller::any_request(std::move(request));
        ask_any(asked, timeout, on, controller::make_completion(asked, std::move(done)), version,
                std::move(client));
    }

    /// The active controller as far as is known: -1 if not. From any thread.
    int32_t controller_id() const { return controller_id_.load(std::memory_order_relaxed); }
    /// On the home shard.
    void standing_changed(const quorum::Standing&);
    /// Until there is a leader, DescribeQuorum fails at once with this cause, unless it is empty.
    /// On the home shard.
    void set_lost_majority(std::string cause) { lost_majority_ = std::move(cause); }
    /// Answers what is still asked with 7, and everything from now on. On the home shard.
    void stop();

  private:
    class Attempt;

    void begin(const std::shared_ptr<Attempt>&);

    io::Shard& home_;
    controller::Service& service_;
    controller::rpc::CallSender* const client_;
    const std::string cluster_id_;
    const base::BrokerId self_;
    std::atomic<int32_t> controller_id_ = -1;
    /// The newest version that the active controller may know, of APIs where it has refused newer
    /// ones.
    std::map<kafka::ApiKey, kafka::Version> newest_known_;
    raft::Term term_ = 0;  // of that controller
    std::set<std::shared_ptr<Attempt>> attempts_;
    std::string lost_majority_;
    bool stopped_ = false;
};

}  // namespace broker
