#pragma once
#include <cstdint>
#include <memory>
#include <vector>

#include "broker/monitor/probes.h"
#include "broker/settings.h"
#include "common/base/function.h"
#include "common/base/status.h"
#include "controller/service/service.h"

namespace http {
class Server;
}
namespace io {
class Shards;
}

namespace broker {

class Access;
class ConsoleHandler;
struct Local;
struct Services;

/// Tells over HTTP how a node does (http.listener), from a thread of its own: while logs are
/// recovered, while it waits for other nodes, and while its event loops hang. Any thread may call;
/// where nothing is served, nothing happens.
class Monitor {
  public:
    /// kFailedPrecondition if the address can't be listened on. One that nobody has asked for is
    /// only told in the log then. `access` outlives it.
    static base::Result<std::unique_ptr<Monitor>> start(const Settings&, const Access&);
    ~Monitor();

    /// Where it listens; 0: nowhere.
    uint16_t port() const;

    void enter(probes::Stage);
    /// What a start waits "for …".
    void waits(const char* what);
    /// The node's member of the quorum is there, on that shard. It is followed from now on.
    void watch(io::Shard& home, controller::Service&);
    /// The parts that serve clients are there.
    void watch(const Services&, const std::vector<std::unique_ptr<Local>>& locals);
    void standing_changed(const quorum::Standing&);
    /// See Registration::on_session.
    void set_in_session(bool);
    void set_degradations(std::vector<kafka::Degradation>);
    void failed_over(const controller::Failover&);
    /// Serves the console, which is made on the monitor's shard, the only one of these.
    void open_console(base::Function<std::unique_ptr<ConsoleHandler>(io::Shards&)> make);
    /// It asks nothing of the broker any more once this returns. Not from one of its threads.
    void close_console();
    /// What was watched goes: nothing of it is asked for any more once this returns. Before its
    /// threads are stopped; not from one of them.
    void let_go();

  private:
    class Core;
    Monitor();
    void post(base::Function<void(Core&)>);

    std::unique_ptr<io::Shards> shards_;  // null: nothing is served
    std::unique_ptr<Core> core_;
    std::unique_ptr<http::Server> server_;
};

}  // namespace broker
