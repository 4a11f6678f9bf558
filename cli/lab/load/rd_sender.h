#pragma once
#include <cstdint>
#include <string>

#include "cli/client/rdkafka.h"
#include "cli/lab/load/sender.h"

namespace lab::load {

/// One librdkafka producer.
class RdSender final : public Sender {
  public:
    /// With a `transactional_id` values may only be sent in transactions.
    RdSender(Shared&, uint32_t process, Counts&, uint64_t& counter,
             const std::string& transactional_id = {});
    /// With a transactional id it does not wait for pending values, as the commit decides their
    /// fate.
    ~RdSender() override;

    void poll(int wait_ms) override { rd_kafka_poll(client_.get(), wait_ms); }
    /// True after a fatal error in librdkafka.
    bool broken() const override;
    rd_kafka_t* client() { return client_.get(); }

  private:
    void produce(Ticket*, const Partition&, base::Bytes key, base::Bytes value) override;
    void on_delivery(const rd_kafka_message_t&);

    const bool transactional_;
    cli::RdKafka client_;
};

}  // namespace lab::load
