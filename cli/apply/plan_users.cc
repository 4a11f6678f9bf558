#include <fmt/core.h>

#include "absl/strings/str_join.h"
#include "cli/apply/plan.h"

namespace cli::apply {
namespace {

/// Includes those that the user keeps, so that an old password stops working with all of them.
std::set<std::string> final_mechanisms(const UserSpec& current, const UserSpec& wanted,
                                       bool prune) {
    std::set<std::string> out = wanted.mechanisms;
    if (!prune || out.empty()) out.insert(current.mechanisms.begin(), current.mechanisms.end());
    if (out.empty()) out.insert("SCRAM-SHA-256");
    return out;
}

void plan_user(const PlanInput& in, const std::string& name, const UserSpec& wanted, Plan& plan) {
    const bool exists = in.current.users.contains(name);
    const UserSpec current = exists ? in.current.users.at(name) : UserSpec();
    if (!exists && name.starts_with("User:"))
        plan.risks.push_back(wanted.source + ": a user has a name, not a principal; omit 'User:'");
    if (!wanted.missing_password_file.empty())
        plan.notes.push_back(
            fmt::format("the password of {} is not compared, because {} does not exist", name,
                        wanted.missing_password_file));
    const bool is_caller = in.context.principal == "User:" + name;
    const auto mechanisms =
        final_mechanisms(current, wanted, in.pruning.covers("users", name) && !is_caller);
    UserUpdate update{.password = wanted.password.value_or(""), .removed = current.mechanisms};
    for (const std::string& mechanism : mechanisms) {
        const bool is_new = update.removed.erase(mechanism) == 0;
        const auto failure = in.context.failed_logins.find({name, mechanism});
        if (!is_new && failure == in.context.failed_logins.end()) continue;
        update.set.insert(mechanism);
        if (!is_new)
            plan.notes.push_back(fmt::format("the password of {} counts as changed, because {}",
                                             name, failure->second));
    }
    if (!update.set.empty() && !wanted.password)
        return plan.problems.add(
            wanted.source, "user " + name +
                               " needs a password; give passwordFile or "
                               "passwordEnv, or a file with the user's name in --password-dir");
    if (!update.set.empty() && is_caller &&
        in.context.password.value_or(update.password) != update.password)
        return plan.problems.add(wanted.source,
                                 "this would change the password that this command logs in with; "
                                 "change it first with moldau user password");
    if (!update.removed.empty())
        plan.risks.push_back("this deletes the " + *update.removed.begin() + " credential of " +
                             name);
    Settings before;
    if (exists) before["mechanisms"] = absl::StrJoin(current.mechanisms, ", ");
    auto fields = diff_settings(before, {{"mechanisms", absl::StrJoin(mechanisms, ", ")}}, false);
    if (!update.set.empty()) fields.push_back({"password", std::nullopt, "(hidden)"});
    if (!fields.empty())
        plan.changes.push_back({exists ? Action::update : Action::create, "user", name,
                                wanted.source, std::move(update), std::move(fields)});
}

}  // namespace

void plan_users(const PlanInput& in, Plan& plan) {
    for (const auto& [name, user] : in.wanted.users) plan_user(in, name, user, plan);
    for (const auto& [name, user] : in.current.users) {
        if (in.wanted.users.contains(name) || !in.pruning.covers("users", name)) continue;
        const std::string principal = "User:" + name;
        if (!in.context.authorizer)
            return plan.problems.add("",
                                     "--prune users needs DESCRIBE_CONFIGS on the cluster, to "
                                     "find the super users that it must keep, and Apache Kafka "
                                     "hides them; delete users by name");
        if (in.context.principal == principal)
            plan.notes.push_back("--prune keeps " + name + ", the user of this command");
        else if (in.context.authorizer->super_users.contains(principal))
            plan.notes.push_back("--prune keeps the super user " + name);
        else
            plan.changes.push_back(
                {Action::remove, "user", name, "", UserUpdate{.removed = user.mechanisms}});
    }
}

}  // namespace cli::apply
