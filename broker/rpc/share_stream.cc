#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/server_callback.h>

#include <utility>

#include "broker/rpc/reply_memory.h"
#include "broker/rpc/server_call.h"
#include "broker/rpc/share_sessions.h"
#include "common/base/lifetime.h"
#include "common/metadata/features.h"

namespace broker::rpc {

namespace {

/// Records that expand beyond this wait for the next request.
constexpr size_t kMaxShareReplyBytes = 1 << 20;

/// Serves a ShareConsume call, one request at a time: acknowledge, fetch, decode, reply.
class ShareStream final : public ServerCall<BidiReactor> {
  public:
    explicit ShareStream(AdmittedCall call)
        : ServerCall(std::move(call)),
          reservation_(host().services.memory, shard()),
          reply_memory_(host().services.memory.responses, shard(), call_) {}

    void OnReadDone(bool ok) override {
        shard().post([this, ok] {
            if (finished_) return;
            if (!ok) return close();
            const auto parse = [first = sessions_ == nullptr](base::View message) {
                return read_share_consume(message, first);
            };
            read_request(incoming_, parse,
                         [this](const ShareConsumeRequest& request) { handle(request); });
        });
    }
    void OnWriteDone(bool ok) override {
        shard().post([this, ok] {
            if (finished_) return;
            reply_.Clear();
            reply_memory_.sent();
            if (!ok) return disconnected();
            if (std::exchange(head_, {}).error.code != kafka::ErrorCode::none) return close();
            StartRead(&incoming_);
        });
    }

  private:
    /// Owns everything that the blocking pool uses.
    struct DecodeJob {
        std::shared_ptr<const Pass> pass;
        Acquired acquired;
        int32_t max_records = 0;
        RenderRoom room;
        io::MemoryHold hold;
        base::Result<base::Bytes> records = base::Bytes();
    };

    void serve() override { StartRead(&incoming_); }

    std::optional<kafka::Error> join(const ShareConsumeRequest& request) {
        if (auto error = check_topics_visible(*call_of(host(), client_), request.topics))
            return error;
        if (!metadata::share_groups_served(*host().local.image))
            return kafka::Error{kafka::ErrorCode::unsupported_version,
                                "share groups are not enabled; upgrade all nodes, and raise the "
                                "features metadata.version and share.version"};
        const auto broker = member_broker(host(), client_, pass());
        const auto member = std::make_shared<ShareMember>(broker, request.group, request.topics);
        sessions_ = std::make_shared<ShareSessions>(broker, member);
        member->join();
        return std::nullopt;
    }

    void handle(const ShareConsumeRequest& request) {
        if (sessions_ == nullptr)
            if (auto error = join(request)) {
                head_.results.assign(request.acknowledgements.size(), *error);
                return fail(*std::move(error));
            }
        max_records_ = request.max_records;
        sessions_->acknowledge(request.acknowledgements,
                               [this, wait = request.max_wait](std::vector<kafka::Error> results) {
                                   head_.results = std::move(results);
                                   max_records_ == 0 ? reply() : fetch(wait);
                               });
    }

    void fetch(std::chrono::milliseconds max_wait) {
        // Records whose locks have expired here may be with another member by now.
        if (!acquired_.partitions.empty() && shard().now() < locks_expire_at_) return decode();
        sessions_->fetch(max_records_, max_wait, [this](kafka::Outcome<Acquired> fetched) {
            if (!fetched) return fail(fetched.error());
            acquired_ = *std::move(fetched);
            locks_expire_at_ = shard().now() + acquired_.lock_timeout_ms;
            acquired_.partitions.empty() ? reply() : decode();
        });
    }

    void decode() { decode(RenderRoom::for_records(acquired_.memory.size(), kMaxShareReplyBytes)); }

    void decode(const RenderRoom& room) {
        reservation_.reserve(room.all(), [this, room](io::MemoryHold hold) {
            DecodeJob job{pass(), std::exchange(acquired_, {}), max_records_, room,
                          std::move(hold)};
            auto done = lifetime_.guard([this](DecodeJob result) { decoded(std::move(result)); });
            host().services.shards.block([done, &home = shard(), job = std::move(job)]() mutable {
                job.records = take_records(job.acquired, job.max_records, job.room);
                home.post([done, job = std::move(job)]() mutable { done(std::move(job)); });
            });
        });
    }

    void decoded(DecodeJob job) {
        acquired_ = std::move(job.acquired);
        if (!job.records.ok()) {
            job.hold = {};  // released before waiting for more
            if (absl::IsResourceExhausted(job.records.status()) && job.room.can_grow())
                return decode(job.room.more());
            const auto& partition = acquired_.partitions.front();
            return fail({kafka::ErrorCode::corrupt_message,
                         partition.topic + "-" + std::to_string(partition.index) + " at offset " +
                             std::to_string(partition.ranges.front().first) + ": " +
                             base::message(job.records.status())});
        }
        head_.lock_timeout_ms = acquired_.lock_timeout_ms;
        const auto gaps = std::exchange(acquired_.gaps, {});
        if (acquired_.partitions.empty()) acquired_ = {};
        job.hold.shrink(job.records->size());
        // If this fails, the gaps are acquired and acknowledged again later.
        sessions_->acknowledge(gaps, [this, records = base::Slice(*std::move(job.records)),
                                      hold = std::move(job.hold)](const auto&) mutable {
            write(encode(head_), records, std::move(hold));
        });
    }

    void fail(kafka::Error error) {
        head_.error = std::move(error);
        reply();
    }

    /// Sends a reply without records.
    void reply() {
        auto bytes = encode(head_);
        const size_t size = bytes.size();
        reservation_.reserve_or_reject(
            size, [this, bytes = std::move(bytes)](base::Result<io::MemoryHold> hold) {
                if (!hold.ok()) return finish(hold.status());
                write(bytes, {}, *std::move(hold));
            });
    }

    void write(const base::Bytes& head, const base::Slice& records, io::MemoryHold hold) {
        reply_ = *to_grpc(head, records);
        reply_memory_.sending(std::move(hold), reply_.Length());
        start_write(reply_);
    }

    /// The status tells the client that its records are released, and that it has left.
    void close() {
        if (sessions_ == nullptr) return finish(base::ok());
        sessions_->close([this] { finish(base::ok()); });
    }

    void on_finish() override {
        lifetime_.end();
        reservation_.cancel();
        if (sessions_) sessions_->close([] {});
    }

    /// It ends when the call has finished.
    base::Lifetime lifetime_;
    ReplyReservation reservation_;
    ReplyMemory reply_memory_;
    std::shared_ptr<ShareSessions> sessions_;  // null before the first request
    Acquired acquired_;
    base::InstantMs locks_expire_at_ = 0;  // of acquired_
    int32_t max_records_ = 0;              // of the current request
    ShareReplyHead head_;                  // of its reply
    grpc::ByteBuffer incoming_;
    grpc::ByteBuffer reply_;
};

}  // namespace

BidiReactor* answer_share_consumer(AdmittedCall call) {
    return (new ShareStream(std::move(call)))->start();
}

}  // namespace broker::rpc
