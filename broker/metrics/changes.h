#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/metadata/delta.h"
#include "common/metadata/image.h"

namespace broker::metrics {

/// Counts what changes in the metadata: the ISRs of what this broker leads, and, while its node is
/// the active controller, unclean elections and the time that partitions are without a leader.
/// Pure: it is told each image, and the time.
class Changes {
  public:
    explicit Changes(base::BrokerId self) : self_(self) {}

    void take(const metadata::Image&, const metadata::Delta&, base::InstantMs now);
    /// Whether this node is the active controller.
    void set_active(bool, const metadata::Image&, base::InstantMs now);

    enum class Isr : uint8_t { shrinks, expands };
    /// By replica. Why one leaves: "fenced" (its broker is out of service), "shutdown", "moved", or
    /// "lagging", which the leader finds. Why one comes: "caught_up", or "elected", as a leader
    /// that was in no ISR.
    const std::map<std::pair<Isr, std::string>, uint64_t>& isr() const { return isr_; }
    uint64_t isr(Isr) const;
    uint64_t unclean_elections() const { return unclean_elections_; }
    /// Seconds times partitions, by topic; of those that ever were without a leader.
    std::map<std::string, double> unavailable_seconds(base::InstantMs now) const;

  private:
    struct Outage {
        std::string topic;
        int64_t partitions = 0;  // without a leader now
        int64_t partition_ms = 0;
        base::InstantMs since = 0;  // counted until then

        void count(base::InstantMs now) {
            partition_ms += partitions * (now - std::exchange(since, now));
        }
    };

    void compare(const metadata::Image&, const metadata::Partition& before,
                 const metadata::Partition& after);
    void look_for_leaders(const metadata::Topic&, base::InstantMs now);

    const base::BrokerId self_;
    bool active_ = false;
    std::map<std::pair<Isr, std::string>, uint64_t> isr_;
    uint64_t unclean_elections_ = 0;
    std::map<base::TopicId, Outage> outages_;
};

}  // namespace broker::metrics
