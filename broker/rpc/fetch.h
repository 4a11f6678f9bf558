#pragma once
#include <memory>
#include <vector>

#include "broker/requests/call.h"
#include "broker/requests/quota_wait.h"
#include "broker/rpc/asks.h"
#include "broker/rpc/operation.h"
#include "broker/rpc/replies.h"
#include "broker/rpc/reply_memory.h"
#include "common/io/shard.h"
#include "common/kafka/messages/fetch.h"

namespace broker::rpc {

inline constexpr char kFetchMethod[] = "/moldau.broker.v1.Broker/Fetch";

/// A Fetch from one partition.
class Fetch final : public Operation, public std::enable_shared_from_this<Fetch> {
  public:
    /// `patience`: for how long beyond max_wait it is tried again while nobody leads.
    Fetch(Host&, const Client&, FetchAsk, std::chrono::milliseconds patience);

    void run(Done done) override;
    void cancel() override;

  private:
    class Found;
    struct RenderJob;

    std::optional<kafka::Error> why_refused(const metadata::Topic*) const;
    void begin();
    void attempt();
    void give();
    void look_up_offset();
    void looked_up(kafka::Outcome<base::Offset>);
    void read();
    void found(const kafka::FetchResponse&, std::vector<std::vector<storage::FileSlice>> files);
    /// Reserves memory for the reply, reads the records on the blocking pool, and returns to the
    /// shard. Repeats with more memory if the reply does not fit.
    void render(const FetchHead&, std::vector<storage::FileSlice> files, const RenderRoom&);
    void start_render(RenderJob);
    void finish_render(RenderJob);
    void rendered(const FetchBytes&, io::MemoryHold);
    void forward(base::BrokerId leader);
    void look_at_leader(base::BrokerId asked);
    void forwarded(const base::Status&, const grpc::ByteBuffer& reply);
    void pass_on(std::shared_ptr<grpc::ByteBuffer> reply, kafka::ErrorCode, base::Offset next);
    /// Tries again later, or tells of it if the time is over.
    void trouble(const FetchHead&);
    void fail(kafka::ErrorCode, const std::string& why);
    void finish(Answer);
    /// For a reply that does not advance the offset.
    FetchHead reply_head(kafka::Error = {}) const;
    std::chrono::milliseconds wait_left() const;

    Host& host_;
    const CallPtr call_;  // as if it had come to the Kafka port
    FetchAsk ask_;
    const base::InstantMs began_;
    const std::chrono::milliseconds patience_;
    Done done_;
    base::TopicPartition at_;
    int64_t retries_ = 0;
    uint32_t attempts_ = 0;  // a reply to an earlier one comes too late
    std::unique_ptr<io::Timer> timer_;
    ReplyReservation room_;
    QuotaWait quota_;
};

}  // namespace broker::rpc
