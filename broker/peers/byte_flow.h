#pragma once
#include <chrono>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/function.h"
#include "common/base/pieces.h"
#include "common/base/status.h"
#include "common/io/shard.h"
#include "common/io/socket.h"
#include "replication/streams/buffers.h"

namespace grpc {
class ByteBuffer;
}

namespace broker::rpc {

/// One end of a Relay of proto/broker.proto, used as a TCP connection is; the calls mean what those
/// of io::Stream do. What gRPC ends on threads of its own is posted to the home shard, where all
/// else happens.
class ByteFlow : public std::enable_shared_from_this<ByteFlow> {
  public:
    explicit ByteFlow(io::Shard& home);
    virtual ~ByteFlow();

    io::Shard& home() { return home_; }
    bool is_open() const { return !closed_ && !ended_; }
    void read_some(base::MutableView to, base::Function<void(base::Result<size_t>)> done);
    void write(std::vector<io::Piece>, base::Function<void(base::Status)> done);
    void end_writing();
    /// What was written before is still delivered, if the other end takes it within some seconds.
    void close();

    /// Ends it now, whatever is under way.
    void give_up();
    /// As if the cable were cut: nothing comes through any more, and after that time it breaks.
    void cut_off(std::chrono::milliseconds breaks_after);

  protected:
    // On gRPC's threads.
    void read_done(bool ok);
    void write_done(bool ok);

    // On the shard.
    /// Nothing more comes, for that reason; OK: the other end has said all.
    void input_ended(const base::Status& why);
    /// gRPC is done with the call.
    void forget_timer() { timer_.reset(); }

    bool over_ = false;  // gRPC takes no more reads and writes

  private:
    virtual void start_read(grpc::ByteBuffer*) = 0;
    virtual void start_write(const grpc::ByteBuffer*) = 0;
    /// Says that nothing more is written. No write is out; may be called again.
    virtual void finish_writing() = 0;
    /// A read has said that there is nothing more.
    virtual void no_more_input() = 0;
    virtual void cancel() = 0;

    struct Reader {
        base::MutableView to;
        base::Function<void(base::Result<size_t>)> done;
    };

    void receive();
    void received(bool ok);
    bool take_message();
    void drop_message();
    size_t copy_received(base::MutableView to);
    void serve_reader();
    base::Result<std::vector<base::Slice>> take_part();
    void send();
    void sent(bool ok);
    void written(const base::Status&);

    io::Shard& home_;
    bool closed_ = false;  // by who used it
    bool ended_ = false;   // see input_ended()
    base::Status why_;     // it ended
    bool cut_ = false;
    std::unique_ptr<io::Timer> timer_;

    std::optional<Reader> reader_;
    bool receiving_ = false;
    const std::unique_ptr<grpc::ByteBuffer> in_;
    replication::streams::Received message_;
    base::Pieces unread_;  // of the message

    base::Function<void(base::Status)> writer_;
    std::deque<io::Piece> pieces_;  // to be sent
    uint64_t taken_ = 0;            // of the first one
    bool sending_ = false;
    bool ending_ = false;  // nothing more is to be written
    const std::unique_ptr<grpc::ByteBuffer> out_;
};

/// What is used like any other connection; closes the flow when it goes. `peer`: ADDRESS:PORT.
std::unique_ptr<io::Stream> stream_of(std::shared_ptr<ByteFlow>, std::string peer);

}  // namespace broker::rpc
