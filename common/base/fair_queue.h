#pragma once
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <string>
#include <utility>

#include "common/base/check.h"

namespace base {

/// A queue in which users take turns by the cost of their items (start-time fair queueing). The
/// next item is the oldest of the user who has cost least. A user saves nothing up by being idle.
template <class Item>
class FairQueue {
  public:
    size_t size() const { return size_; }
    bool empty() const { return size_ == 0; }

    /// Whether the user may add to a queue that is meant for `capacity` items. Once it is full,
    /// users with few items may fill it to twice that, so that one user can't lock the others out.
    bool has_room(const std::string& user, size_t capacity) const {
        if (size_ < capacity) return true;
        const auto found = users_.find(user);
        const size_t own = found == users_.end() ? 0 : found->second.items.size();
        return size_ - capacity < capacity && own <= capacity / 16;
    }

    void push(const std::string& user, Item item) {
        User& entry = users_[user];
        entry.cost = std::max(entry.cost, floor_);
        entry.items.emplace_back(arrivals_++, std::move(item));
        ++size_;
    }

    /// Call charge() when the item is done, before the next pop().
    Item pop() {
        CHECK(!empty()) << "there is an item to pop";
        auto next = users_.end();
        for (auto it = users_.begin(); it != users_.end(); ++it)
            if (!it->second.items.empty() &&
                (next == users_.end() || it->second.rank() < next->second.rank()))
                next = it;
        current_ = next->first;
        floor_ = next->second.cost;
        Item item = std::move(next->second.items.front().second);
        next->second.items.pop_front();
        --size_;
        return item;
    }

    /// The cost of the item that was popped last, in any unit.
    void charge(double cost) {
        users_[current_].cost += cost;
        std::erase_if(users_, [this](const auto& entry) {
            return entry.second.items.empty() && (empty() || entry.second.cost <= floor_);
        });
    }

  private:
    struct User {
        std::list<std::pair<uint64_t, Item>> items;  // with the number of their arrival
        double cost = 0;

        std::pair<double, uint64_t> rank() const { return {cost, items.front().first}; }
    };

    std::map<std::string, User> users_;  // with items, or with a cost above the floor
    std::string current_;
    double floor_ = 0;  // the cost of the current user when its turn began
    uint64_t arrivals_ = 0;
    size_t size_ = 0;
};

}  // namespace base
