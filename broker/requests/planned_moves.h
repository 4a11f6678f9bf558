#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/metadata/delta.h"
#include "common/metadata/image.h"

namespace broker {

/// Identifies a client that has no producer id, in the same way on all brokers. If two clients
/// share a key, fewer of their batches are forwarded.
using ClientKey = uint32_t;
ClientKey client_key(std::string_view host, std::string_view client_id);

struct LeaderMove {
    base::TopicPartition partition;
    base::BrokerId from{-1};
    base::BrokerId to{-1};
    /// It is planned, and the release of the new leader keeps the order of forwarded batches.
    bool allows_forwarding = false;
};
/// The partitions whose leader the delta changes.
std::vector<LeaderMove> leader_moves(const metadata::Image&, const metadata::Delta&);

/// The recent planned moves away from this broker and to it, after which batches are forwarded
/// (docs/decisions/0052-the-previous-leader-forwards-produces.md). Pure.
class PlannedMoves {
  public:
    /// Longer than the five minutes after which most clients refresh their metadata.
    static constexpr base::InstantMs kept_ms = 360'000;
    /// A partition accepts no forwarded batch once more clients than this write to it directly.
    static constexpr size_t max_direct_clients = 1000;

    explicit PlannedMoves(base::BrokerId self) : self_(self) {}

    /// `index`: of the metadata entry that has the moves.
    void apply(std::span<const LeaderMove>, int64_t index, base::InstantMs now);

    /// The index of the entry that last moved the partition away from this broker; nullopt if that
    /// was too long ago, or if any change since then was not planned.
    std::optional<int64_t> moved_away_at(const base::TopicPartition&, base::InstantMs now) const;

    /// This broker has appended a batch that the client sent here itself.
    void on_direct_batch(const base::TopicPartition&, ClientKey, base::InstantMs now);
    /// False if the batch may be older than one that is in the log already.
    bool accepts_forwarded(const base::TopicPartition&, ClientKey, base::InstantMs now) const;

  private:
    struct MovedAway {
        base::InstantMs until = 0;
        int64_t index = 0;
    };
    struct MovedHere {
        base::InstantMs until = 0;
        std::set<ClientKey> direct_clients = {};
    };

    base::BrokerId self_;
    std::map<base::TopicPartition, MovedAway> away_;
    std::map<base::TopicPartition, MovedHere> here_;
};

}  // namespace broker
