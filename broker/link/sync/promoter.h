#pragma once
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/link/sync/context.h"
#include "broker/link/sync/parts.h"
#include "services/link/promotion.h"

namespace broker::linking {

/// Drives a link's promotions until their topics stop copying, or they time out.
///
/// It checks in passes: it syncs the groups, and then reads the source's ends. Once a pass finds no
/// obstacle, a final one also syncs topics, options, ACLs and quotas first. Only that one cuts
/// over. It keeps no state that a successor would need: the next supervisor starts over.
class Promoter {
  public:
    Promoter(SyncContext& context, SyncParts& parts) : context_(context), parts_(parts) {}

    void on_image();

  private:
    struct Attempt {
        std::unique_ptr<io::Timer> deadline;
        links::Notes obstacles;  // as of the last pass
        bool abandoning = false;
    };
    using Promotions = std::vector<links::Promotion>;

    Promotions promotions() { return links::promotions_of(context_.image(), context_.link()); }
    void start_pass(bool final);
    void read_source_ends(const Promotions&, bool final);
    void decide(const Promotions&, bool final);
    /// Those that only a sync of topics, ACLs and quotas finds.
    links::Notes sync_obstacles(const links::Promotion&);
    void report_obstacles();
    void abandon(base::TimestampMs since_ms);

    SyncContext& context_;
    SyncParts& parts_;
    std::map<base::TimestampMs, Attempt> attempts_;  // by Promotion::since_ms
    links::DrainWatch watch_;
    std::unique_ptr<io::Timer> pause_;
    bool passing_ = false;  // a pass runs, or its pause
};

}  // namespace broker::linking
