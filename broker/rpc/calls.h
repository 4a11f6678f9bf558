#pragma once
#include <memory>
#include <set>
#include <utility>

#include "broker/rpc/gate.h"
#include "broker/rpc/operation.h"
#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/shard.h"

namespace broker::rpc {

class Work;

/// The calls of one shard; on it.
struct Calls {
    explicit Calls(Host h) : host(h) {}

    Host host;
    std::set<Work*> works;
    bool closed = false;  // nothing is begun any more
    std::unique_ptr<io::Timer> abort_timer;
};

/// The right to be in the gate.
class Pass {
  public:
    Pass(Gate& gate, size_t client) : gate_(&gate), client_(client) {}
    Pass(Pass&& other) noexcept
        : gate_(std::exchange(other.gate_, nullptr)), client_(other.client_) {}
    ~Pass() {
        if (gate_ != nullptr) gate_->leave(client_);
    }

  private:
    Gate* gate_;
    size_t client_;
};

/// A call on a shard, to be told when the broker stops. Destroyed there, once gRPC is done with it.
class Work {
  public:
    Work(Calls& calls, Pass pass)
        : calls_(calls), pass_(std::make_shared<const Pass>(std::move(pass))) {}
    Work(const Work&) = delete;
    virtual ~Work() { leave(); }

    /// Ends it with that status, which the client gets once it has read what was sent before.
    virtual void end(const base::Status&) = 0;
    /// After end(): ends it although the client reads nothing.
    virtual void abort(const base::Status&) = 0;

  protected:
    /// False if the broker is stopping.
    bool begin() {
        if (!calls_.closed) calls_.works.insert(this);
        return !calls_.closed;
    }
    /// Nothing is left of it for a stop to wait for.
    void leave() {
        calls_.works.erase(this);
        pass_.reset();
    }
    Host& host() { return calls_.host; }
    io::Shard& shard() { return calls_.host.local.shard; }
    /// To be kept by what goes on when the call is over: both count as one until both are.
    const std::shared_ptr<const Pass>& pass() const { return pass_; }

  private:
    Calls& calls_;
    std::shared_ptr<const Pass> pass_;
};

}  // namespace broker::rpc
