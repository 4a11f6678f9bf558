#pragma once
#include <memory>
#include <string>

#include "broker/access/principal.h"
#include "config/differences.h"

namespace broker::rpc {

/// Whose connection a Relay of proto/broker.proto carries.
struct RelayedClient {
    std::string address;   // ADDRESS:PORT
    std::string listener;  // the name of the listener that it has come to
    std::shared_ptr<const Who> who = std::make_shared<const Who>();
    config::ClientFamily family = config::ClientFamily::moldau;
};

/// In the metadata of a Relay; binary, as they are not bound to be plain text.
inline constexpr char kClientKey[] = "client-bin";
inline constexpr char kListenerKey[] = "listener-bin";
inline constexpr char kPrincipalKey[] = "principal-bin";  // where the client is known
inline constexpr char kTokenKey[] = "by-token";           // there if it has logged in by one
inline constexpr char kGroupKey[] = "group-bin";          // once for each of its groups
/// Present for ClientFamily::other. Older nodes never send it, and their clients keep the
/// differences that apply to librdkafka and Moldau's own clients alike.
inline constexpr char kOtherFamilyKey[] = "other-family";

}  // namespace broker::rpc
