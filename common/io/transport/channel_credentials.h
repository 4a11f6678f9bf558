#pragma once
#include <memory>
#include <string>

#include "common/io/transport/security.h"

namespace transport {

/// TLS credentials for one channel to HOST:PORT. `certificates` also verifies the server's
/// certificate, and records the connection.
std::shared_ptr<grpc::ChannelCredentials> tls_channel_credentials(
    const Keys&, bool check_names, const std::string& address,
    std::shared_ptr<PeerCertificates> certificates);

}  // namespace transport
