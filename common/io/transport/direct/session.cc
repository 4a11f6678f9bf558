#include "common/io/transport/direct/session.h"

#include <nghttp2/nghttp2.h>

#include <algorithm>
#include <bit>
#include <string_view>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "common/base/check.h"
#include "common/base/endian.h"
#include "common/io/transport/direct/shard_hint.h"
#include "common/io/transport/direct/status_message.h"

namespace transport {

namespace {

constexpr size_t frame_header_bytes = 9;
/// Up to this size, a copy costs less than another piece.
constexpr size_t max_copied_bytes = 512;
/// For all headers of a call, counted as HPACK does. A few bytes on the wire can expand to many.
constexpr size_t max_header_bytes = 40 << 10;
constexpr size_t header_overhead_bytes = 32;
/// Limits the responses that a peer can provoke without reading them.
constexpr size_t max_queued_frames = 1000;
/// Every peer accepts frames of this size (RFC 9113, 4.2).
constexpr int32_t max_bypass_budget_bytes = 16 << 10;
/// Far above the buffers that any system gives a socket.
constexpr int32_t open_window_bytes = 1 << 30;
/// nghttp2 withholds up to half of the window besides, so the peer can always send.
constexpr size_t max_unreturned_bytes = Http2Session::window_bytes / 16;

/// The strings must outlive the call that submits the field.
nghttp2_nv header_field(std::string_view name, std::string_view value) {
    const auto bytes = [](std::string_view text) {
        return reinterpret_cast<uint8_t*>(const_cast<char*>(text.data()));
    };
    return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

base::View raw_view(const uint8_t* data, size_t size) {
    return {reinterpret_cast<const std::byte*>(data), size};
}

base::Status http2_error(ssize_t code) {
    return base::unavailable(std::string("HTTP/2: ") + nghttp2_strerror(static_cast<int>(code)));
}

}  // namespace

/// nghttp2 calls these from within received() and take_output(). They only record what happened.
struct Http2Session::Callbacks {
    static Http2Session& of(void* user) { return *static_cast<Http2Session*>(user); }

    static int on_header(nghttp2_session*, const nghttp2_frame*, const uint8_t* name,
                         size_t name_size, const uint8_t* value, size_t value_size, uint8_t,
                         void* user) {
        of(user).header_bytes_ += name_size + value_size + header_overhead_bytes;
        if (of(user).header_bytes_ > max_header_bytes) return NGHTTP2_ERR_CALLBACK_FAILURE;
        of(user).on_header({name, name + name_size}, {value, value + value_size});
        return 0;
    }
    static int on_frame(nghttp2_session*, const nghttp2_frame* frame, void* user) {
        Http2Session& self = of(user);
        const auto& header = frame->hd;
        self.established_ = true;
        if (header.type != NGHTTP2_HEADERS && header.type != NGHTTP2_DATA) return 0;
        if (self.stream_id_ == 0) self.on_request(header.stream_id);
        if (header.stream_id != self.stream_id_) return NGHTTP2_ERR_CALLBACK_FAILURE;
        self.follows_data_frame_ = header.type == NGHTTP2_DATA && header.flags == 0 &&
                                   header.length > 0 &&
                                   self.payload_end_ == std::to_address(self.input_.end());
        if ((header.flags & NGHTTP2_FLAG_END_STREAM) != 0)
            self.peer_status_ = self.is_client_ ? self.status_in_trailers() : base::ok();
        else if (self.is_client_ && header.type == NGHTTP2_HEADERS && !self.is_grpc_response())
            self.peer_status_ = http_failure(self.header(":status"));
        return 0;
    }
    static int on_payload(nghttp2_session*, uint8_t, int32_t, const uint8_t* data, size_t size,
                          void* user) {
        of(user).unconsumed_bytes_ += size;
        if (of(user).peer_status_) return 0;  // the text of an error page
        const base::View payload = raw_view(data, size);
        of(user).messages_.append(payload);
        of(user).payload_end_ = std::to_address(payload.end());
        return 0;
    }
    static int on_stream_closed(nghttp2_session*, int32_t, uint32_t code, void* user) {
        auto& status = of(user).peer_status_;
        if (!status)
            status = base::unavailable(std::string("the stream was reset: ") +
                                       nghttp2_http2_strerror(code));
        return 0;
    }

