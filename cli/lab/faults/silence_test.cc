#include "cli/lab/faults/silence.h"

#include <gtest/gtest.h>

#include <chrono>

#include "cli/client/socket.h"
#include "cli/local/port.h"

namespace lab {
namespace {

TEST(SilenceTest, DropsConnectionRequestsUntilItEnds) {
    uint16_t port = 21'000;
    {
        Silence silence;
        while (!silence.occupy(port).ok()) ASSERT_LT(++port, 21'100);
        EXPECT_FALSE(silence.has_dropped_packets());
        const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(200);
        const auto socket = cli::Socket::connect({"127.0.0.1", port}, deadline);
        EXPECT_TRUE(absl::IsDeadlineExceeded(socket.status())) << socket.status();
        EXPECT_TRUE(silence.has_dropped_packets());
    }
    EXPECT_TRUE(cli::local::port_is_free(port).ok());
}

}  // namespace
}  // namespace lab
