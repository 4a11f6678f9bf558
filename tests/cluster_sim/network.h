#pragma once
#include <array>
#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include "tests/cluster_sim/process.h"

namespace cluster_sim {

/// The state of the network between two machines, in both directions.
struct Link {
    bool is_down = false;
    bool drops_large_packets = false;
    InstantMs delay_ms = 1;
    int64_t loss_percent = 0;
    int64_t bytes_per_s = 0;  // of each connection; 0: no limit
};

/// The links between the machines of a cluster.
class Network {
  public:
    /// `responds` says whether a machine's process runs, and replies to keepalive pings.
    Network(World& world, size_t machines, std::function<bool(int)> responds)
        : world_(world),
          machines_(machines),
          links_(machines * machines),
          responds_(std::move(responds)) {}

    Link& link(int a, int b) {
        return links_[static_cast<size_t>(std::min(a, b)) * machines_ +
                      static_cast<size_t>(std::max(a, b))];
    }
    void heal() { links_.assign(links_.size(), {}); }
    World& world() { return world_; }
    bool responds(int machine) const { return responds_(machine); }

  private:
    World& world_;
    const size_t machines_;
    std::vector<Link> links_;
    const std::function<bool(int)> responds_;
};

/// A gRPC connection over TCP. Messages arrive once and in order, or not at all: what the link
/// loses is sent again after a timeout that doubles, and holds up the messages behind it. Four
/// seconds without progress, or without a reply to a keepalive ping, close the connection.
class Connection : public std::enable_shared_from_this<Connection> {
  public:
    /// Callbacks run outside of threads.
    static std::shared_ptr<Connection> open(Network&, int a, int b,
                                            base::Function<void()> on_closed = nullptr);

    /// `on_sent` is called when the sender may write more.
    void send(int from, size_t bytes, base::Function<void()> on_arrived,
              base::Function<void()> on_sent = nullptr);
    void close();
    bool is_closed() const { return closed_; }

  private:
    struct Message {
        size_t bytes = 0;  // that have yet to be sent
        base::Function<void()> on_arrived, on_sent;
    };
    struct Direction {
        std::deque<Message> queue;
        InstantMs blocked_ms = 0;  // the first message, so far
        InstantMs last_arrival = 0;
    };

    Connection(Network& network, int a, int b) : network_(network), a_(a), b_(b) {}
    void after(InstantMs delay_ms, base::Function<void()> then);
    void transmit(Direction&);
    void finish_transmission(Direction&);
    void keep_alive(InstantMs replied_at);

    Network& network_;
    const int a_, b_;
    std::array<Direction, 2> directions_;
    base::Function<void()> on_closed_;
    bool closed_ = false;
};

}  // namespace cluster_sim
