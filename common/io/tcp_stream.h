#pragma once
#include <boost/asio/ip/tcp.hpp>
#include <memory>
#include <string>
#include <vector>

#include "common/io/descriptor.h"
#include "common/io/socket.h"

namespace io {

/// "address:port", "[address]:port" for IPv6; an IPv4 address mapped into IPv6 shows as IPv4.
std::string text_of(const boost::asio::ip::tcp::endpoint&);

/// The address of a socket's peer, as by text_of(); "0.0.0.0:0" if the connection has broken.
std::string peer_of(int socket);

/// A non-blocking socket of the endpoint's family. Not open on failure, with errno set.
Descriptor open_socket(const boost::asio::ip::tcp::endpoint&);

/// Sets an option whose value is an int. False on failure, with errno set.
bool set_socket_option(int socket, int level, int name, int value);

/// The addresses of a host, IPv4 first. Blocks. kFailedPrecondition if the name is unknown,
/// kUnavailable if no name server responds.
base::Result<std::vector<boost::asio::ip::tcp::endpoint>> resolve(const std::string& host,
                                                                  uint16_t port);

/// Listener::start for who wants the sockets themselves. `take` runs on the shard that has the
/// socket, which is non-blocking.
using TakeSocket = base::Function<void(Shard&, Descriptor) const>;
base::Result<std::unique_ptr<Listener>> listen(Shards&, const std::string& host, uint16_t port,
                                               TakeSocket take);

}  // namespace io
