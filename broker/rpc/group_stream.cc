#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/server_callback.h>

#include <deque>
#include <utility>

#include "broker/rpc/consumer_member.h"
#include "broker/rpc/group_member.h"
#include "broker/rpc/reply_memory.h"
#include "broker/rpc/server_call.h"
#include "common/metadata/features.h"

namespace broker::rpc {

namespace {

/// Serves a JoinGroup call. The client is a member of the group for as long as the call lasts.
class GroupStream final : public ServerCall<WriteReactor> {
  public:
    GroupStream(AdmittedCall call, const grpc::ByteBuffer& request)
        : ServerCall(std::move(call)),
          request_(request),
          reservation_(host().services.memory, shard()),
          reply_memory_(host().services.memory.responses, shard(), call_) {}

    void OnWriteDone(bool ok) override {
        shard().post([this, ok] {
            if (finished_) return;
            reply_.Clear();
            reply_memory_.sent();
            writing_ = false;
            if (!ok) return disconnected();
            write();
        });
    }

  private:
    void serve() override {
        read_request(request_, read_join_group,
                     [this](GroupJoinRequest request) { join(std::move(request)); });
    }

    /// The broker is stopping. The client rejoins through another one and keeps its membership.
    void end(const base::Status& status) override {
        will_rejoin_ = true;
        finish(status);
    }

    void join(GroupJoinRequest request) {
        if (auto error = check_topics_visible(*call_of(host(), client_), request.topics))
            return notify({.error = *std::move(error)});
        if (!request.incremental || !metadata::consumer_groups_served(*host().local.image))
            return join_classic(std::move(request));
        consumer_member_ = std::make_shared<ConsumerMember>(
            member_broker(host(), client_, pass()), request,
            [this](const Assignment& assignment) { notify(assignment); },
            [this, request] { join_classic(request); });
        consumer_member_->join();
    }

    void join_classic(GroupJoinRequest request) {
        member_ = std::make_shared<GroupMember>(
            member_broker(host(), client_, pass()), std::move(request),
            [this](const Assignment& assignment) { notify(assignment); });
        member_->join();
    }

    void notify(const Assignment& assignment) {
        // Each incremental assignment supersedes the earlier ones.
        if (assignment.incremental) pending_.clear();
        pending_.push_back(assignment);
        failed_ = assignment.error.code != kafka::ErrorCode::none;
        write();
    }

    void write() {
        if (writing_) return;
        if (pending_.empty()) {
            if (failed_) finish(base::ok());
            return;
        }
        writing_ = true;
        auto bytes = encode(pending_.front());
        pending_.pop_front();
        const size_t size = bytes.size();
        reservation_.reserve_or_reject(
            size, [this, bytes = std::move(bytes)](base::Result<io::MemoryHold> hold) {
                if (!hold.ok()) return finish(hold.status());
                reply_ = *to_grpc(bytes);
                reply_memory_.sending(*std::move(hold), bytes.size());
                StartWrite(&reply_);
            });
    }

    void on_finish() override {
        reservation_.cancel();
        if (member_) member_->end(will_rejoin_);
        if (consumer_member_) consumer_member_->end(will_rejoin_);
    }

    grpc::ByteBuffer request_;
    ReplyReservation reservation_;
    ReplyMemory reply_memory_;
    std::shared_ptr<GroupMember> member_;
    std::shared_ptr<ConsumerMember> consumer_member_;  // stopped if there is a member_
    std::deque<Assignment> pending_;                   // at most three
    grpc::ByteBuffer reply_;
    bool writing_ = false;
    bool will_rejoin_ = false;
    bool failed_ = false;  // the last pending assignment is an error
};

}  // namespace

WriteReactor* answer_member(AdmittedCall call, const grpc::ByteBuffer& request) {
    return (new GroupStream(std::move(call), request))->start();
}

}  // namespace broker::rpc
