#include "broker/rpc/served_transaction_stream.h"

#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "broker/peers/proto_messages.h"
#include "broker/peers/transaction_calls.h"
#include "broker/peers/transaction_stream.h"
#include "broker/requests/transaction_links.h"
#include "common/base/lifetime.h"
#include "common/base/text_slice.h"
#include "proto/transaction_stream.pb.h"

namespace broker::rpc {

namespace {

namespace stream_v1 = moldau::transaction_stream::v1;

/// Deletes itself when its connection has closed.
class ServedTransactionStream final : public Work, private transport::DirectCall::Events {
  public:
    ServedTransactionStream(Calls& calls, Pass pass, transport::DirectSocket socket)
        : Work(calls, std::move(pass)),
          call_(shard(), *this, transaction_stream_options, std::move(socket)) {
        if (!begin()) call_.cancel(base::unavailable(not_taken));
    }

  private:
    /// The peer is not read while more results than this are owed to it.
    static constexpr size_t kMaxOwedResults = 4 * max_markers;

    void end(const base::Status& status) override { call_.finish(status); }
    void abort(const base::Status& status) override { call_.cancel(status); }

    void on_hello(const std::string&) override { write(); }
    void on_writable() override { write(); }
    void on_closed(const base::Status&) override {
        shard().post([self = std::unique_ptr<Work>(this)] {});
    }
    void on_message(base::View bytes) override {
        if (const auto status = handle_all(bytes); !status.ok()) return call_.finish(status);
        call_.set_paused(owed_results_ > kMaxOwedResults);
    }

    base::Status handle_all(base::View bytes) {
        ASSIGN_OR_RETURN(const auto message, parse_proto<stream_v1::Calls>(bytes));
        for (const auto& call : message.calls()) RETURN_IF_ERROR(handle(call));
        return base::ok();
    }

    base::Status handle(const stream_v1::Call& call) {
        if (call.has_add_to_transaction())
            return add_partition(call.id(), base::as_bytes(call.add_to_transaction()));
        if (call.has_write_markers())
            return write_markers(call.id(), base::as_bytes(call.write_markers()));
        return absl::UnimplementedError("the stream has a call of an unknown kind");
    }

    base::Status add_partition(uint64_t id, base::View bytes) {
        ASSIGN_OR_RETURN(const auto request, read_add_partition_request(bytes));
        ++owed_results_;
        host().services.transaction_links.handle_partition_request(
            shard(), request, lifetime_.guard([this, id](const AddPartitionResult& result) {
                respond(id, encode(result), true);
            }));
        return base::ok();
    }

    base::Status write_markers(uint64_t id, base::View bytes) {
        ASSIGN_OR_RETURN(const auto markers, read_markers(bytes));
        if (markers.empty()) return base::invalid("a call has no markers");
        owed_results_ += markers.size();
        const auto unfinished = std::make_shared<size_t>(markers.size());
        for (size_t i = 0; i < markers.size(); ++i)
            host().services.transaction_links.handle_marker(
                shard(), markers[i],
                lifetime_.guard([this, id, i, unfinished](kafka::ErrorCode error) {
                    const std::vector<MarkerWritten> written{{i, error}};
                    respond(id, encode(written), --*unfinished == 0);
                }));
        return base::ok();
    }

    /// The write is posted, so that the results of one turn share a message.
    void respond(uint64_t id, std::string reply, bool is_last) {
        auto& result = unsent_.emplace_back();
        result.set_id(id);
        result.set_reply(std::move(reply));
        result.set_is_last(is_last);
        if (unsent_.size() > 1) return;
        shard().post(lifetime_.guard([this] { write(); }));
    }

    void write() {
        while ((!has_welcomed_ || !unsent_.empty()) && call_.writable()) {
            has_welcomed_ = true;
            stream_v1::Results message;
            for (size_t n = 0; n < max_markers && !unsent_.empty(); ++n, unsent_.pop_front())
                *message.add_results() = std::move(unsent_.front());
            owed_results_ -= static_cast<size_t>(message.results_size());
            call_.write({base::slice_of(message.SerializeAsString())});
        }
        if (owed_results_ <= kMaxOwedResults) call_.set_paused(false);
    }

    base::Lifetime lifetime_;
    std::deque<stream_v1::Result> unsent_;
    size_t owed_results_ = 0;  // in progress or unsent
    bool has_welcomed_ = false;
    transport::DirectCall call_;
};

}  // namespace

void serve_transaction_stream(Calls& calls, Pass pass, transport::DirectSocket socket) {
    calls.host.local.shard.post(
        [&calls, pass = std::move(pass), socket = std::move(socket)]() mutable {
            // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): it deletes itself.
            new ServedTransactionStream(calls, std::move(pass), std::move(socket));
        });
}

}  // namespace broker::rpc
