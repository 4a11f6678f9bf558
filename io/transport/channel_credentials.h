#pragma once
#include <memory>
#include <string>

#include "io/transport/security.h"

namespace transport {

/// For one channel to HOST:PORT by TLS. The server's certificate must also pass `certificates`,
/// which keeps it on record.
std::shared_ptr<grpc::ChannelCredentials> tls_channel_credentials(
    const Keys&, bool check_names, const std::string& address,
    std::shared_ptr<PeerCertificates> certificates);

}  // namespace transport
