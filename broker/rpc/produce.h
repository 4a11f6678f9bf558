#pragma once
#include <memory>
#include <optional>
#include <span>

#include "broker/requests/append.h"
#include "broker/requests/quota_wait.h"
#include "broker/rpc/asks.h"
#include "broker/rpc/message.h"
#include "broker/rpc/operation.h"
#include "common/base/function.h"
#include "common/io/shard.h"

namespace broker::rpc {

inline constexpr char kProduceMethod[] = "/moldau.broker.v1.Broker/Produce";

/// A Produce. It is placed first, and goes to that partition then; run() is both, and waits
/// for its turn in between.
class Produce final : public Operation, public std::enable_shared_from_this<Produce> {
  public:
    /// `ask` points into `memory`.
    Produce(Host&, const Client&, ProduceAsk ask, std::shared_ptr<Message> memory);

    void run(Done done) override;
    void cancel() override;

    /// Waits while the client is over its quota. Then finds topic and partition, makes the topic if
    /// need be, and the batch. `placed` runs with true if it is to go() then, and with false if
    /// `done` was called, or will not be.
    void place(Done done, base::Function<void(bool)> placed);
    const base::TopicPartition& at() const { return at_; }
    /// Of its batch, once it is placed.
    size_t bytes() const { return batch().size(); }
    /// Whether this broker leads the partition, as far as it knows.
    bool here() const;
    /// `may_repeat`: tries again where that is safe.
    void go(bool may_repeat);
    /// Whether it failed once and is tried again.
    bool repeats() const { return retries_ > 0; }

  private:
    void wait_for_quota();
    void look_for_topic();
    std::optional<kafka::Error> why_refused(const metadata::Topic*) const;
    bool from_broker() const;
    void create_topic();
    template <class Step>
    void next_step(Step);
    void choose(const metadata::Topic&);
    void build_batch();
    void take_built_batch(base::Result<base::Bytes>);
    void end_placing();
    base::PartitionIndex in_turn(const metadata::Topic&);
    void wait_for_turn();
    void resume();
    void end_turn();
    void attempt();
    kafka::BatchBytes batch() const { return {ask_.batch, records_}; }
    void append();
    void forward(base::BrokerId leader);
    void forwarded(const base::Status&, const grpc::ByteBuffer& reply);
    void ended(AppendOutcome);
    bool worth_repeating(const AppendOutcome&) const;
    void fail(kafka::ErrorCode, const std::string& why);
    void answer(const AppendOutcome&);
    void finish(Answer);
    std::chrono::milliseconds left() const;

    Host& host_;
    const CallPtr call_;  // as if it had come to the Kafka port
    ProduceAsk ask_;
    std::shared_ptr<Message> memory_;
    base::InstantMs deadline_;
    QuotaWait quota_;
    const size_t connection_;
    std::shared_ptr<ProduceQueues> turn_in_;  // set while it counts against a window there
    Done done_;
    base::Function<void(bool)> placed_;
    base::TopicPartition at_;
    std::shared_ptr<const void> owner_;    // of the batch
    std::span<const base::View> records_;  // of it, if they are not in the message: see Message
    bool idempotent_ = false;
    bool created_ = false;
    bool may_repeat_ = true;
    int64_t retries_ = 0;
    std::unique_ptr<io::Timer> timer_;
};

}  // namespace broker::rpc
