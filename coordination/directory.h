#pragma once
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/function.h"
#include "coordination/coordinator_log.h"
#include "coordination/partition_of.h"
#include "io/shard.h"

namespace coordination {

/// The coordinators of one internal topic's partitions on this broker, each on whichever shard its
/// partition lives. Each call may come from any thread.
///
/// How many partitions the topic has is known once it exists, and not before: brokers may be
/// configured differently, and would look for the same id in different partitions.
template <class Coordinator>
class Directory {
  public:
    using Make =
        std::function<std::shared_ptr<Coordinator>(int32_t index, std::unique_ptr<Journal>)>;

    Directory(io::Shards& shards, Make make)
        : shards_(shards), make_(std::move(make)), coordinators_(shards.count()) {}
    ~Directory() {
        for (const auto& of_shard : coordinators_)
            for (const auto& [index, coordinator] : of_shard) coordinator->stop();
    }

    /// The topic exists, with so many partitions: before any of them gets its coordinator, and by
    /// one caller at a time.
    void topic_exists(int32_t partitions) {
        if (partitions == this->partitions()) return;
        auto places = std::make_unique<Places>(static_cast<size_t>(partitions));
        for (auto& place : *places) place = -1;
        places_ = places.get();
        all_places_.push_back(std::move(places));
    }
    /// 0: no such topic is known.
    int32_t partitions() const {
        const Places* places = places_;
        return places == nullptr ? 0 : static_cast<int32_t>(places->size());
    }
    /// The one that holds the id; -1: no such topic is known.
    int32_t partition_of(std::string_view id) const {
        const auto count = partitions();
        return count == 0 ? -1 : coordination::partition_of(id, count);
    }

    /// Runs `call` with the coordinator on its shard, made if it is not there.
    void with(int32_t index, std::unique_ptr<Journal> journal,
              base::Function<void(Coordinator&)> call) {
        Place* const place = place_of(index);
        if (place == nullptr) return;  // of a topic whose place another one has taken
        auto& shard = journal->shard();
        shard.run([this, index, place, &shard, journal = std::move(journal),
                   call = std::move(call)]() mutable {
            auto& slot = coordinators_[shard.index()][index];
            if (!slot) {
                slot = make_(index, std::move(journal));
                slot->start();
                *place = static_cast<int32_t>(shard.index());
            }
            const auto keep = slot;  // a reply may bring about its removal
            call(*keep);
        });
    }

    /// Runs `call` with the coordinator (null: not here) on its shard.
    void at(int32_t index, base::Function<void(Coordinator*)> call) {
        const Place* const known = place_of(index);
        const int32_t place = known == nullptr ? -1 : known->load();
        if (place < 0) return call(nullptr);
        shards_.at(static_cast<size_t>(place))
            .run([this, index, place, call = std::move(call)]() mutable {
                auto& here = coordinators_[static_cast<size_t>(place)];
                const auto it = here.find(index);
                if (it == here.end()) return call(nullptr);
                const auto keep = it->second;  // a reply may bring about its removal
                call(keep.get());
            });
    }

    /// Stops it. Then `done`, on the partition's shard (on the caller's thread if it was not
    /// there): the partition is not used any more.
    void remove(int32_t index, base::Function<void()> done) {
        Place* const place = place_of(index);
        if (place != nullptr) *place = -1;
        struct Rest {
            std::atomic<size_t> shards = 0;
            base::Function<void()> done;
        };
        auto rest = std::make_shared<Rest>();
        rest->shards = shards_.count();
        rest->done = std::move(done);
        // On all of them: what adds it may be on its way to one, and the partition goes next.
        for (size_t s = 0; s < shards_.count(); ++s)
            shards_.at(s).run([this, index, s, rest, place] {
                auto node = coordinators_[s].extract(index);
                if (!node.empty()) {
                    node.mapped()->stop();
                    auto here = static_cast<int32_t>(s);
                    if (place != nullptr) place->compare_exchange_strong(here, -1);
                }
                if (--rest->shards == 0 && rest->done) rest->done();
            });
    }

    /// Those of a shard, by partition; on it.
    const std::map<int32_t, std::shared_ptr<Coordinator>>& on(const io::Shard& here) const {
        CHECK(here.here());
        return coordinators_[here.index()];
    }

  private:
    using Place = std::atomic<int32_t>;  // the shard; -1: not here
    using Places = std::vector<Place>;   // by partition

    /// Null: no such partition is known.
    Place* place_of(int32_t index) const {
        Places* const places = places_;
        if (places == nullptr || index < 0 || static_cast<size_t>(index) >= places->size())
            return nullptr;
        return &(*places)[static_cast<size_t>(index)];
    }

    io::Shards& shards_;
    const Make make_;
    std::atomic<Places*> places_ = nullptr;            // those that count
    std::vector<std::unique_ptr<Places>> all_places_;  // some may still be looked at
    /// By shard, touched there only.
    std::vector<std::map<int32_t, std::shared_ptr<Coordinator>>> coordinators_;
};

}  // namespace coordination
