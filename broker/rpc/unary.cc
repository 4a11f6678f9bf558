#include <grpcpp/server_context.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/server_callback.h>

#include <map>
#include <string>

#include "broker/peers/forwarder.h"
#include "broker/rpc/add_to_transaction.h"
#include "broker/rpc/fetch.h"
#include "broker/rpc/kafka_call.h"
#include "broker/rpc/produce.h"
#include "broker/rpc/reactors.h"
#include "broker/rpc/reply_memory.h"
#include "io/transport/convert.h"

namespace broker::rpc {

namespace {

/// How long a Fetch is tried again while nobody leads, beyond what it waits for records.
constexpr std::chrono::milliseconds kFetchPatience{30'000};

/// Brokers in service that this one knows the way to.
std::map<base::BrokerId, std::string> brokers_known_to(const Host& host) {
    auto out = host.forwarder.addresses(host.local.shard);
    std::erase_if(out, [&](const auto& row) { return !host.local.image->active(row.first); });
    return out;
}

/// Of a method that Kafka has a request for.
base::Result<TranslatedRequest> kafka_question(Method method, const Host& host,
                                               base::View message) {
    switch (method) {
        case Method::metadata:
            return translate_metadata(message, brokers_known_to(host));
        case Method::init_producer_id:
            return translate_init_producer_id(message);
        case Method::list_offsets:
            return translate_list_offsets(message);
        case Method::leave_group:
            return translate_leave_group(message);
        case Method::offset_commit:
            return translate_offset_commit(message);
        case Method::offset_fetch:
            return translate_offset_fetch(message);
        case Method::end_transaction:
            return translate_end_txn(message);
        case Method::create_topic:
            return translate_create_topic(message);
        case Method::delete_topic:
            return translate_delete_topic(message);
        default:
            return base::internal("no request of Kafka's");
    }
}

base::Result<std::shared_ptr<Operation>> operation(Method method, Host& host, const Client& client,
                                                   std::shared_ptr<Message> message,
                                                   std::shared_ptr<const Pass> pass) {
    switch (method) {
        case Method::produce: {
            ASSIGN_OR_RETURN(auto ask, read_produce(message->bytes));
            return std::make_shared<Produce>(host, client, std::move(ask), std::move(message));
        }
        case Method::fetch: {
            ASSIGN_OR_RETURN(auto ask, read_fetch(message->bytes));
            return std::make_shared<Fetch>(host, client, std::move(ask), kFetchPatience);
        }
        case Method::add_to_transaction: {
            ASSIGN_OR_RETURN(auto question, read_add_partition_request(message->bytes));
            return std::make_shared<AddToTransaction>(host, std::move(question));
        }
        default: {
            ASSIGN_OR_RETURN(auto question, kafka_question(method, host, message->bytes));
            return std::make_shared<KafkaCall>(host, client, std::move(question),
                                               std::move(message), std::move(pass));
        }
    }
}

/// gRPC calls OnDone only after our Finish, so until then `this` is valid, and what gRPC gave.
class Unary final : public grpc::ServerUnaryReactor, private Work {
  public:
    Unary(Calls& calls, Pass pass, Client client, grpc::CallbackServerContext& context,
          grpc::ByteBuffer& request, grpc::ByteBuffer& reply)
        : Work(calls, std::move(pass)),
          client_(std::move(client)),
          call_(context),
          request_(request),
          reply_(reply),
          reader_(calls.host.services.memory, shard()),
          reply_memory_(calls.host.services.memory.responses, shard(), call_) {}

    void start(Method method) {
        shard().post([this, method] {
            if (!begin()) return finish(base::unavailable(not_taken));
            reader_.read(request_, [this, method](auto message) {
                if (!message.ok()) return finish(message.status());
                run(operation(method, host(), client_, *std::move(message), pass()));
            });
        });
    }

    void OnCancel() override {
        shard().post([this] { finish(absl::CancelledError("the client disconnected")); });
    }
    void OnDone() override {
        // The last that was posted, as cancelling was done before.
        shard().post([self = std::unique_ptr<Unary>(this)] {});
    }

  private:
    void end(const base::Status& status) override { finish(status); }
    void abort(const base::Status& status) override { call_.abort(status); }

    void run(base::Result<std::shared_ptr<Operation>> made) {
        if (!made.ok()) return finish(made.status());
        operation_ = *std::move(made);
        operation_->run([this](Answer answer) {
            if (answer.reply) reply_ = *answer.reply;
            reply_memory_.sending(std::move(answer.hold), reply_.Length());
            finish(answer.status);
        });
    }

    void finish(const base::Status& status) {
        if (std::exchange(finished_, true)) return;
        reader_.cancel();
        if (operation_) operation_->cancel();
        Finish(transport::to_grpc(status));
    }

    const Client client_;
    const CallHandle call_;
    grpc::ByteBuffer& request_;
    grpc::ByteBuffer& reply_;
    MessageReader reader_;
    std::shared_ptr<Operation> operation_;
    ReplyMemory reply_memory_;
    bool finished_ = false;
};

}  // namespace

grpc::ServerUnaryReactor* answer_one(Method method, Calls& calls, Pass pass, Client client,
                                     grpc::CallbackServerContext& context,
                                     const grpc::ByteBuffer& request, grpc::ByteBuffer& reply) {
    // gRPC would keep the request until the call is done, and has no use for it.
    auto& ours = const_cast<grpc::ByteBuffer&>(request);
    auto* call = new Unary(calls, std::move(pass), std::move(client), context, ours, reply);
    call->start(method);
    return call;
}

}  // namespace broker::rpc
