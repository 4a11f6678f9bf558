#include "common/io/socket_shutdown.h"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <unistd.h>

#include <array>
#include <chrono>

#include "common/io/descriptor.h"
#include "common/io/socket_fixture.h"
#include "common/io/tcp_stream.h"

namespace io {
namespace {

/// The server's sockets have a range of descriptors to themselves, apart from the clients'.
class SocketShutdownTest : public testing::Test {
  protected:
    static constexpr DescriptorRange kServer{900, 904};

    static Descriptor move_to(int number, const Descriptor& socket) {
        return Descriptor(::dup2(socket.get(), number));
    }
    static bool binds(const Descriptor& socket, uint16_t port) {
        const sockaddr_in address{.sin_family = AF_INET,
                                  .sin_port = htons(port),
                                  .sin_addr = {htonl(INADDR_LOOPBACK)},
                                  .sin_zero = {}};
        return set_socket_option(socket.get(), SOL_SOCKET, SO_REUSEADDR, 1) &&
               ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) ==
                   0;
    }
    static Descriptor tcp_socket() { return Descriptor(::socket(AF_INET, SOCK_STREAM, 0)); }
    static uint16_t port_of(const Descriptor& socket) {
        sockaddr_in address{};
        socklen_t size = sizeof address;
        EXPECT_EQ(::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&address), &size), 0);
        return ntohs(address.sin_port);
    }
    static Descriptor listen_on(uint16_t port) {
        Descriptor socket = move_to(kServer.first, tcp_socket());
        EXPECT_TRUE(binds(socket, port));
        EXPECT_EQ(::listen(socket.get(), 8), 0);
        return socket;
    }
    static Descriptor accept_from(const Descriptor& listener) {
        return move_to(kServer.first + 1, Descriptor(::accept(listener.get(), nullptr, nullptr)));
    }
};

TEST_F(SocketShutdownTest, PeersSeeADeadProcessUntilItListensAgain) {
    const Descriptor listener = listen_on(0);
    const uint16_t port = port_of(listener);
    Client client(port);
    const Descriptor connection = accept_from(listener);

    const ClosedListeners closed = shut_down_sockets(kServer);
    EXPECT_EQ(closed.count, 1);
    EXPECT_EQ(client.receive(1), "");
    EXPECT_FALSE(Client().connects(port));

    ASSERT_TRUE(listen_again(closed).ok());
    EXPECT_TRUE(Client().connects(port));
}

TEST_F(SocketShutdownTest, SocketsOfOtherPortsStayOpen) {
    const Descriptor listener = listen_on(0);
    const uint16_t port = port_of(listener);
    Client client(port);
    const Descriptor connection = accept_from(listener);

    EXPECT_EQ(shut_down_sockets(kServer, std::array{static_cast<uint16_t>(port + 1)}).count, 0);
    ASSERT_EQ(::write(connection.get(), "x", 1), 1);
    EXPECT_EQ(client.receive(1), "x");

    EXPECT_EQ(shut_down_sockets(own_descriptors(), std::array{port}).count, 1);
    EXPECT_EQ(client.receive(1), "");
}

TEST_F(SocketShutdownTest, NoOtherSocketCanTakeAConfiguredPort) {
    const uint16_t port = port_of(listen_on(0));
    const Descriptor listener = listen_on(port);
    const ClosedListeners closed = shut_down_sockets(kServer);
    EXPECT_FALSE(binds(tcp_socket(), port));
    ASSERT_TRUE(listen_again(closed).ok());
    EXPECT_TRUE(Client().connects(port));
}

TEST_F(SocketShutdownTest, ADescriptorThatWasReusedIsLeftAlone) {
    const ClosedListeners closed = [] {
        const Descriptor listener = listen_on(0);
        return shut_down_sockets(kServer);
    }();
    const Descriptor other = move_to(kServer.first, tcp_socket());
    ASSERT_TRUE(listen_again(closed).ok());
    EXPECT_EQ(port_of(other), 0);
}

TEST_F(SocketShutdownTest, OnlyConnectionsToThePortCountAsReceiving) {
    constexpr std::chrono::hours lately{1};
    const Descriptor listener = listen_on(0);
    const uint16_t port = port_of(listener);
    EXPECT_FALSE(has_received(kServer, port, lately));
    Client client(port);
    const Descriptor connection = accept_from(listener);
    client.send("x");
    std::array<char, 1> byte{};
    ASSERT_EQ(::read(connection.get(), byte.data(), byte.size()), 1);
    EXPECT_TRUE(has_received(kServer, port, lately));
    EXPECT_FALSE(has_received(kServer, port, std::chrono::milliseconds(0)));
    EXPECT_FALSE(has_received(kServer, static_cast<uint16_t>(port + 1), lately));
}

}  // namespace
}  // namespace io
