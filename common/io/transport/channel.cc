#include "common/io/transport/channel.h"

#include <grpcpp/create_channel.h>
#include <grpcpp/security/credentials.h>
#include <grpcpp/support/channel_arguments.h>

#include "common/io/transport/connection.h"
#include "common/io/transport/dns.h"
#include "common/io/transport/security.h"

namespace transport {

std::shared_ptr<grpc::Channel> connect(const std::string& address, const ChannelOptions& options) {
    grpc::ChannelArguments arguments;
    const auto ms = [](std::chrono::milliseconds d) { return static_cast<int>(d.count()); };
    for (const auto& [name, value] : connection_arguments()) arguments.SetInt(name, value);
    arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
    arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
    arguments.SetInt(GRPC_ARG_SERVICE_CONFIG_DISABLE_RESOLUTION, 1);
    arguments.SetInt(GRPC_ARG_ENABLE_RETRIES, 0);
    arguments.SetInt(GRPC_ARG_MIN_RECONNECT_BACKOFF_MS, ms(options.handshake_timeout));
    arguments.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS, ms(options.keepalive_time));
    arguments.SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, ms(options.keepalive_timeout));
    if (options.most_idle)
        arguments.SetInt(GRPC_ARG_CLIENT_IDLE_TIMEOUT_MS, ms(*options.most_idle));
    arguments.SetMaxReceiveMessageSize(static_cast<int>(options.most_message_bytes));
    arguments.SetMaxSendMessageSize(-1);
    // The name that TLS verifies, even if the target lists IP addresses.
    arguments.SetString(GRPC_ARG_DEFAULT_AUTHORITY, address);
    log_dns_warning(address);
    return grpc::CreateCustomChannel(channel_target(address),
                                     options.security != nullptr
                                         ? options.security->for_channel(address)
                                         : grpc::InsecureChannelCredentials(),
                                     arguments);
}

}  // namespace transport
