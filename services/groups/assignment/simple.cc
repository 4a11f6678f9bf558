// Each partition of a pool has the same number of seats: the fewest with which every subscriber
// gets one. The seats are spread evenly over the subscribers, who keep those they had if they can.
#include <algorithm>
#include <deque>
#include <ranges>

#include "common/base/check.h"
#include "common/base/contains.h"
#include "services/groups/assignment/pools.h"

namespace groups::assignment {

namespace {

class Seating {
  public:
    Seating(const Pool& pool, size_t members)
        : pool_(pool),
          seats_((pool.subscribers.size() + pool.partitions.size() - 1) / pool.partitions.size()),
          min_load_(seats_ * pool.partitions.size() / pool.subscribers.size()),
          extra_seats_(seats_ * pool.partitions.size() % pool.subscribers.size()),
          seated_(pool.partitions.size()),
          loads_(members) {}

    void add_to(Output& output) {
        keep_previous();
        fill(min_load_);
        fill(min_load_ + 1);
        for (size_t partition = 0; partition < seated_.size(); ++partition) {
            CHECK(seated_[partition].size() == seats_);
            for (const size_t member : seated_[partition])
                output[member].push_back(pool_.partitions[partition]);
        }
    }

  private:
    bool try_seat(size_t member, size_t partition, size_t max_load) {
        auto& seated = seated_[partition];
        if (loads_[member] >= max_load || seated.size() == seats_) return false;
        if (base::contains(seated, member)) return false;
        if (loads_[member] == min_load_) {
            if (extra_seats_ == 0) return false;
            --extra_seats_;
        }
        seated.push_back(member);
        ++loads_[member];
        return true;
    }

    void keep_previous() {
        std::vector<std::vector<size_t>> previous(loads_.size());
        for (size_t partition = 0; partition < seated_.size(); ++partition)
            for (const size_t member : pool_.previous[partition])
                previous[member].push_back(partition);
        // Members whose heartbeat is due last choose first, so that the others have to change.
        for (const size_t max_load : {min_load_, min_load_ + 1})
            for (const size_t member : std::views::reverse(pool_.subscribers))
                for (const size_t partition : previous[member])
                    try_seat(member, partition, max_load);
    }

    /// Deals the free seats in turn to the members that have fewer than `max_load`.
    void fill(size_t max_load) {
        std::deque<size_t> waiting;
        for (const size_t member : pool_.subscribers)
            if (loads_[member] < max_load) waiting.push_back(member);
        for (size_t partition = 0; partition < seated_.size(); ++partition) {
            for (size_t left = waiting.size(); left > 0 && seated_[partition].size() < seats_;
                 --left) {
                const size_t member = waiting.front();
                waiting.pop_front();
                try_seat(member, partition, max_load);
                if (loads_[member] < max_load) waiting.push_back(member);
            }
        }
    }

    const Pool& pool_;
    const size_t seats_;  // of each partition
    const size_t min_load_;
    size_t extra_seats_;                       // how many more members may exceed min_load_ by one
    std::vector<std::vector<size_t>> seated_;  // by partition
    std::vector<size_t> loads_;                // by member
};

}  // namespace

Output simple(const Input& input) {
    Output output(input.members.size());
    for (const auto& pool : pools_of(input)) Seating(pool, input.members.size()).add_to(output);
    for (auto& partitions : output) std::sort(partitions.begin(), partitions.end());
    return output;
}

}  // namespace groups::assignment
