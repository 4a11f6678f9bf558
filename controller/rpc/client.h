#pragma once
#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/shard.h"
#include "common/io/transport/caller.h"
#include "controller/rpc/messages.h"

namespace controller::rpc {

using ClientOptions = transport::CallerOptions;

/// The part of a Client that takes requests to the active controller. A simulation replaces it.
class CallSender {
  public:
    using CallDone = base::Function<void(base::Result<CallResult>)>;

    virtual ~CallSender() = default;
    /// `address` is HOST:PORT. `to` is the id of the node that is expected there, -1 if it is not
    /// known: for set_cut only.
    virtual void call(const std::string& address, int32_t to, const Call&,
                      std::chrono::milliseconds timeout, CallDone done) = 0;
};

/// Calls other nodes' Endpoints, as transport::Caller does.
///
/// All but the constructor and stop() is called on the home shard, where `done` runs too, later and
/// once. Its failures: what the node answers, and
///   kUnavailable        nobody there, or the connection broke; at once, nothing is tried again
///   kDeadlineExceeded   no answer within `timeout`
///   kResourceExhausted  a message above the bound
///   kInternal           an answer that no node gives
/// Whether the call has had an effect is known only from an answer of the node.
class Client final : public CallSender {
  public:
    explicit Client(io::Shard& home, ClientOptions = {});

    using JoinDone = base::Function<void(base::Result<JoinReply>)>;
    using TransferDone = base::Function<void(base::Status)>;
    void call(const std::string& address, int32_t to, const Call&,
              std::chrono::milliseconds timeout, CallDone done) override;
    void join(const std::string& address, int32_t to, const JoinRequest&,
              std::chrono::milliseconds timeout, JoinDone done);
    /// From a client, which set_cut does not know.
    void transfer(const std::string& address, const TransferRequest&,
                  std::chrono::milliseconds timeout, TransferDone done);

    /// As transport::Caller's.
    void set_cut(std::set<int32_t> nodes) { caller_.set_cut(std::move(nodes)); }
    void stop() { caller_.stop(); }

  private:
    transport::Caller caller_;
};

}  // namespace controller::rpc
