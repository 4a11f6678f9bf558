#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "services/share/partition/share_partition.h"
#include "services/share/sim/network.h"
#include "services/share/sim/topic.h"

namespace share::sim {

/// Tracks each record from the outside, and checks the invariants. They hold per state epoch, since
/// a reset of the offsets starts over.
///
/// Acquisitions are not persisted, so a new leader may deliver a record that a consumer still holds
/// from the old one, and repeats that delivery count. A deposed leader may go on delivering. But
/// no leader contradicts what it, or one before it, has confirmed.
class Ghost {
  public:
    /// The lock on a record, and its history at one leader.
    struct Lock {
        std::string member;  // empty: none
        base::InstantMs deadline = 0;
        WriteId write = kNoWrite;  // of the holder's acknowledgement
        AcknowledgeType type = AcknowledgeType::renew;
        int16_t count = 0;
        base::InstantMs paused_until = 0;
    };
    /// One SharePartition, from the read of its state until it is discarded.
    struct Tenure {
        std::pair<base::LeaderEpoch, uint64_t> rank;  // later ones are higher
        int32_t state_epoch = 0;
        base::Offset first_start = 0;
        base::Offset start = 0;
        int64_t max_locks = 0;
        std::vector<Lock> locks;  // by offset
    };

    Ghost(const World& world, const Topic& topic) : world_(world), topic_(topic) {}

    void configured(const config::ShareGroupSettings&);
    Tenure loaded(base::LeaderEpoch, int32_t state_epoch, const SharePartition&);
    void acquired(Tenure&, const AcquireOptions&, std::span<const AcquiredRecords>);
    /// Before the next inspect(), so that the tenure has the start offset that the request met.
    void acknowledged(Tenure&, const std::string& member, std::span<const Acknowledgement>,
                      const kafka::Outcome<WriteId>&);
    void session_ended(Tenure&, const std::string& member) const;
    void write_done(Tenure&, const StateWrite&, bool succeeded);
    void dead_lettered(const Tenure&, base::Offset);
    /// After every event of a leader.
    void inspect(Tenure&, const SharePartition&, size_t writes_in_flight);
    /// After every commit of the coordinator.
    void stored(const State&);

    void violate(const std::string& rule, base::Offset);
    const std::optional<std::string>& violation() const { return violation_; }

  private:
    using Rank = decltype(Tenure::rank);
    struct History {
        int16_t deliveries = 0;
        int16_t max_count = 0;
        bool accepted = false;  // or acknowledged as a gap; confirmed or not
        bool rejected = false;
        bool reject_confirmed = false;
        bool dead_lettered = false;
        bool archived = false;  // in the stored state, which was checked then
        /// These cover the settings since its first delivery, any of which may have decided its
        /// fate.
        int32_t min_delivery_limit = INT32_MAX;
        bool always_dead_letters = true;
        bool always_pauses = true;
        std::optional<Rank> last_delivered_by;
        std::optional<Rank> finished_by;  // confirmed an accept, gap or reject
        /// The tenures that confirmed a release, with the delivery count.
        std::vector<std::pair<Rank, int16_t>> releases;
    };
    struct Generation {
        /// Where delivery began; nullopt while a new leader may still choose another offset.
        std::optional<base::Offset> first_offset;
        base::Offset stored_start = kNoStartOffset;
        std::vector<History> records;  // by offset
    };

    History& history(int32_t state_epoch, base::Offset);
    void delivered(Tenure&, base::Offset, int16_t count, std::string_view member);
    bool holds(Tenure&, const std::string& member, base::Offset) const;
    bool rejects_forgotten(const Tenure&, const Acknowledgement&) const;
    void check_forgotten(Tenure&, base::Offset start);
    void confirm(const Tenure&, base::Offset, AcknowledgeType);
    void note_settings(History&) const;
    void check_undeliverable(const History&, const std::string& rule, base::Offset);
    void check_finished(int32_t state_epoch, base::Offset first, base::Offset last);

    const World& world_;
    const Topic& topic_;
    config::ShareGroupSettings settings_;
    uint64_t tenures_ = 0;
    std::map<int32_t, Generation> generations_;  // by state epoch
    std::optional<std::string> violation_;
};

}  // namespace share::sim
