#pragma once
#include <memory>
#include <optional>
#include <string>

#include "client/cluster/links.h"
#include "client/cluster/positions.h"
#include "client/producer/batch.h"
#include "client/wire/messages.h"
#include "moldau/producer.h"

namespace client {

/// A producer's client for its transaction coordinator. Used by the thread that owns the current
/// transaction. Methods block for the response and throw moldau::Error.
class Coordinator {
  public:
    /// Acquires the transactional id, which fences its previous producer and aborts that producer's
    /// transaction.
    Coordinator(std::shared_ptr<Links>, const moldau::ProducerOptions&);

    /// Returns the id and epoch for the next transaction's batches. Throws if the previous
    /// transaction can't be ended, or if this producer is fenced.
    Identity begin();
    /// Whether the coordinator may know of a transaction that has not ended.
    bool in_doubt() const { return in_doubt_; }
    /// Adds the positions to the transaction.
    void add(const GroupPositions&);
    void commit();
    /// Aborts the transaction. The outcome may be `committed` if a commit's response was lost.
    Outcome abort();

  private:
    TransactionRef transaction() const;
    void end(bool commit, std::chrono::milliseconds timeout);
    Outcome abort_or_resolve();

    const std::shared_ptr<Links> links_;
    const std::string id_;
    const std::chrono::milliseconds commit_timeout_;
    const std::chrono::milliseconds abort_timeout_;
    Identity producer_;
    bool in_doubt_ = false;
    std::optional<moldau::Error> fenced_;  // permanent
};

}  // namespace client
