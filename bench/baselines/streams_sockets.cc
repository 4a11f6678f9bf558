// Plain blocking sockets: the lower bound.
#include <array>

#include "bench/baselines/posix.h"
#include "bench/baselines/streams.h"
#include "common/base/check.h"

namespace bench {

void lead_by_sockets(Measurement& measurement) {
    const int listener = listen_anywhere();
    measurement.announce(port_of(listener));
    const std::array<int, follower_count> followers{accept_one(listener), accept_one(listener)};
    constexpr std::array<char, batch_bytes> batch{};
    std::array<char, ack_bytes> ack{};
    measurement.round_trips.run([&] {
        for (const int fd : followers) write_all(fd, batch.data(), batch.size());
        for (const int fd : followers) {
            CHECK(read_chunk(fd, ack)) << "a follower's stream ended";
        }
    });
    measurement.finish();
}

void follow_by_sockets(uint16_t port) {
    const int leader = connect_to_port(port);
    constexpr std::array<char, ack_bytes> ack{};
    for (std::array<char, batch_bytes> batch{}; read_chunk(leader, batch);)
        write_all(leader, ack.data(), ack.size());
}

}  // namespace bench
