#pragma once
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "broker/requests/call.h"
#include "broker/requests/frames.h"
#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/base/time.h"
#include "common/io/shard.h"
#include "common/io/socket.h"

namespace broker {

/// Requests of a client of this broker that another one answers, over a connection to that one as
/// if the client had come there: it takes and answers them in order, as all connections do. On the
/// shard of its stream.
class Tunnel : public std::enable_shared_from_this<Tunnel> {
  public:
    struct Events {
        /// Whether the client has room for another answer. If not, read() is called once it has.
        base::Function<bool()> room;
        /// It is over, for that reason; told once, and not after close(). `owed`: an answer is lost
        /// with it, or maybe what has none.
        base::Function<void(const std::string& why, bool owed)> ended;
    };
    /// The budget is for the answers.
    Tunnel(std::unique_ptr<io::Stream>, io::MemoryBudget&, Events);

    /// `request` is a whole frame in pieces. `to` is given what the other broker answers, as it
    /// comes; none: that does not answer it, as a Produce with acks=0.
    void send(std::vector<base::Slice> request, std::shared_ptr<Responder> to);
    void read();
    /// Ends it for that reason, and tells of it.
    void end(const std::string& why);
    /// The client has gone. What it has sent still arrives.
    void close();

  private:
    void write();
    void received(const base::Result<size_t>&);
    void wait_for_memory();
    void answer(Frame);

    std::unique_ptr<io::Stream> stream_;
    io::MemoryBudget& memory_;
    Events events_;
    FrameReader frames_;
    std::deque<std::shared_ptr<Responder>> owed_;  // in the order of their requests
    bool silent_ = false;                          // something was sent that has no answer
    std::vector<io::Piece> outbox_;
    bool writing_ = false;
    bool reading_ = false;
    bool in_read_ = false;
    bool open_ = true;
    std::unique_ptr<io::MemoryBudget::Wait> memory_wait_;  // for the answer that has begun
    std::unique_ptr<io::Timer> memory_timer_;
};

}  // namespace broker
