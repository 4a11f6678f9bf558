#pragma once
#include <cstdint>
#include <memory>
#include <string>

#include "lab/load/rd_sender.h"
#include "lab/load/shared.h"

namespace cli::load {

using RdError = std::unique_ptr<rd_kafka_error_t, Destroy<rd_kafka_error_destroy>>;

/// A process with a transactional id. It notes what it wants to commit, and what comes of it: what
/// it does not commit must never be seen.
class Transactor {
  public:
    Transactor(Shared& shared, uint32_t process, Counts& counts)
        : shared_(shared), process_(process), counts_(counts) {}

    /// False if no transaction can be begun now.
    bool begin();
    /// Within a transaction.
    RdSender& sender() { return *sender_; }
    lab::Value next_value() const { return {process_, counter_}; }

    /// Each of them ends the transaction, if the cluster allows it in time. If not, the next
    /// begin() has another client, which ends it.
    bool send_offsets(const rd_kafka_topic_partition_list_t*, rd_kafka_t* consumer);
    bool commit();
    void abort();
    /// Another client takes the transactional id, and then this one tries to commit all the same.
    void commit_though_succeeded();

  private:
    bool replace_client();
    /// After a call that failed for good.
    void give_up(const rd_kafka_error_t&);
    void note_commit(lab::Phase, uint64_t end, uint8_t flags = 0);

    Shared& shared_;
    uint32_t process_;
    Counts& counts_;
    uint64_t counter_ = 0;
    uint64_t first_ = 0;  // value of the transaction
    std::unique_ptr<RdSender> sender_;
};

}  // namespace cli::load
