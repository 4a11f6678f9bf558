#pragma once
#include "moldau/cluster.h"
#include "moldau/consumer.h"
#include "moldau/error.h"
#include "moldau/producer.h"

namespace client {
class Positions;
class Sender;
}  // namespace client

namespace moldau {

/// Writes records atomically: consumers see all of them or none. The records become visible when
/// the transaction commits, except to consumers with read_uncommitted.
///
///     moldau::Producer producer(cluster, {.transactional_id = "billing-1"});
///     …
///     moldau::Transaction transaction(producer);
///     producer.send("invoices", {.value = invoice});
///     producer.send("payments", {.value = payment});
///     transaction.commit();
///
/// The destructor aborts the transaction unless commit() has succeeded.
///
/// With a consumer, its offsets are committed in the same transaction, so each record is processed
/// exactly once:
///
///     while (true) {
///         moldau::Transaction transaction(producer, consumer);
///         for (const moldau::Record& order : consumer.poll())
///             producer.send("invoices", {.value = invoice_for(order)});
///         transaction.commit();
///     }
///
/// After an abort, the consumer returns the same records again.
class Transaction {
  public:
    /// Begins a transaction. A transactional producer has one open at a time, and can send only
    /// while it is open. Throws Error::producer_fenced if another producer has started with the
    /// same transactional_id; this producer is then unusable.
    explicit Transaction(Producer&);
    /// Also commits the offsets of all records that the consumer has returned since its last
    /// commit. The consumer must have a group, and must not call commit() itself.
    Transaction(Producer&, Consumer&);
    /// Aborts the transaction unless it was committed.
    ~Transaction();
    Transaction(const Transaction&) = delete;
    Transaction& operator=(const Transaction&) = delete;

    /// Blocks until all records are acknowledged and the commit is on disk. Throws if a record has
    /// failed, or if the group has reassigned the consumer's partitions in the meantime.
    void commit();

  private:
    client::Sender& sender_;
    client::Positions* const read_;  // null: no consumer takes part
    bool open_ = true;
};

}  // namespace moldau
