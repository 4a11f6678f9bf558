#pragma once
#include <map>
#include <memory>
#include <string>

#include "broker/link/peers.h"
#include "broker/services.h"
#include "broker/shard/link_figures.h"

namespace broker::linking {

/// Runs the supervisor of each link that metadata::supervisor_of() assigns to this broker. A
/// supervisor syncs topics, groups' positions, ACLs and quotas, and drives promotions. Two may
/// overlap for a moment: the controller fences their changes, and their commits are the source's
/// positions either way. Lives on the shard of `local`.
class Supervisors {
  public:
    Supervisors(Services&, Local& local, Peers&);
    ~Supervisors();

    /// Call on the shard after Local::image has changed.
    void on_image();
    /// Adds the ages of the syncs. On the shard.
    void add_figures(LinkFiguresByName&) const;
    /// On the shard.
    void stop();

  private:
    class Supervisor;

    Services& services_;
    Local& local_;
    Peers& peers_;
    std::map<std::string, std::unique_ptr<Supervisor>> running_;
    bool stopped_ = false;
};

}  // namespace broker::linking
