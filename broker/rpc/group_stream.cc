#include <grpcpp/server_context.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/server_callback.h>

#include <deque>
#include <utility>

#include "broker/requests/rights.h"
#include "broker/rpc/call_handle.h"
#include "broker/rpc/group_member.h"
#include "broker/rpc/kafka_call.h"
#include "broker/rpc/message.h"
#include "broker/rpc/reactors.h"
#include "broker/rpc/reply_memory.h"
#include "io/transport/convert.h"

namespace broker::rpc {

namespace {

/// As a consumer is told on the Kafka port when it asks who leads its topics.
std::optional<kafka::Error> why_not_shown(const Call& call,
                                          const std::vector<std::string>& topics) {
    constexpr auto to_see = kafka::right(kafka::ApiKey::metadata, rights::Operation::describe,
                                         rights::ResourceType::topic);
    for (const auto& topic : topics)
        if (auto why = why_refused(call, to_see, topic)) return why;
    return std::nullopt;
}

/// Counts as a call until the member's last question is answered.
class BrokerOfMember final : public GroupMember::Broker {
  public:
    BrokerOfMember(Host& host, const Client& client, std::shared_ptr<const Pass> pass)
        : pass_(std::move(pass)), host_(host), visitor_(visitor_of(client)) {}

    io::Shard& shard() override { return host_.local.shard; }
    void ask(base::Bytes request, KafkaClient::Done done,
             std::chrono::milliseconds patience) override {
        host_.kafka.ask(visitor_, std::move(request), std::move(done), patience);
    }
    int32_t partitions_of(const std::string& name) const override {
        const auto topic = host_.local.image->topic(name);
        return topic ? static_cast<int32_t>(topic->partitions.size()) : 0;
    }

  private:
    const std::shared_ptr<const Pass> pass_;
    Host& host_;
    const KafkaClient::Visitor visitor_;
};

/// A JoinGroup: a member of a group for as long as the call lasts.
class GroupStream final : public grpc::ServerWriteReactor<grpc::ByteBuffer>, private Work {
  public:
    GroupStream(Calls& calls, Pass pass, Client client, grpc::CallbackServerContext& context,
                const grpc::ByteBuffer& request)
        : Work(calls, std::move(pass)),
          client_(std::move(client)),
          call_(context),
          request_(request),
          reader_(calls.host.services.memory, shard()),
          room_(calls.host.services.memory, shard()),
          reply_memory_(calls.host.services.memory.responses, shard(), call_) {}

    void start() {
        shard().post([this] {
            if (!begin()) return finish(base::unavailable(not_taken));
            reader_.read(request_, [this](const auto& message) {
                if (!message.ok()) return finish(message.status());
                auto ask = read_join_group((*message)->bytes);
                if (!ask.ok()) return finish(ask.status());
                join(*std::move(ask));
            });
        });
    }

    void OnWriteDone(bool ok) override {
        shard().post([this, ok] {
            if (finished_) return;
            reply_.Clear();
            reply_memory_.sent();
            writing_ = false;
            if (!ok) return finish(absl::CancelledError("the client disconnected"));
            write();
        });
    }
    void OnCancel() override {
        shard().post([this] { finish(absl::CancelledError("the client disconnected")); });
    }
    void OnDone() override {
        shard().post([self = std::unique_ptr<GroupStream>(this)] {});
    }

  private:
    /// The broker stops. Its client finds the group by another one, and its place there.
    void end(const base::Status& status) override { finish(status, true); }
    void abort(const base::Status& status) override { call_.abort(status); }

    void join(GroupAsk ask) {
        if (auto why = why_not_shown(*call_of(host(), client_), ask.topics))
            return tell({.error = *std::move(why)});
        member_ = std::make_shared<GroupMember>(
            std::make_unique<BrokerOfMember>(host(), client_, pass()), std::move(ask),
            [this](const Assignment& assignment) { tell(assignment); });
        member_->join();
    }

    void tell(const Assignment& assignment) {
        waiting_.push_back(assignment);
        failed_ = assignment.error.code != kafka::ErrorCode::none;
        write();
    }

    void write() {
        if (writing_) return;
        if (waiting_.empty()) {
            if (failed_) finish(base::ok());
            return;
        }
        writing_ = true;
        auto bytes = encode(waiting_.front());
        waiting_.pop_front();
        const size_t size = bytes.size();
        room_.take(size, [this, bytes = std::move(bytes)](base::Result<io::MemoryHold> hold) {
            if (!hold.ok()) return finish(hold.status());
            reply_ = *to_grpc(bytes);
            reply_memory_.sending(*std::move(hold), bytes.size());
            StartWrite(&reply_);
        });
    }

    void finish(const base::Status& status, bool comes_again = false) {
        if (std::exchange(finished_, true)) return;
        reader_.cancel();
        room_.cancel();
        if (member_) member_->end(comes_again);
        Finish(transport::to_grpc(status));
    }

    const Client client_;
    const CallHandle call_;
    grpc::ByteBuffer request_;
    MessageReader reader_;
    ReplyRoom room_;
    ReplyMemory reply_memory_;
    std::shared_ptr<GroupMember> member_;
    std::deque<Assignment> waiting_;  // two at most
    grpc::ByteBuffer reply_;
    bool writing_ = false;
    bool failed_ = false;  // nothing comes after what waits
    bool finished_ = false;
};

}  // namespace

grpc::ServerWriteReactor<grpc::ByteBuffer>* answer_member(Calls& calls, Pass pass, Client client,
                                                          grpc::CallbackServerContext& context,
                                                          const grpc::ByteBuffer& request) {
    auto* call = new GroupStream(calls, std::move(pass), std::move(client), context, request);
    call->start();
    return call;
}

}  // namespace broker::rpc
