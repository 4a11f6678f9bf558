#pragma once
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/shard.h"
#include "common/io/transport/reconnecting_stream.h"

namespace broker::rpc {

/// For either side of proto/transaction_stream.proto.
inline constexpr transport::DirectCall::Options transaction_stream_options{
    .method = "/moldau.transaction_stream.v1.TransactionStream/Exchange",
    .hello_key = "moldau-hello-bin",
    .max_message_bytes = 4 << 20};

/// One shard's stream of transaction calls to another broker, on which no message changes threads
/// (decision 59). It connects on demand, and closes when it is idle. Used on that shard only.
class TransactionStream final : private transport::ReconnectingStream::Owner {
  public:
    enum class Method : uint8_t { add_to_transaction, write_markers };
    struct Call {
        Method method;
        std::string request;
        std::chrono::milliseconds timeout;
        /// The reply is valid until this returns.
        base::Function<void(base::View reply)> on_reply;
        /// Runs once, after the last reply or a failure, unless the stream is destroyed first.
        base::Function<void(const base::Status&)> on_done;
    };
    static constexpr size_t max_pending_calls = 1024;

    /// `security`: null for plaintext.
    TransactionStream(io::Shard& home, std::shared_ptr<const transport::Security> security);

    /// An empty address stops the stream. A change fails the pending calls, in a later turn.
    void set_address(const std::string&);
    /// Whether start() may be called. If not, this may begin to connect for later calls.
    bool prepare();
    void start(Call);

  private:
    struct Pending {
        Call call;
        std::unique_ptr<io::Timer> deadline;
    };

    void dial() override {}  // prepare() does, once the backoff has ended
    void on_message(base::View) override;
    void write() override;
    void on_closed(const base::Status&) override;

    void complete(uint64_t id, const base::Status&);
    void close_when_idle();

    io::Shard& home_;
    std::string address_;
    std::map<uint64_t, Pending> pending_;  // by id
    uint64_t next_id_ = 0;
    uint64_t first_unsent_id_ = 0;
    transport::ReconnectingStream stream_;
};

}  // namespace broker::rpc
