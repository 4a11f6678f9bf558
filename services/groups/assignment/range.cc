#include <algorithm>
#include <map>
#include <numeric>
#include <tuple>

#include "services/groups/assignment/assignor.h"

namespace groups::assignment {

Output range(const Input& input) {
    // Static members come first, by instance id, so that a new member id moves nothing.
    const auto place = [&](size_t index) {
        const auto& member = input.members[index];
        return std::tuple(!member.instance_id, member.instance_id.value_or(member.id));
    };
    std::vector<size_t> order(input.members.size());
    std::iota(order.begin(), order.end(), size_t{0});
    std::stable_sort(order.begin(), order.end(),
                     [&](size_t a, size_t b) { return place(a) < place(b); });

    std::map<base::TopicId, std::vector<size_t>> subscribers;
    for (const size_t member : order)
        for (const auto& topic : input.members[member].topics) subscribers[topic].push_back(member);

    Output output(input.members.size());
    for (const auto& [topic, members] : subscribers) {
        const int32_t partitions = input.partition_counts.at(topic);
        auto members_left = static_cast<int32_t>(members.size());
        int32_t next = 0;
        for (const size_t member : members) {
            // Rounded up: the first members get the remainder.
            const int32_t end = next + (partitions - next + members_left - 1) / members_left;
            for (; next < end; ++next) output[member].push_back({topic, next});
            --members_left;
        }
    }
    return output;
}

}  // namespace groups::assignment
