#include "cli/client/socket.h"

#include <gmock/gmock.h>

#include "common/io/silent_port.h"

namespace cli {
namespace {

using testing::HasSubstr;

Deadline soon() { return std::chrono::steady_clock::now() + std::chrono::seconds(10); }

Endpoint at(const io::SilentPort& port) { return {"127.0.0.1", port.number()}; }

TEST(Socket, ARefusedConnectionIsUnavailableAtOnce) {
    const io::SilentPort server;
    const auto socket = Socket::connect(at(server), soon());
    EXPECT_TRUE(absl::IsUnavailable(socket.status()));
    EXPECT_THAT(base::message(socket.status()), HasSubstr("refused"));
}

TEST(Socket, ASilentPeerRunsIntoTheDeadline) {
    io::SilentPort server;
    server.start_listening();
    auto socket = Socket::connect(at(server), soon());
    ASSERT_TRUE(socket.ok());
    base::Bytes answer(4);
    const auto status =
        socket->read(answer, std::chrono::steady_clock::now() + std::chrono::milliseconds(1));
    EXPECT_TRUE(absl::IsDeadlineExceeded(status));
}

TEST(Socket, AClosedConnectionIsUnavailable) {
    io::SilentPort server;
    server.start_listening();
    auto socket = Socket::connect(at(server), soon());
    ASSERT_TRUE(socket.ok());
    ASSERT_TRUE(server.accept().is_open());
    base::Bytes answer(4);
    EXPECT_TRUE(absl::IsUnavailable(socket->read(answer, soon())));
}

TEST(Socket, AnInterruptionEndsEveryWait) {
    io::SilentPort server;
    server.start_listening();
    auto socket = Socket::connect(at(server), soon());
    ASSERT_TRUE(socket.ok());
    base::Bytes answer(4);
    {
        int asked = 0;  // a signal is told once
        const Interruption interruption([&] { return ++asked == 2; });
        EXPECT_TRUE(absl::IsCancelled(socket->read(answer, soon())));
        EXPECT_TRUE(absl::IsCancelled(socket->read(answer, soon())));
    }
    const Deadline now = std::chrono::steady_clock::now();
    EXPECT_TRUE(absl::IsDeadlineExceeded(socket->read(answer, now))) << "it is over";
}

}  // namespace
}  // namespace cli
