// The tasks of streams groups. A task in a role is written as a partition, whose topic id holds the
// subtopology's id and the role. So the rules of consumer groups apply to tasks (decision 75).
#pragma once
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "services/groups/partition_set.h"

namespace groups::streams {

using Task = base::TopicPartition;

enum class Role : uint8_t { active, standby, warmup };

/// Kafka Streams numbers its subtopologies, so their ids are much shorter.
inline constexpr size_t max_subtopology_id_bytes = 15;

/// The bytes of the subtopology's id come first. The last byte has their count, and then two bits
/// for the role.
inline base::TopicId packed_id(std::string_view subtopology, Role role) {
    base::TopicId id{0, subtopology.size() << 2 | static_cast<uint64_t>(role)};
    for (size_t i = 0; i < subtopology.size(); ++i)
        (i < 8 ? id.hi : id.lo) |= uint64_t{static_cast<uint8_t>(subtopology[i])}
                                   << (56 - 8 * (i % 8));
    return id;
}

inline std::string subtopology_of(const Task& task) {
    std::string id((task.topic.lo & 0xFF) >> 2, '\0');
    for (size_t i = 0; i < id.size(); ++i)
        id[i] = static_cast<char>((i < 8 ? task.topic.hi : task.topic.lo) >> (56 - 8 * (i % 8)));
    return id;
}

inline Role role_of(const Task& task) { return static_cast<Role>(task.topic.lo & 3); }

inline Task in_role(Task task, Role role) {
    task.topic.lo = (task.topic.lo & ~uint64_t{3}) | static_cast<uint64_t>(role);
    return task;
}

/// Returns the tasks in that role, as entries with `subtopology_id` and `partitions`.
template <class Entry>
std::vector<Entry> by_subtopology(const PartitionSet& tasks, Role role) {
    std::vector<Entry> entries;
    const Task* last = nullptr;
    for (const Task& task : tasks) {
        if (role_of(task) != role) continue;
        if (last == nullptr || last->topic != task.topic)
            entries.emplace_back().subtopology_id = subtopology_of(task);
        entries.back().partitions.push_back(task.index);
        last = &task;
    }
    return entries;
}

}  // namespace groups::streams
