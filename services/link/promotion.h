// Decides when draining topics may stop copying: once the source stands still, and everything that
// it has is committed here.
#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/base/time.h"
#include "common/kafka/messages/sync_link.h"
#include "common/metadata/link.h"
#include "services/link/notes.h"
#include "services/link/sync_positions.h"

namespace links {

/// The topics of one `promote`. They are cut over together, or not at all.
struct Promotion {
    bool whole_link = false;
    base::TimestampMs since_ms = 0;
    int32_t timeout_ms = 0;
    std::vector<std::shared_ptr<const metadata::Topic>> topics;  // those not yet cut over
};
std::vector<Promotion> promotions_of(const metadata::Image&, const metadata::Link&);

/// The time that a promotion has left when a broker begins to drive it. The controller's clock may
/// differ from this broker's, so it gets a few seconds in any case.
int64_t remaining_ms(const Promotion&, base::TimestampMs now);

/// The promotion's failed partitions, for which waiting does not help.
Notes failed_partitions(const Promotion&);

/// The request that cuts the topics over.
kafka::SyncLinkRequest completion_of(const Promotion&);
/// The request that returns them to copying.
kafka::SyncLinkRequest abandonment_of(const Promotion&, const std::string& reason);

/// The outcome of the last sync of groups.
struct SyncedPositions {
    CopiedRanges copies;  // the ends that it clamped positions to
    std::map<std::string, PositionChange> last_changes;
    /// By topic: a group that has members at the source, and has not committed the copy's end.
    std::map<std::string, std::string> readers_behind;
    NotesByTopic unsettled;
    Notes errors;  // positions in any topic may be missing
};

struct SourceEnd {
    base::Offset last_stable = -1;
    base::Offset high_watermark = -1;
    std::string error = {};  // if set, the offsets are unknown
};

/// Watches the ends of the source's partitions.
class DrainWatch {
  public:
    /// The ends were read between `started` and `finished`, and after the positions were synced.
    /// Replaces the previous observation.
    void observe(const std::map<NamedPartition, SourceEnd>&, base::InstantMs started,
                 base::InstantMs finished);

    /// Empty if the topics can be cut over: for `quiet_ms` neither the source's ends nor its
    /// groups' positions have moved, no transaction is open there, and the ends are committed here.
    Notes obstacles(const Promotion&, const SyncedPositions&, int64_t quiet_ms) const;

  private:
    struct Watched {
        SourceEnd end;
        base::InstantMs unchanged_since = 0;
        bool has_moved = false;
    };

    /// Null if there is none.
    const char* obstacle(const Watched&, base::Offset copied_end, int64_t quiet_ms) const;

    std::map<NamedPartition, Watched> partitions_;
    base::InstantMs observed_at_ = 0;
};

}  // namespace links