    static ssize_t send_bytes(nghttp2_session*, const uint8_t* data, size_t size, int, void* user) {
        of(user).output_copy(raw_view(data, size));
        return static_cast<ssize_t>(size);
    }
    static size_t pending_bytes(const Http2Session& self) {
        return self.unreported_bytes_ > 0 ? self.unreported_bytes_ : self.unsent_bytes_;
    }
    /// Without this, nghttp2 limits frames to 16 KiB. It reserves a buffer of the size returned.
    static ssize_t max_payload(nghttp2_session*, uint8_t, int32_t, int32_t, int32_t, uint32_t,
                               void* user) {
        const size_t bytes = std::clamp<size_t>(pending_bytes(of(user)), 1, window_bytes);
        return static_cast<ssize_t>(std::bit_ceil(bytes));
    }
    static ssize_t next_payload(nghttp2_session*, int32_t, uint8_t*, size_t max_bytes,
                                uint32_t* flags, nghttp2_data_source*, void* user) {
        Http2Session& self = of(user);
        if (const size_t bytes = pending_bytes(self); bytes > 0) {
            *flags |= NGHTTP2_DATA_FLAG_NO_COPY;
            return static_cast<ssize_t>(std::min(bytes, max_bytes));
        }
        if (!self.own_status_) return NGHTTP2_ERR_DEFERRED;
        *flags |= NGHTTP2_DATA_FLAG_EOF | NGHTTP2_DATA_FLAG_NO_END_STREAM;
        self.submit_trailers();
        return 0;
    }
    static int send_payload(nghttp2_session*, nghttp2_frame*, const uint8_t* header, size_t size,
                            nghttp2_data_source*, void* user) {
        if (of(user).unreported_bytes_ > 0) {
            of(user).unreported_bytes_ -= size;
            return 0;
        }
        of(user).output_copy(raw_view(header, frame_header_bytes));
        of(user).output_payload(size);
        return 0;
    }

    static constexpr nghttp2_data_provider provider{.source = {}, .read_callback = next_payload};

