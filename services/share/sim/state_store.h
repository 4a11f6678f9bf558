#pragma once
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "services/share/sim/ghost.h"
#include "services/share/sim/network.h"
#include "services/share/state/table.h"

namespace share::sim {

/// The share coordinator and its log, behind a client as services/share/state_client.h describes
/// it. Besides the simulated share partition it has an idle one, which must survive all pruning.
class StateStore {
  public:
    using Reply = std::function<void(const state::Response&)>;

    StateStore(World&, Network&, Ghost&);

    /// Replies once; with `coordinator_not_available` if the outcome is unknown.
    void call(const state::Request&, Reply);
    /// Another coordinator replays the log, which keeps some of the uncommitted records.
    void fail_over();
    /// Rewrites old snapshots, and prunes the log.
    void maintain();

    const State* stored() const { return table_->find(key); }

    const Key key{"g", {{1, 1}, 0}};

  private:
    void carry_out(state::Effects);
    void complete_write();
    void append(state::Record);

    World& world_;
    Network& network_;
    Ghost& ghost_;
    const Key idle_key_{"idle", {{1, 1}, 0}};
    const state::Config config_;
    std::unique_ptr<state::Table> table_;
    uint64_t incarnation_ = 0;
    std::vector<state::Record> log_;  // committed, by offset
    base::Offset log_start_ = 0;
    std::deque<std::pair<state::WriteId, state::Record>> uncommitted_;
    std::map<state::RequestId, Reply> replies_;
    state::RequestId last_request_ = 0;
};

}  // namespace share::sim
