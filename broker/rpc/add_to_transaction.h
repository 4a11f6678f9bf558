#pragma once
#include <memory>

#include "broker/peers/transaction_calls.h"
#include "broker/rpc/operation.h"

namespace broker::rpc {

/// Serves an AddToTransaction call from another broker to a transaction coordinator on this one.
class AddToTransaction final : public Operation,
                               public std::enable_shared_from_this<AddToTransaction> {
  public:
    AddToTransaction(Host& host, AddPartitionRequest request)
        : host_(host), request_(std::move(request)) {}

    void run(Done done) override;
    void cancel() override { done_ = nullptr; }

  private:
    Host& host_;
    const AddPartitionRequest request_;
    Done done_;
};

}  // namespace broker::rpc
