#pragma once
#include <cstdint>
#include <random>
#include <vector>

#include "cli/lab/load/sender.h"
#include "cli/lab/load/shared.h"

namespace lab::load {

/// The keys that one process, and no other, changes in the compacted topics. It changes a few at a
/// time and then abandons them, so that there are last values of every age.
class Keys {
  public:
    Keys(const Shared& shared, uint32_t process)
        : partitions_(shared.partitions_for(Use::compacted)), process_(process) {}

    bool none() const { return partitions_.empty(); }
    void change_one(Sender& sender, std::mt19937_64& random) {
        constexpr uint64_t in_use = 16;
        constexpr uint64_t changes_of_each = 6;
        const uint64_t number = changes_++ / changes_of_each + random() % in_use;
        const auto key = static_cast<uint32_t>(number * max_processes + process_);
        sender.send(partitions_[number % partitions_.size()],
                    KeyChange{.key = key, .deletes = random() % 4 == 0});
    }

  private:
    static constexpr uint64_t max_processes = 64;

    std::vector<uint32_t> partitions_;
    uint32_t process_;
    uint64_t changes_ = 0;
};

}  // namespace lab::load
