#include "broker/peers/transaction_stream.h"

#include <utility>

#include "broker/peers/proto_messages.h"
#include "common/io/transport/direct/shard_hint.h"
#include "proto/transaction_stream.pb.h"

namespace broker::rpc {

TransactionStream::TransactionStream(io::Shard& home,
                                     std::shared_ptr<const transport::Security> security)
    : home_(home),
      stream_(home, *this,
              {.call = transaction_stream_options,
               .security = std::move(security),
               .shard = transport::transaction_stream_flag | static_cast<uint32_t>(home.index()),
               .backoff = {.initial_ms = 100, .max_ms = 30'000},
               .jitter_seed = static_cast<unsigned>(home.index())}) {}

void TransactionStream::set_address(const std::string& address) {
    if (address == address_) return;
    address_ = address;
    if (stream_.has_call()) stream_.cancel(base::unavailable("the broker's address has changed"));
}

bool TransactionStream::prepare() {
    if (address_.empty()) return false;
    if (!stream_.has_call() && !stream_.has_timer()) stream_.connect(address_, "");
    return stream_.is_open() && pending_.size() < max_pending_calls;
}

void TransactionStream::start(Call call) {
    const uint64_t id = next_id_++;
    auto deadline = home_.after(call.timeout, [this, id] {
        complete(id, absl::DeadlineExceededError("the broker has not responded in time"));
    });
    pending_.try_emplace(id, Pending{std::move(call), std::move(deadline)});
    stream_.schedule_write();
}

void TransactionStream::write() {
    // Leaves room for one more call of any size.
    constexpr size_t full_bytes = transaction_stream_options.max_message_bytes / 4;
    auto next = pending_.lower_bound(first_unsent_id_);
    while (next != pending_.end() && stream_.writable()) {
        moldau::transaction_stream::v1::Calls message;
        for (size_t bytes = 0; next != pending_.end() && bytes < full_bytes; ++next) {
            Call& call = next->second.call;
            bytes += call.request.size();
            auto& out = *message.add_calls();
            out.set_id(next->first);
            if (call.method == Method::write_markers)
                out.set_write_markers(std::move(call.request));
            else out.set_add_to_transaction(std::move(call.request));
            first_unsent_id_ = next->first + 1;
        }
        stream_.write(message.SerializeAsString());
    }
}

void TransactionStream::on_message(base::View bytes) {
    const auto message = parse_proto<moldau::transaction_stream::v1::Results>(bytes);
    if (!message.ok()) return stream_.cancel(message.status());
    if (!stream_.is_open()) {
        stream_.set_open();
        close_when_idle();
    }
    for (const auto& result : message->results()) {
        const auto found = pending_.find(result.id());
        if (found == pending_.end()) continue;  // it has timed out
        found->second.call.on_reply(base::as_bytes(result.reply()));
        if (result.is_last()) complete(result.id(), base::ok());
    }
}

void TransactionStream::complete(uint64_t id, const base::Status& status) {
    pending_.extract(id).mapped().call.on_done(status);
}

void TransactionStream::close_when_idle() {
    constexpr std::chrono::minutes idle_time{5};
    stream_.set_timer(idle_time, [this, id_before = next_id_] {
        if (next_id_ != id_before || !pending_.empty()) return close_when_idle();
        // At once, so that no call is started on it meanwhile.
        stream_.abandon();
        stream_.reconnect_after({});
    });
}

void TransactionStream::on_closed(const base::Status& status) {
    using Retry = transport::ReconnectingStream::Retry;
    stream_.reconnect_after(
        stream_.next_delay(absl::IsUnimplemented(status) ? Retry::slowly : Retry::backoff));
    const auto failure = base::unavailable("the stream has ended: " + base::message(status));
    for (auto& [id, pending] : std::exchange(pending_, {})) pending.call.on_done(failure);
}

}  // namespace broker::rpc
