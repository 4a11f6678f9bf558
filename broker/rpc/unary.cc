#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/server_callback.h>

#include <map>
#include <string>

#include "broker/peers/forwarder.h"
#include "broker/peers/share_drain_calls.h"
#include "broker/peers/transaction_calls.h"
#include "broker/requests/transaction_links.h"
#include "broker/rpc/fetch.h"
#include "broker/rpc/kafka_call.h"
#include "broker/rpc/produce.h"
#include "broker/rpc/reply_memory.h"
#include "broker/rpc/server_call.h"
#include "common/io/transport/convert.h"
#include "services/share/leader/leaders.h"

namespace broker::rpc {

namespace {

/// How long a Fetch is tried again while nobody leads, beyond what it waits for records.
constexpr std::chrono::milliseconds kFetchPatience{30'000};

/// Serves an AddToTransaction call from another broker to a transaction coordinator on this one.
class AddToTransaction final : public Operation,
                               public std::enable_shared_from_this<AddToTransaction> {
  public:
    AddToTransaction(Host& host, AddPartitionRequest request)
        : host_(host), request_(std::move(request)) {}

    void run(Done done) override {
        done_ = std::move(done);
        host_.services.transaction_links.handle_partition_request(
            host_.local.shard, request_,
            [self = shared_from_this()](const AddPartitionResult& response) {
                self->finish(response);
            });
    }
    void cancel() override { done_ = nullptr; }

  private:
    void finish(const AddPartitionResult& response) {
        if (auto done = std::exchange(done_, nullptr))
            done({.status = base::ok(),
                  .reply =
                      std::make_shared<grpc::ByteBuffer>(transport::to_grpc(encode(response)))});
    }

    Host& host_;
    const AddPartitionRequest request_;
    Done done_;
};

/// Serves a DrainSharePartitions call from another broker. The caller bounds the wait.
class DrainSharePartitions final : public Operation,
                                   public std::enable_shared_from_this<DrainSharePartitions> {
  public:
    DrainSharePartitions(Host& host, share::Moves moves) : host_(host), moves_(std::move(moves)) {}

    void run(Done done) override {
        done_ = std::move(done);
        host_.services.share_leaders->drain(host_.local.shard, moves_,
                                            [self = shared_from_this()] { self->finish(); });
    }
    void cancel() override { done_ = nullptr; }

  private:
    void finish() {
        if (auto done = std::exchange(done_, nullptr))
            done({.status = base::ok(),
                  .reply = std::make_shared<grpc::ByteBuffer>(transport::to_grpc(std::string()))});
    }

    Host& host_;
    const share::Moves moves_;
    Done done_;
};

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
        case Method::drain_share_partitions: {
            ASSIGN_OR_RETURN(auto moves, read_share_drain_request(message->bytes));
            return std::make_shared<DrainSharePartitions>(host, std::move(moves));
        }
        default: {
            ASSIGN_OR_RETURN(auto question, kafka_question(method, host, message->bytes));
            return std::make_shared<KafkaCall>(host, client, std::move(question),
                                               std::move(message), std::move(pass));
        }
    }
}

class Unary final : public ServerCall<UnaryReactor> {
  public:
    Unary(AdmittedCall call, Method method, grpc::ByteBuffer& request, grpc::ByteBuffer& reply)
        : ServerCall(std::move(call)),
          method_(method),
          request_(request),
          reply_(reply),
          reply_memory_(host().services.memory.responses, shard(), call_) {}

  private:
    void serve() override {
        reader_.read(request_, [this](auto message) {
            if (!message.ok()) return finish(message.status());
            run(operation(method_, host(), client_, *std::move(message), pass()));
        });
    }

    void run(base::Result<std::shared_ptr<Operation>> made) {
        if (!made.ok()) return finish(made.status());
        operation_ = *std::move(made);
        operation_->run([this](Answer answer) {
            if (answer.reply) reply_ = *answer.reply;
            reply_memory_.sending(std::move(answer.hold), reply_.Length());
            finish(answer.status, reply_.Length());
        });
    }

    void on_finish() override {
        if (operation_) operation_->cancel();
    }

    const Method method_;
    grpc::ByteBuffer& request_;
    grpc::ByteBuffer& reply_;
    std::shared_ptr<Operation> operation_;
    ReplyMemory reply_memory_;
};

}  // namespace

UnaryReactor* answer_one(AdmittedCall call, Method method, const grpc::ByteBuffer& request,
                         grpc::ByteBuffer& reply) {
    // gRPC would keep the request until the call is done, and has no use for it.
    auto& ours = const_cast<grpc::ByteBuffer&>(request);
    return (new Unary(std::move(call), method, ours, reply))->start();
}

}  // namespace broker::rpc