    static nghttp2_session* new_session(Http2Session& self) {
        nghttp2_session_callbacks* table = nullptr;
        nghttp2_option* option = nullptr;
        CHECK(nghttp2_session_callbacks_new(&table) == 0 && nghttp2_option_new(&option) == 0);
        nghttp2_session_callbacks_set_on_header_callback(table, on_header);
        nghttp2_session_callbacks_set_on_frame_recv_callback(table, on_frame);
        nghttp2_session_callbacks_set_on_data_chunk_recv_callback(table, on_payload);
        nghttp2_session_callbacks_set_on_stream_close_callback(table, on_stream_closed);
        nghttp2_session_callbacks_set_send_callback(table, send_bytes);
        nghttp2_session_callbacks_set_data_source_read_length_callback(table, max_payload);
        nghttp2_session_callbacks_set_send_data_callback(table, send_payload);
        // gRPC's library may send a grpc-message that ends with a space, which HTTP forbids.
        nghttp2_option_set_no_http_messaging(option, 1);
        nghttp2_option_set_no_auto_window_update(option, 1);
        nghttp2_session* session = nullptr;
        const auto make =
            self.is_client_ ? nghttp2_session_client_new2 : nghttp2_session_server_new2;
        CHECK(make(&session, table, &self, option) == 0);
        nghttp2_option_del(option);
        nghttp2_session_callbacks_del(table);
        return session;
    }
};

void Http2Session::Free::operator()(nghttp2_session* session) const {
    nghttp2_session_del(session);
}

Http2Session::Http2Session(bool is_client, std::string hello_key, size_t max_message_bytes,
                           std::optional<uint32_t> shard)
    : is_client_(is_client),
      hello_key_(std::move(hello_key)),
      session_(Callbacks::new_session(*this)),
      messages_(max_message_bytes) {
    std::vector<nghttp2_settings_entry> settings;
    if (shard) settings.push_back({shard_setting_id, *shard});
    if (is_client) settings.push_back({NGHTTP2_SETTINGS_ENABLE_PUSH, 0});
    else settings.push_back({NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, 1});
    settings.push_back({NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, window_bytes});
    settings.push_back({NGHTTP2_SETTINGS_MAX_FRAME_SIZE, window_bytes});
    CHECK(nghttp2_submit_settings(session_.get(), 0, settings.data(), settings.size()) == 0);
    CHECK(nghttp2_session_set_local_window_size(session_.get(), 0, 0, window_bytes) == 0);
}

std::unique_ptr<Http2Session> Http2Session::for_client(std::string hello_key,
                                                       size_t max_message_bytes,
                                                       const Request& request) {
    std::unique_ptr<Http2Session> out(
        new Http2Session(true, std::move(hello_key), max_message_bytes, request.shard));
    const std::string hello = absl::Base64Escape(request.hello);
    const std::array fields{header_field(":method", "POST"),
                            header_field(":scheme", request.tls ? "https" : "http"),
                            header_field(":path", request.method),
                            header_field(":authority", request.authority),
                            header_field("te", "trailers"),
                            header_field("content-type", "application/grpc"),
                            header_field(out->hello_key_, hello)};
    out->stream_id_ = nghttp2_submit_request(out->session_.get(), nullptr, fields.data(),
                                             fields.size(), &Callbacks::provider, nullptr);
    CHECK(out->stream_id_ > 0);
    return out;
}

std::unique_ptr<Http2Session> Http2Session::for_server(std::string hello_key,
                                                       size_t max_message_bytes) {
    return std::unique_ptr<Http2Session>(
        new Http2Session(false, std::move(hello_key), max_message_bytes, std::nullopt));
}

void Http2Session::open_window() {
    receive_window_bytes_ = open_window_bytes;
    const nghttp2_settings_entry setting{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, open_window_bytes};
    CHECK(nghttp2_submit_settings(session_.get(), 0, &setting, 1) == 0);
    CHECK(nghttp2_session_set_local_window_size(session_.get(), 0, 0, open_window_bytes) == 0);
}

base::MutableView Http2Session::input() {
    const auto space = messages_.space();
    input_ = space;
    return space;
}

base::Status Http2Session::received(size_t bytes) {
    input_ = receive_short_frames(input_.first(bytes));
    if (std::cmp_greater(unreturned_bytes_, receive_window_bytes_))
        return http2_error(NGHTTP2_ERR_FLOW_CONTROL);
    if (input_.empty()) return base::ok();
    if (unreported_bytes_ > 0) RETURN_IF_ERROR(run_nghttp2());
    need_nghttp2();
    follows_data_frame_ = false;
    const ssize_t used = nghttp2_session_mem_recv(
        session_.get(), reinterpret_cast<const uint8_t*>(input_.data()), input_.size());
    if (used < 0) return http2_error(used);
    if (nghttp2_session_get_outbound_queue_size(session_.get()) > max_queued_frames)
        return http2_error(NGHTTP2_ERR_FLOODED);
    return base::ok();
}

/// Consumes the complete, plain DATA frames at the start of the input, and returns the rest.
base::View Http2Session::receive_short_frames(base::View input) {
    while (follows_data_frame_ && !peer_status_ && input.size() >= frame_header_bytes) {
        const size_t length = base::load_be<uint32_t>(input.data()) >> 8;
        const bool is_plain_data = input[3] == std::byte{NGHTTP2_DATA} &&
                                   input[4] == std::byte{0} &&
                                   base::load_be<int32_t>(&input[5]) == stream_id_;
        if (!is_plain_data || length > input.size() - frame_header_bytes) break;
        messages_.append(input.subspan(frame_header_bytes, length));
        unreturned_bytes_ += length;
        input = input.subspan(frame_header_bytes + length);
    }
    return input;
}

std::string Http2Session::header(const std::string& name) const {
    const auto found = headers_.find(name);
    return found == headers_.end() ? std::string() : found->second;
}

void Http2Session::on_header(std::string name, std::string value) {
    if (has_request()) return;
    if (name == hello_key_) ++hellos_;
    if (name == hello_key_ || name == ":path" || name == ":status" || name == "content-type" ||
        name == "grpc-status" || name == "grpc-message")
        headers_[std::move(name)] = std::move(value);
}

void Http2Session::on_request(int32_t stream_id) {
    stream_id_ = stream_id;
    const std::array fields{header_field(":status", "200"),
                            header_field("content-type", "application/grpc")};
    nghttp2_submit_response(session_.get(), stream_id, fields.data(), fields.size(),
                            &Callbacks::provider);
}

base::Result<std::string> Http2Session::hello() const {
    std::string decoded;
    if (hellos_ != 1 || !absl::Base64Unescape(header(hello_key_), &decoded))
        return base::invalid("a stream needs one hello");
    return decoded;
}

bool Http2Session::is_grpc_response() const {
    return header(":status") == "200" && header("content-type").starts_with("application/grpc");
}

base::Status Http2Session::status_in_trailers() const {
    int code = 0;
    if (!absl::SimpleAtoi(header("grpc-status"), &code)) return http_failure(header(":status"));
    return {static_cast<absl::StatusCode>(code), decode_status_message(header("grpc-message"))};
}

void Http2Session::send(std::vector<base::Slice> pieces) {
    CHECK(can_send() && stream_id_ > 0);
    size_t bytes = 0;
    for (const auto& piece : pieces) bytes += piece.size();
    base::store_be(prefix_.data() + 1, static_cast<uint32_t>(bytes));
    unsent_prefix_ = prefix_;
    pieces_ = std::move(pieces);
    next_piece_ = 0;
    unsent_bytes_ = prefix_.size() + bytes;
    if (unsent_bytes_ <= bypass_budget_bytes_) return send_short_frame();
    need_nghttp2();
    nghttp2_session_resume_data(session_.get(), stream_id_);
}

void Http2Session::send_short_frame() {
    bypass_budget_bytes_ -= unsent_bytes_;
    unreported_bytes_ += unsent_bytes_;
    output_frame_header(NGHTTP2_DATA, stream_id_, unsent_bytes_);
    output_payload(unsent_bytes_);
}

void Http2Session::finish(const base::Status& status) {
    own_status_ = status;
    need_nghttp2();
    nghttp2_session_resume_data(session_.get(), stream_id_);
}

void Http2Session::submit_trailers() {
    const std::string code = std::to_string(own_status_->raw_code());
    const std::string message = encode_status_message(base::message(*own_status_));
    const std::array fields{header_field("grpc-status", code),
                            header_field("grpc-message", message)};
    nghttp2_submit_trailer(session_.get(), stream_id_, fields.data(), fields.size());
}

void Http2Session::ping() {
    need_nghttp2();
    nghttp2_submit_ping(session_.get(), NGHTTP2_FLAG_NONE, nullptr);
}

base::Result<std::vector<io::Piece>> Http2Session::take_output() {
    if (!withholds_window_ && unconsumed_bytes_ > 0) {
        nghttp2_session_consume(session_.get(), stream_id_, std::exchange(unconsumed_bytes_, 0));
        need_nghttp2();
    }
    if (nghttp2_has_work_) RETURN_IF_ERROR(run_nghttp2());
    if (!withholds_window_ && unreturned_bytes_ >= max_unreturned_bytes) return_window();
    seal_copies();
    return std::exchange(output_, {});
}

void Http2Session::need_nghttp2() {
    nghttp2_has_work_ = true;
    bypass_budget_bytes_ = 0;
}

/// Adds nghttp2's frames to the output, and renews the budget for bypassing it.
base::Status Http2Session::run_nghttp2() {
    nghttp2_session* const session = session_.get();
    if (unreported_bytes_ > 0) nghttp2_session_resume_data(session, stream_id_);
    if (const int code = nghttp2_session_send(session); code != 0) return http2_error(code);
    // After a protocol error, nghttp2 sends GOAWAY and then ignores all input.
    if (nghttp2_session_want_read(session) == 0 && !peer_status_)
        return base::unavailable("HTTP/2: the connection has ended");
    nghttp2_has_work_ = false;
    // The stream's window is -1 unless the stream is open, and so has its headers in the output.
    const int32_t window =
        std::min(nghttp2_session_get_stream_remote_window_size(session, stream_id_),
                 nghttp2_session_get_remote_window_size(session));
    const bool may_bypass = !own_status_ && !peer_status_ && unreported_bytes_ == 0;
    bypass_budget_bytes_ = may_bypass ? std::clamp(window, 0, max_bypass_budget_bytes) : 0;
    return base::ok();
}

void Http2Session::return_window() {
    std::array<std::byte, sizeof(uint32_t)> increment{};
    base::store_be(increment.data(), static_cast<uint32_t>(std::exchange(unreturned_bytes_, 0)));
    for (const int32_t stream_id : {0, stream_id_}) {
        if (stream_id != 0 && (own_status_ || peer_status_)) continue;  // it may be closed
        output_frame_header(NGHTTP2_WINDOW_UPDATE, stream_id, increment.size());
        output_copy(increment);
    }
}

/// Without flags.
void Http2Session::output_frame_header(uint8_t type, int32_t stream_id, size_t payload_bytes) {
    std::array<std::byte, frame_header_bytes> header{};
    base::store_be(header.data(), static_cast<uint32_t>(payload_bytes << 8 | type));
    base::store_be(&header[5], stream_id);
    output_copy(header);
}

/// Moves the next bytes of the message to the output.
void Http2Session::output_payload(size_t bytes) {
    unsent_bytes_ -= bytes;
    const size_t of_prefix = std::min(bytes, unsent_prefix_.size());
    output_copy(unsent_prefix_.first(of_prefix));
    unsent_prefix_ = unsent_prefix_.subspan(of_prefix);
    for (bytes -= of_prefix; bytes > 0;) {
        base::Slice piece = std::exchange(pieces_[next_piece_], {});
        if (piece.size() > bytes) {
            pieces_[next_piece_] = piece.part(bytes, piece.size() - bytes);
            piece = piece.part(0, bytes);
        } else {
            ++next_piece_;
        }
        bytes -= piece.size();
        if (piece.size() <= max_copied_bytes) {
            output_copy(piece.bytes());
        } else {
            output_.reserve(2);
            seal_copies();
            output_.emplace_back(std::move(piece));
        }
    }
}

void Http2Session::output_copy(base::View bytes) {
    copies_.reserve(max_copied_bytes);
    copies_.insert(copies_.end(), bytes.begin(), bytes.end());
}

void Http2Session::seal_copies() {
    if (!copies_.empty()) output_.emplace_back(base::Slice(std::exchange(copies_, {})));
}

}  // namespace transport
