#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/status.h"
#include "common/io/socket.h"
#include "common/io/transport/direct/message_buffer.h"

struct nghttp2_session;

namespace transport {

/// The HTTP/2 connection of one bidirectional gRPC call, without a socket: the caller feeds it
/// received bytes and sends its output. nghttp2 does the framing and flow control. Long messages
/// are not copied in either direction.
///
/// Short messages of a running call bypass nghttp2, whose code is out of the CPU's caches by the
/// time the next one arrives. They are plain DATA frames, which change no state but the windows.
class Http2Session {
  public:
    /// The limit on a call's bytes in flight, in each direction.
    static constexpr int32_t window_bytes = 4 << 20;

    struct Request {
        std::string authority;  // HOST:PORT
        bool tls = false;
        std::string method;
        std::string hello;
        std::optional<uint32_t> shard;  // see shard_hint.h
    };

    /// The hello travels in the metadata under `hello_key`, which ends with "-bin".
    static std::unique_ptr<Http2Session> for_client(std::string hello_key, size_t max_message_bytes,
                                                    const Request&);
    static std::unique_ptr<Http2Session> for_server(std::string hello_key,
                                                    size_t max_message_bytes);

    /// The buffer to receive into. Invalidates the messages returned so far.
    base::MutableView input();
    /// Reports that `bytes` were received into input(). After an error the connection is unusable.
    base::Status received(size_t bytes);
    MessageBuffer& messages() { return messages_; }

    /// Whether the peer has shown that it speaks HTTP/2.
    bool is_established() const { return established_; }
    /// On a server: whether the client's headers have arrived, and what they contain.
    bool has_request() const { return !is_client_ && stream_id_ > 0; }
    std::string method() const { return header(":path"); }
    base::Result<std::string> hello() const;
    /// Set once the peer has ended the call, or has responded with something other than gRPC.
    const std::optional<base::Status>& peer_status() const { return peer_status_; }

    /// Whether all of the previous message is in the output.
    bool can_send() const { return unsent_bytes_ == 0; }
    /// Requires can_send(). The message is the concatenation of the pieces.
    void send(std::vector<base::Slice> pieces);
    /// On a server: ends the call after the message in progress.
    void finish(const base::Status&);
    void ping();
    /// On a client: raises the limit on the server's bytes in flight so far that it never applies.
    /// Call before the first take_output().
    void open_window();
    /// While set, the peer is granted no more window, so it can send at most `window_bytes`.
    void set_withholds_window(bool withholds) { withholds_window_ = withholds; }
    /// Removes and returns the bytes to send, as far as flow control allows.
    base::Result<std::vector<io::Piece>> take_output();

  private:
    struct Callbacks;
    struct Free {
        void operator()(nghttp2_session*) const;
    };

    Http2Session(bool is_client, std::string hello_key, size_t max_message_bytes,
                 std::optional<uint32_t> shard);
    std::string header(const std::string& name) const;
    void on_header(std::string name, std::string value);
    void on_request(int32_t stream_id);
    bool is_grpc_response() const;
    base::Status status_in_trailers() const;
    void submit_trailers();
    base::View receive_short_frames(base::View input);
    void send_short_frame();
    void return_window();
    void need_nghttp2();
    base::Status run_nghttp2();
    void output_frame_header(uint8_t type, int32_t stream_id, size_t payload_bytes);
    void output_payload(size_t bytes);
    void output_copy(base::View);
    void seal_copies();

    const bool is_client_;
    const std::string hello_key_;
    std::unique_ptr<nghttp2_session, Free> session_;
    int32_t stream_id_ = 0;
    bool established_ = false;

    MessageBuffer messages_;
    base::View input_;
    std::map<std::string, std::string> headers_;  // only those that are used
    size_t header_bytes_ = 0;
    int hellos_ = 0;
    std::optional<base::Status> peer_status_;

    const std::byte* payload_end_ = nullptr;  // of the last payload that nghttp2 has passed on
    /// The input so far ends with a plain DATA frame that was accepted, so another is valid too.
    bool follows_data_frame_ = false;
    /// Payload received without nghttp2, for which the peer's windows are yet to be raised.
    size_t unreturned_bytes_ = 0;
    size_t unconsumed_bytes_ = 0;  // likewise, received through nghttp2
    bool withholds_window_ = false;
    int32_t receive_window_bytes_ = window_bytes;

    bool nghttp2_has_work_ = true;
    /// Payload that may be sent without nghttp2; 0 while that has work.
    size_t bypass_budget_bytes_ = 0;
    /// Payload sent without nghttp2. Before it sees more input or sends anything, it is made to
    /// send as many bytes, which are discarded, so that its windows match the peer's.
    size_t unreported_bytes_ = 0;

    // The message being sent.
    std::array<std::byte, message_prefix_bytes> prefix_{};
    base::View unsent_prefix_;
    std::vector<base::Slice> pieces_;
    size_t next_piece_ = 0;
    size_t unsent_bytes_ = 0;
    std::optional<base::Status> own_status_;

    std::vector<io::Piece> output_;
    base::Bytes copies_;  // short parts that follow `output_`
};

}  // namespace transport
