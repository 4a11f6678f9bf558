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

/// Records that are read together or not at all, whatever fails meanwhile. Consumers see them once
/// the transaction is committed, unless they have read_uncommitted.
///
///     moldau::Producer producer(cluster, {.transactional_id = "billing-1"});
///     …
///     moldau::Transaction transaction(producer);
///     producer.send("invoices", {.value = invoice});
///     producer.send("payments", {.value = payment});
///     transaction.commit();
///
/// Unless commit() has returned, all of it is aborted at the end of the scope.
///
/// With a consumer, what was read is a part of it, so that each record is processed exactly once:
///
///     while (true) {
///         moldau::Transaction transaction(producer, consumer);
///         for (const moldau::Record& order : consumer.poll())
///             producer.send("invoices", {.value = invoice_for(order)});
///         transaction.commit();
///     }
///
/// If it is aborted, the consumer returns the same records once more.
class Transaction {
  public:
    /// Begins one. A producer has one at a time, and sends only while it has one. Throws
    /// Error::producer_fenced if another producer has begun with the same transactional_id: then
    /// this one can do nothing more.
    explicit Transaction(Producer&);
    /// `Consumer` has a group, and does not commit() by itself. What it has returned since the last
    /// commit belongs to the transaction.
    Transaction(Producer&, Consumer&);
    /// Aborts it unless it was committed.
    ~Transaction();
    Transaction(const Transaction&) = delete;
    Transaction& operator=(const Transaction&) = delete;

    /// Waits until all records have arrived, and the decision is on disk. Throws if one has not, or
    /// if the group has given partitions to others meanwhile.
    void commit();

  private:
    client::Sender& sender_;
    client::Positions* const read_;  // null: nothing that was read belongs to it
    bool open_ = true;
};

}  // namespace moldau
