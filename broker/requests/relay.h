#pragma once
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/peers/relayed_client.h"
#include "broker/requests/call.h"
#include "broker/requests/produce_routing.h"
#include "broker/services.h"
#include "common/base/function.h"
#include "common/base/ids.h"

namespace broker {

class Tunnel;

/// What one client's connection has other brokers answer, where clients know a single address for
/// all of them (single.endpoint) and so can't choose whom they ask. On the connection's shard.
class Relay : public std::enable_shared_from_this<Relay> {
  public:
    struct Events {
        /// Whether the client has room for another answer; once it has again, resume() is called.
        base::Function<bool()> room;
        /// Something that was passed on has no answer, and may have been done or not: the client is
        /// to see what it would see if the broker that it has asked had gone.
        base::Function<void(const std::string& why)> lost;
    };
    Relay(Services&, Local&, rpc::RelayedClient, Events);
    ~Relay();

    /// Has the broker `to` answer a request, which comes whole, with its length. `answers` as
    /// Tunnel::send has it.
    void send(base::BrokerId to, std::vector<base::Slice> request, std::shared_ptr<Responder>);
    /// The same for a request as it was received.
    void pass_on(base::BrokerId to, Frame request, std::shared_ptr<Responder>);

    /// Whether the other brokers know the client as this. A new log-in may change its groups.
    bool relays_as(const Principal& who) const {
        return &who == client_.principal.get() || who.groups == client_.principal->groups;
    }
    ProduceRouting& produce_routing() { return produce_routing_; }
    /// The broker on which the client last opened a share session; -1: none.
    base::BrokerId& share_session_broker() { return share_session_broker_; }
    void resume();
    /// That broker serves no more, though it may not have ended its connections.
    void give_up(base::BrokerId);
    /// The client has gone.
    void close();

  private:
    std::shared_ptr<Tunnel> tunnel(base::BrokerId to);

    Services& services_;
    Local& local_;
    const rpc::RelayedClient client_;
    Events events_;
    ProduceRouting produce_routing_;
    base::BrokerId share_session_broker_{-1};
    std::map<base::BrokerId, std::shared_ptr<Tunnel>> tunnels_;
    bool closed_ = false;
};

}  // namespace broker
