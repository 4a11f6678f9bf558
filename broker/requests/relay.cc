#include "broker/requests/relay.h"

#include <utility>

#include "broker/peers/forwarder.h"
#include "broker/requests/tunnel.h"

namespace broker {

namespace {

std::string broker_label(base::BrokerId id) { return "broker " + std::to_string(id.value); }

}  // namespace

Relay::Relay(Services& services, Local& local, rpc::RelayedClient client, Events events)
    : services_(services), local_(local), client_(std::move(client)), events_(std::move(events)) {}

Relay::~Relay() { close(); }

std::shared_ptr<Tunnel> Relay::tunnel(base::BrokerId to) {
    if (const auto open = tunnels_.find(to); open != tunnels_.end()) return open->second;
    auto stream = services_.forwarder.relay(local_.shard, to, client_);
    if (stream == nullptr) return nullptr;
    auto made = std::make_shared<Tunnel>(
        std::move(stream), services_.memory.responses,
        Tunnel::Events{.room = [this] { return events_.room(); },
                       .ended =
                           [weak = weak_from_this(), to](const std::string& why, bool owed) {
                               const auto self = weak.lock();
                               if (self == nullptr) return;
                               self->tunnels_.erase(to);
                               if (owed) self->events_.lost(broker_label(to) + ": " + why);
                           }});
    tunnels_.emplace(to, made);
    made->read();
    return made;
}

void Relay::send(base::BrokerId to, std::vector<base::Slice> request,
                 std::shared_ptr<Responder> answers) {
    if (closed_) return;
    const auto way = tunnel(to);
    if (way == nullptr) return events_.lost(broker_label(to) + ": its address is not known");
    way->send(std::move(request), std::move(answers));
}

void Relay::pass_on(base::BrokerId to, Frame request, std::shared_ptr<Responder> answers) {
    send(to, with_length(std::move(request)), std::move(answers));
}

void Relay::resume() {
    const auto all = tunnels_;  // an answer may end one
    for (const auto& [to, way] : all) way->read();
}

void Relay::give_up(base::BrokerId gone) {
    const auto found = tunnels_.find(gone);
    if (found != tunnels_.end()) found->second->end(broker_label(gone) + " is out of service");
}

void Relay::close() {
    closed_ = true;
    for (const auto& [to, way] : std::exchange(tunnels_, {})) way->close();
}

}  // namespace broker
