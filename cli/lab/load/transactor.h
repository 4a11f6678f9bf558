#pragma once
#include <cstdint>
#include <memory>
#include <string>

#include "cli/lab/load/rd_sender.h"
#include "cli/lab/load/shared.h"

namespace lab::load {

/// A process with a transactional id. It records each attempt to commit, and the outcome. Values
/// that it does not commit must never be read.
class Transactor {
  public:
    Transactor(Shared& shared, uint32_t process, Counts& counts)
        : shared_(shared), process_(process), counts_(counts) {}

    /// Returns false if no transaction can begin now.
    bool begin();
    /// Valid only within a transaction.
    RdSender& sender() { return *sender_; }
    Value next_value() const { return {process_, counter_}; }

    /// Each of these ends the transaction if the cluster responds in time (send_offsets() only on
    /// failure). Otherwise the next begin() creates a new client, which ends it.
    bool send_offsets(const rd_kafka_topic_partition_list_t*, rd_kafka_t* consumer);
    bool commit();
    void abort();
    /// Lets another client take over the transactional id, and then tries to commit as a zombie.
    void commit_as_zombie();

  private:
    bool replace_client();
    /// Handles a call that has failed permanently.
    void give_up(const rd_kafka_error_t&);
    void record_commit(Phase, uint64_t end, uint8_t flags = 0);

    Shared& shared_;
    uint32_t process_;
    Counts& counts_;
    uint64_t counter_ = 0;
    uint64_t first_ = 0;  // the counter of the transaction's first value
    std::unique_ptr<RdSender> sender_;
};

}  // namespace lab::load
