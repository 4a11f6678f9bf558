#pragma once
#include <array>
#include <chrono>
#include <deque>
#include <memory>
#include <vector>

#include "common/io/socket.h"
#include "common/kafka/header.h"
#include "common/kafka_client/call.h"
#include "common/kafka_client/settings.h"

namespace kafka_client {

/// Writes requests to an open stream and matches the responses to them, in order. The first error
/// closes it. Its owner calls close() before releasing it.
class Channel : public std::enable_shared_from_this<Channel> {
  public:
    /// Neither is called inside send(), nor after close(). Both may call close().
    struct Events {
        /// The call has decoded its response. The receiver calls its `done`.
        base::Function<void(Call, std::chrono::milliseconds throttle)> on_response;
        /// These calls were in flight. The receiver calls their `done`.
        base::Function<void(base::Status, std::vector<Call>)> on_failure;
    };

    /// With `watches_idle` it also reads while no call is in flight, to notice a disconnect.
    Channel(std::unique_ptr<io::Stream>, Endpoint peer, std::shared_ptr<const Settings>,
            bool watches_idle, Events);

    void send(Call, kafka::Version);
    size_t in_flight() const { return in_flight_.size(); }

    /// Closes the stream, and returns the calls that were in flight.
    std::vector<Call> close();
    /// Closes the channel but not its stream. Requires that it is idle and not `watches_idle`.
    std::unique_ptr<io::Stream> release_stream();

  private:
    struct InFlight {
        Call call;
        kafka::Version version = 0;
        int32_t correlation_id = 0;
    };

    void flush();
    void read();
    void on_read(const base::Result<size_t>& bytes);
    base::Status begin_frame();
    void end_frame();
    void start_timer(std::chrono::milliseconds throttle = {});
    void on_timeout();
    base::Status with_remedy(const base::Status& disconnect) const;
    void fail(const base::Status&);

    std::unique_ptr<io::Stream> stream_;  // null once closed
    const Endpoint peer_;
    const std::shared_ptr<const Settings> settings_;
    const bool watches_idle_;
    Events events_;

    std::deque<InFlight> in_flight_;
    int32_t last_correlation_id_ = 0;
    bool was_served_ = false;  // a response other than ApiVersions has arrived

    std::vector<io::Piece> unwritten_;
    bool is_writing_ = false;

    std::array<std::byte, kafka::frame_size_bytes> size_bytes_{};
    Body frame_;         // empty while the size is read
    size_t filled_ = 0;  // of `frame_` or `size_bytes_`
    bool is_reading_ = false;

    std::unique_ptr<io::Timer> timer_;  // for the oldest call in flight
    size_t received_since_timer_ = 0;
};

}  // namespace kafka_client
