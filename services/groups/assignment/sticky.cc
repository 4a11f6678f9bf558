#include "services/groups/assignment/sticky.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "common/base/contains.h"

namespace groups::assignment {

namespace {

using streams::in_role;
using streams::Role;
using streams::role_of;
using streams::Task;

class StickyAssignor {
  public:
    explicit StickyAssignor(const TaskInput& input) : input_(input), out_(input.members.size()) {
        std::map<std::string_view, size_t> indexes;
        for (size_t member = 0; member < out_.size(); ++member) {
            const auto [at, is_new] =
                indexes.try_emplace(input.members[member].process, processes_.size());
            if (is_new) processes_.emplace_back();
            process_of_.push_back(at->second);
            processes_[at->second].members.emplace(0, member);
        }
        for (size_t process = 0; process < processes_.size(); ++process)
            by_load_.insert(load_of(process));
        for (const auto* tasks : {&input.stateful, &input.stateless})
            for (const Task& task : *tasks) holders_[task];
    }

    Output run() && {
        assign_active();
        assign_standbys();
        for (auto& tasks : out_) std::sort(tasks.begin(), tasks.end());
        return std::move(out_);
    }

  private:
    struct Process {
        std::set<std::pair<size_t, size_t>> members;  // their numbers of tasks, and their indexes
        size_t tasks = 0;
    };
    /// The tasks of its least loaded member, its tasks for each member, and the process's index.
    using Load = std::tuple<size_t, double, size_t>;

    Load load_of(size_t index) const {
        const Process& process = processes_[index];
        return {process.members.begin()->first,
                static_cast<double>(process.tasks) / static_cast<double>(process.members.size()),
                index};
    }

    void give(size_t member, const Task& task, Role role) {
        const size_t index = process_of_[member];
        Process& process = processes_[index];
        by_load_.erase(load_of(index));
        process.members.erase({out_[member].size(), member});
        out_[member].push_back(in_role(task, role));
        process.members.emplace(out_[member].size(), member);
        ++process.tasks;
        by_load_.insert(load_of(index));
        holders_.at(task).push_back(index);
    }

    /// Some process must lack the task.
    void give_to_least_loaded(const Task& task, Role role) {
        const auto lightest = std::ranges::find_if(by_load_, [&](const Load& load) {
            return !base::contains(holders_.at(task), std::get<2>(load));
        });
        give(processes_[std::get<2>(*lightest)].members.begin()->second, task, role);
    }

    /// Calls `offer(member, task)` for each task that a member had in that role, and that still
    /// exists.
    void for_previous(Role role, const auto& offer) {
        for (size_t member = 0; member < out_.size(); ++member)
            for (const Task& held : input_.members[member].previous)
                if (const Task task = in_role(held, Role::active);
                    role_of(held) == role && holders_.contains(task))
                    offer(member, task);
    }

    void for_state_on_disk(const auto& offer) {
        for (size_t member = 0; member < out_.size(); ++member)
            for (const Task& task : input_.members[member].on_disk)
                if (holders_.contains(task)) offer(member, task);
    }

    void assign_active() {
        const size_t share = holders_.size() / out_.size();
        size_t extras = holders_.size() % out_.size();
        const auto offer = [&](size_t member, const Task& task) {
            const size_t count = out_[member].size();
            if (!holders_.at(task).empty() || count > share || (count == share && extras == 0))
                return;
            if (count == share) --extras;
            give(member, task, Role::active);
        };
        for_previous(Role::active, offer);
        for_previous(Role::standby, offer);
        for_state_on_disk(offer);
        for (const auto* tasks : {&input_.stateful, &input_.stateless})
            for (const Task& task : *tasks)
                if (holders_.at(task).empty()) give_to_least_loaded(task, Role::active);
    }

    void assign_standbys() {
        const size_t copies =
            std::min(static_cast<size_t>(input_.standby_replicas) + 1, processes_.size());
        const size_t all = input_.stateless.size() + copies * input_.stateful.size();
        const size_t share = (all + out_.size() - 1) / out_.size();
        const auto offer = [&](size_t member, const Task& task) {
            const auto& holders = holders_.at(task);
            if (has(input_.stateful, task) && holders.size() < copies &&
                out_[member].size() < share && !base::contains(holders, process_of_[member]))
                give(member, task, Role::standby);
        };
        for_previous(Role::standby, offer);
        for_previous(Role::active, offer);
        for_state_on_disk(offer);
        for (const Task& task : input_.stateful)
            while (holders_.at(task).size() < copies) give_to_least_loaded(task, Role::standby);
    }

    const TaskInput& input_;
    Output out_;
    std::vector<Process> processes_;
    std::vector<size_t> process_of_;  // by member
    std::set<Load> by_load_;
    std::map<Task, std::vector<size_t>> holders_;  // the processes that have each task
};

}  // namespace

Output sticky(const TaskInput& input) {
    return input.members.empty() ? Output{} : StickyAssignor(input).run();
}

}  // namespace groups::assignment
