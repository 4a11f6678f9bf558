#pragma once
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/check.h"
#include "common/base/function.h"
#include "common/io/shard.h"
#include "services/coordination/coordinator_log.h"
#include "services/coordination/partition_of.h"
#include "services/coordination/replies.h"

namespace coordination {

/// The base class for this broker's coordinators of one internal topic, each on its partition's
/// shard. May be called from any thread.
///
/// The partition count is known only once the topic exists. It is not taken from the configuration,
/// because brokers with different settings would map the same id to different partitions.
template <class Coordinator>
class Directory {
  public:
    /// Sets the topic's partition count. Must be called before any partition is led or followed,
    /// and not concurrently. Until then there are no coordinators.
    void topic_exists(int32_t partitions) {
        if (partitions == this->partitions()) return;
        auto locations = std::make_unique<Locations>(static_cast<size_t>(partitions));
        for (auto& location : *locations) location = -1;
        locations_ = locations.get();
        all_locations_.push_back(std::move(locations));
    }
    /// The partition count; 0 if the topic is unknown.
    int32_t partitions() const {
        const Locations* locations = locations_;
        return locations == nullptr ? 0 : static_cast<int32_t>(locations->size());
    }

    /// This broker has a replica of the partition but does not lead it: replays committed records.
    void follow(int32_t index, std::unique_ptr<CoordinatorLog> log) {
        with(index, std::move(log), [](Coordinator& c) { c.follow(); });
    }
    void follow(int32_t index, replication::Partition& partition) {
        follow(index, coordinator_log_of(partition));
    }
    /// This broker leads the partition from that epoch on: serves it once the log is replayed.
    void lead(int32_t index, std::unique_ptr<CoordinatorLog> log, base::LeaderEpoch epoch) {
        with(index, std::move(log), [epoch](Coordinator& c) { c.lead(epoch); });
    }
    void lead(int32_t index, replication::Partition& partition, base::LeaderEpoch epoch) {
        lead(index, coordinator_log_of(partition), epoch);
    }

    /// Stops the coordinator, then calls `done`, on the last shard to finish. The partition is not
    /// used after that. Every partition must be removed before the shards stop.
    void remove(int32_t index, base::Function<void()> done = nullptr) {
        Location* const location = location_of(index);
        if (location != nullptr) *location = -1;
        struct Removal {
            std::atomic<size_t> shards = 0;
            base::Function<void()> done;
        };
        auto removal = std::make_shared<Removal>();
        removal->shards = shards_.count();
        removal->done = std::move(done);
        // Visit every shard: a with() may still be queued on one, and the partition is destroyed
        // next.
        for (size_t s = 0; s < shards_.count(); ++s)
            shards_.at(s).run([this, index, s, removal, location] {
                auto node = coordinators_[s].extract(index);
                if (!node.empty()) {
                    node.mapped()->stop();
                    auto here = static_cast<int32_t>(s);
                    if (location != nullptr) location->compare_exchange_strong(here, -1);
                }
                if (--removal->shards == 0 && removal->done) removal->done();
            });
    }

  protected:
    using Factory =
        std::function<std::shared_ptr<Coordinator>(int32_t index, std::unique_ptr<CoordinatorLog>)>;

    Directory(io::Shards& shards, Factory make)
        : shards_(shards), make_(std::move(make)), coordinators_(shards.count()) {}
    /// A subclass must call this from its destructor, because the coordinators use its members.
    void stop_all() {
        for (const auto& on_shard : coordinators_)
            for (const auto& [index, coordinator] : on_shard) coordinator->stop();
        coordinators_.clear();
    }

    /// The partition that holds the id; -1 if the topic is unknown.
    int32_t partition_of(std::string_view id) const {
        const auto count = partitions();
        return count == 0 ? -1 : coordination::partition_of(id, count);
    }

    /// Runs `call` on the coordinator's shard, or with null if the coordinator is not on this
    /// broker.
    void at(int32_t index, base::Function<void(Coordinator*)> call) {
        const Location* const known = location_of(index);
        const int32_t location = known == nullptr ? -1 : known->load();
        if (location < 0) return call(nullptr);
        shards_.at(static_cast<size_t>(location))
            .run([this, index, location, call = std::move(call)]() mutable {
                auto& here = coordinators_[static_cast<size_t>(location)];
                const auto it = here.find(index);
                if (it == here.end()) return call(nullptr);
                const auto pinned = it->second;  // a reply may remove it
                call(pinned.get());
            });
    }

    /// Runs `call(coordinator, item, reply)` for each item as at() does, by the item's id. `done`
    /// receives the replies on `from`, in the order of the items.
    template <class Part, class Item, class Call, class IdOf = std::identity>
    void gather(io::Shard& from, std::vector<Item> items, Call call,
                base::Function<void(std::vector<Part>)> done, IdOf id_of = {}) {
        if (items.empty()) return done({});
        struct Replies {
            std::vector<Part> parts;
            size_t missing;
            base::Function<void(std::vector<Part>)> done;
        };
        const auto replies = std::make_shared<Replies>(
            Replies{std::vector<Part>(items.size()), items.size(), std::move(done)});
        for (size_t i = 0; i < items.size(); ++i) {
            auto reply = reply_on<Part>(from, [replies, i](Part part) {
                replies->parts[i] = std::move(part);
                if (--replies->missing == 0) replies->done(std::move(replies->parts));
            });
            const auto index = partition_of(std::invoke(id_of, items[i]));
            at(index, [item = std::move(items[i]), call, reply = std::move(reply)](
                          Coordinator* c) mutable { call(c, item, std::move(reply)); });
        }
    }

    /// The coordinators of a shard, by partition. Must be called on that shard.
    const std::map<int32_t, std::shared_ptr<Coordinator>>& on(const io::Shard& here) const {
        CHECK(here.here());
        return coordinators_[here.index()];
    }

    io::Shards& shards_;

  private:
    template <class, class, class>
    friend struct Lister;

    using Location = std::atomic<int32_t>;    // the shard's index; -1: not on this broker
    using Locations = std::vector<Location>;  // by partition

    /// Runs `call` on the coordinator's shard, creating the coordinator if necessary.
    void with(int32_t index, std::unique_ptr<CoordinatorLog> log,
              base::Function<void(Coordinator&)> call) {
        Location* const location = location_of(index);
        if (location == nullptr) return;  // the topic has since been replaced
        auto& shard = log->shard();
        shard.run([this, index, location, &shard, log = std::move(log),
                   call = std::move(call)]() mutable {
            auto& slot = coordinators_[shard.index()][index];
            if (!slot) {
                slot = make_(index, std::move(log));
                slot->start();
                *location = static_cast<int32_t>(shard.index());
            }
            const auto pinned = slot;  // a reply may remove it
            call(*pinned);
        });
    }

    /// Returns null for an unknown partition.
    Location* location_of(int32_t index) const {
        Locations* const locations = locations_;
        if (locations == nullptr || index < 0 || static_cast<size_t>(index) >= locations->size())
            return nullptr;
        return &(*locations)[static_cast<size_t>(index)];
    }

    const Factory make_;
    std::atomic<Locations*> locations_ = nullptr;            // the current table
    std::vector<std::unique_ptr<Locations>> all_locations_;  // old ones may still be read
    /// Indexed by shard. Each map is accessed only on its shard.
    std::vector<std::map<int32_t, std::shared_ptr<Coordinator>>> coordinators_;
};

}  // namespace coordination
