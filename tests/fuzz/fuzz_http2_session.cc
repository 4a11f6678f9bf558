// An HTTP/2 session survives whatever its peer sends between its own operations. An input is a
// letter for the role (C or S), and then steps. Each is a letter and a 16-bit big-endian size:
//   M  send a message of that size
//   P  ping
//   W  withhold the window if the size is odd, or else release it
//   F  finish the call, on a server
//   any other letter: receive that many bytes, which follow
#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/base/check.h"
#include "common/base/endian.h"
#include "common/base/text_slice.h"
#include "common/io/transport/direct/session.h"

namespace {

using transport::Http2Session;

constexpr size_t kMaxMessageBytes = 100'000;
constexpr size_t kStepHeaderBytes = 3;
constexpr size_t kFrameHeaderBytes = 9;
constexpr std::string_view kPreface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

/// Uses a session as DirectCall does, and checks its output.
class Endpoint {
  public:
    /// `read_bytes`: the most that one read returns.
    Endpoint(bool is_client, size_t read_bytes)
        : is_client_(is_client),
          read_bytes_(read_bytes),
          session_(is_client ? Http2Session::for_client("hello-bin", kMaxMessageBytes,
                                                        {.authority = "a:1", .method = "/a.B/C"})
                             : Http2Session::for_server("hello-bin", kMaxMessageBytes)) {}

    void run(std::string_view steps) {
        bool is_open = flush();
        while (is_open && steps.size() >= kStepHeaderBytes) {
            const char step = steps.front();
            const size_t size = base::load_be<uint16_t>(base::as_bytes(steps).data() + 1);
            steps.remove_prefix(kStepHeaderBytes);
            if (step == 'M') {
                send(size);
            } else if (step == 'P') {
                session_->ping();
            } else if (step == 'W') {
                session_->set_withholds_window(size % 2 == 1);
            } else if (step == 'F') {
                finish();
            } else {
                is_open = receive(steps.substr(0, size));
                steps.remove_prefix(std::min(size, steps.size()));
            }
            is_open = is_open && flush();
        }
    }

    const std::vector<std::string>& messages() const { return messages_; }

  private:
    bool is_running() const { return !is_finished_ && (is_client_ || session_->has_request()); }

    void send(size_t size) {
        if (!is_running() || !session_->can_send()) return;
        const std::string message(size, static_cast<char>(size));
        session_->send({base::slice_of(message.substr(0, size / 2)),
                        base::slice_of(message.substr(size / 2))});
        unseen_payload_ += {0, 0, 0, static_cast<char>(size >> 8), static_cast<char>(size)};
        unseen_payload_ += message;
    }

    void finish() {
        if (is_client_ || !is_running()) return;
        is_finished_ = true;
        session_->finish(base::unavailable("it ends"));
    }

    /// False once the connection would be closed.
    bool receive(std::string_view bytes) {
        while (!bytes.empty()) {
            const auto space = session_->input();
            const size_t size = std::min({space.size(), bytes.size(), read_bytes_});
            std::ranges::copy(base::as_bytes(bytes.substr(0, size)), space.begin());
            bytes.remove_prefix(size);
            if (!session_->received(size).ok() || !deliver_messages()) return false;
        }
        if (session_->has_request()) session_->hello().IgnoreError();
        if (!session_->peer_status()) return true;
        finish();
        return !is_client_;
    }

    bool deliver_messages() {
        while (is_running()) {
            const auto message = session_->messages().next();
            if (!message.ok()) return false;
            if (!*message) return true;
            CHECK((*message)->size() <= kMaxMessageBytes);
            messages_.emplace_back(base::as_text(**message));
        }
        session_->messages().clear();
        return true;
    }

    bool flush() {
        const auto pieces = session_->take_output();
        if (!pieces.ok()) return false;
        std::string output;
        for (const auto& piece : *pieces)
            output += base::as_text(std::get<base::Slice>(piece).bytes());
        check_frames(
            std::string_view(output).substr(output.starts_with(kPreface) ? kPreface.size() : 0));
        return true;
    }

    /// The output is whole frames, and its DATA frames continue the messages that were sent.
    void check_frames(std::string_view output) {
        while (!output.empty()) {
            CHECK(output.size() >= kFrameHeaderBytes);
            const size_t length = base::load_be<uint32_t>(base::as_bytes(output).data()) >> 8;
            const std::string_view payload = output.substr(kFrameHeaderBytes, length);
            CHECK(payload.size() == length);
            if (const bool is_data = output[3] == 0; is_data) {
                CHECK(unseen_payload_.starts_with(payload));
                unseen_payload_.erase(0, length);
            }
            output.remove_prefix(kFrameHeaderBytes + length);
        }
    }

    const bool is_client_;
    const size_t read_bytes_;
    const std::unique_ptr<Http2Session> session_;
    bool is_finished_ = false;
    std::string unseen_payload_;
    std::vector<std::string> messages_;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    if (size == 0) return 0;
    const bool is_client = data[0] == 'C';
    const std::string_view steps(reinterpret_cast<const char*>(data) + 1, size - 1);
    // Reads that are shorter than a frame's header never bypass nghttp2, so it is the reference.
    Endpoint whole(is_client, SIZE_MAX), split(is_client, kFrameHeaderBytes - 1);
    whole.run(steps);
    split.run(steps);
    // An error drops the messages of its read, so either may have more.
    const auto [a, b] = std::ranges::mismatch(whole.messages(), split.messages());
    CHECK(a == whole.messages().end() || b == split.messages().end());
    return 0;
}
