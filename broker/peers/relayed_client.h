#pragma once
#include <memory>
#include <string>

#include "broker/access/principal.h"
#include "common/config/differences.h"

namespace broker::rpc {

/// The client whose connection a Relay call (proto/broker.proto) carries.
struct RelayedClient {
    std::string address;   // ADDRESS:PORT
    std::string listener;  // the name of the listener that it connected to
    std::shared_ptr<const Principal> principal = std::make_shared<const Principal>();
    config::ClientFamily family = config::ClientFamily::moldau;
};

/// The gRPC metadata keys of a Relay call. Values that may not be ASCII are binary.
inline constexpr char kClientKey[] = "client-bin";
inline constexpr char kListenerKey[] = "listener-bin";
inline constexpr char kPrincipalKey[] = "principal-bin";  // if the client is authenticated
inline constexpr char kTokenKey[] = "by-token";           // if it used a delegation token
inline constexpr char kGroupKey[] = "group-bin";          // once for each of its groups
/// Present if the requests are the node's own, such as a link's commits. Ignored unless
/// may_be_node() holds for the caller.
inline constexpr char kNodeKey[] = "as-node";
/// Present for ClientFamily::other. Older nodes never send it, and their clients keep the
/// differences that apply to librdkafka and Moldau's own clients alike.
inline constexpr char kOtherFamilyKey[] = "other-family";

}  // namespace broker::rpc
