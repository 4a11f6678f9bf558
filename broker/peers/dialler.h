#pragma once
#include <memory>
#include <set>
#include <string>

#include "broker/peers/relayed_client.h"
#include "common/io/shard.h"
#include "common/io/socket.h"

namespace transport {
class Security;
}

namespace broker::rpc {

/// Opens Relays (proto/broker.proto) to other brokers from one shard; on it.
class Dialler {
  public:
    /// `security`: null: in the clear.
    Dialler(io::Shard& home, std::shared_ptr<const transport::Security> security);
    ~Dialler();

    /// `address` is HOST:PORT of the broker `to`. That nobody is there shows when the stream is
    /// read. Null after stop().
    std::unique_ptr<io::Stream> dial(const std::string& address, int32_t to, const RelayedClient&);

    /// What is open stays as it is; for what follows, names are resolved anew.
    void redial();
    /// As transport::Caller's.
    void set_cut(std::set<int32_t> nodes);
    /// Ends all that are open, and waits until gRPC is done with them. Not from a shard.
    void stop();

  private:
    struct State;
    class Call;

    io::Shard& home_;
    const std::unique_ptr<State> state_;
    bool stopped_ = false;  // by who calls stop()
};

}  // namespace broker::rpc
