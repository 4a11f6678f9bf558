#pragma once
#include <cstdint>
#include <string_view>
#include <vector>

#include "services/groups/assignment/assignor.h"
#include "services/groups/tasks.h"

namespace groups::assignment {

struct TaskInput {
    /// A member is a thread of a process.
    struct Member {
        std::string_view process;
        PartitionSet previous;  // its previous target, in all roles
        PartitionSet on_disk;   // the tasks whose state it has reported, in the active role
    };

    PartitionSet stateful, stateless;  // in the active role
    std::vector<Member> members;
    int32_t standby_replicas = 0;  // of each stateful task
};

/// For streams groups. The members' numbers of active tasks differ by one at most. Within that, a
/// task stays with its member, or else goes to one that has its state. No process has a task twice,
/// so there are fewer standbys if there are too few processes.
Output sticky(const TaskInput&);

}  // namespace groups::assignment
