#pragma once
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>

#include "broker/requests/produce_window.h"
#include "broker/rpc/produce.h"

namespace broker::rpc {

/// Handles the requests of a ProduceStream call concurrently, but in order for each partition. The
/// replies leave in the order of the requests, one message at a time. Used on the host's shard.
class ProduceStream {
  public:
    /// gRPC's library, or the shard's own socket.
    class Transport {
      public:
        /// Calls on_message() or on_half_close() once, now or later.
        virtual void start_read() = 0;
        /// Calls on_written() later.
        virtual void start_write(base::Bytes reply) = 0;
        /// Calls stop(), and sends the status.
        virtual void end_stream(const base::Status&) = 0;

      protected:
        ~Transport() = default;
    };

    ProduceStream(Host&, const Client&, Transport&);

    void start() { read(); }
    /// Empties the buffer.
    void on_message(grpc::ByteBuffer&);
    void on_half_close();
    void on_written();
    /// Cancels all requests. The transport is not called again. Must precede the destruction.
    void stop();

  private:
    using Id = uint64_t;  // of a request, counted up

    struct Slot {
        std::shared_ptr<Produce> produce;
        std::optional<Answer> result;
        bool in_lane = false;
        size_t weight = 0;
        size_t bytes = 0;  // in the window
    };
    /// Holds the rest of the message that was read last.
    struct Unplaced {
        std::shared_ptr<Message> message;  // null: none is left
        ProduceAsks requests;
        size_t next = 0;
    };
    /// The requests for one partition. Those that are appended here may be in work side by side,
    /// as the partition keeps their order. One that has left for another broker, or is tried again,
    /// is alone.
    struct Lane {
        size_t in_work = 0;
        std::shared_ptr<Produce> first;  // began when nothing was in work: it may be tried again
        bool first_here = false;
        std::deque<Id> waiting;
    };

    Slot& slot(Id id) { return slots_.at(id - first_id_); }
    io::Shard& shard() { return host_.local.shard; }

    bool may_place();
    void read();
    void begin_with(base::Result<std::shared_ptr<Message>>);
    void go_on();
    void place_next();
    void refuse(const base::Status& why);
    void line_up(Id, size_t weight_here);
    void advance(Lane&);
    void done(Id, Answer);
    void leave_lane(const Produce&);
    void write();
    bool has_reply() const;
    base::Bytes take_reply();
    base::Bytes bundle_behind(base::View first);
    void finish_if_drained();

    Host& host_;
    const Client& client_;
    Transport& transport_;
    MessageReader reader_;
    std::deque<Slot> slots_;  // requests whose reply has not left, in their order
    Id first_id_ = 0;         // of the first slot
    size_t weight_ = 0;       // of all slots
    ProduceWindow window_;
    Unplaced unplaced_;
    std::map<base::TopicPartition, Lane> lanes_;
    base::Status outcome_;  // of the stream
    bool reading_ = false;  // also while the message waits for memory
    bool placing_ = false;
    bool going_on_ = false;
    bool bundles_ = false;  // the client has sent one, so it can read them
    bool writing_ = false;
    bool no_more_ = false;  // the client has sent all, or what can't be read
    bool finished_ = false;
};

}  // namespace broker::rpc
