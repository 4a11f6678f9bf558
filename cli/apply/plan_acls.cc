#include <fmt/core.h>

#include <algorithm>

#include "cli/apply/plan.h"
#include "cli/cluster/acls.h"

namespace cli::apply {
namespace {

using rights::Acl;

bool is_on_cluster(const Acl& acl) { return acl.pattern.type == rights::ResourceType::cluster; }

std::string acl_text(const Acl& acl) {
    std::string out = fmt::format("{} {} to {} {}", lower_name(acl.permission), acl.principal,
                                  lower_name(acl.operation), lower_name(acl.pattern.type));
    if (acl.pattern.kind == rights::PatternType::prefixed) out += " prefix";
    if (!is_on_cluster(acl)) out += " " + acl.pattern.name;
    return acl.host == rights::kWildcard ? out : out + " from " + acl.host;
}

/// Finds the clients that lose ALTER on the cluster, without which they can't undo the change.
class Lockout {
  public:
    Lockout(const PlanInput& in, const std::vector<Acl>& added, const std::vector<Acl>& removed) {
        std::vector<Acl> current;
        for (const auto& [acl, source] : in.current.acls) current.push_back(acl);
        before_ = std::make_shared<const rights::Acls>(rights::Acls().with(current));
        after_ = std::make_shared<const rights::Acls>(before_->with(added).without(removed));
        current.insert(current.end(), added.begin(), added.end());
        for (const Acl& acl : current) {
            if (!is_on_cluster(acl)) continue;
            principals_.insert(acl.principal);
            hosts_.insert(acl.host.substr(0, acl.host.find('/')));
        }
        if (in.context.authorizer) settings_ = {*in.context.authorizer};
    }

    void check(const std::optional<std::string>& caller, Plan& plan) const {
        for (const std::string& principal : caller ? std::set{*caller} : principals_) {
            const auto [loses, keeps] = outcomes(principal);
            if (!loses) continue;
            const std::string effect = principal + " loses ALTER on the cluster";
            if (keeps || !caller) plan.risks.push_back("this may lock you out: " + effect);
            else
                plan.problems.add("", "this would lock you out: " + effect +
                                          "; declare that right, or apply as a super user");
        }
    }

  private:
    /// Whether the right is lost, and whether it remains, for any address and possible settings.
    /// The address that brokers see for this command is unknown.
    std::pair<bool, bool> outcomes(const std::string& principal) const {
        bool loses = false, keeps = false;
        for (const auto& settings : settings_)
            for (const std::string& host : hosts_) {
                const auto allows = [&](const auto& acls) {
                    return rights::Authorizer(settings, acls)
                        .decide({principal, host, {}}, rights::Operation::alter,
                                rights::ResourceType::cluster, rights::kClusterName)
                        .allowed;
                };
                if (allows(after_)) keeps = true;
                else loses |= allows(before_);
            }
        return {loses, keeps};
    }

    std::shared_ptr<const rights::Acls> before_, after_;
    std::vector<rights::Authorizer::Settings> settings_{{{}, false}, {{}, true}};
    // The wildcards stand for the clients that no ACL names.
    std::set<std::string> principals_{std::string(rights::kAnyone)};
    std::set<std::string> hosts_{std::string(rights::kWildcard)};
};

/// Those with the permission `first` go first, so that an interruption grants nothing extra.
void add_acl_changes(const std::map<Acl, Source>& sources, std::vector<Acl> acls, Action action,
                     rights::Permission first, Plan& plan) {
    std::ranges::stable_partition(acls, [&](const Acl& acl) { return acl.permission == first; });
    for (const Acl& acl : acls)
        plan.changes.push_back({action, "acl", acl_text(acl), sources.at(acl), acl});
}

void report_unmatchable(const Acl& acl, const Source& source, Plan& plan) {
    if (acl_principal(acl.principal) != acl.principal)
        plan.risks.push_back(
            fmt::format("{}: no client matches '{}'; a principal with a colon "
                        "begins with User: or Group:",
                        source, acl.principal));
    if (acl.pattern.name.ends_with('*') && acl.pattern != rights::Pattern{acl.pattern.type, "*"})
        plan.notes.push_back(
            fmt::format("{}: the * in '{}' is not a wildcard; for a prefix, "
                        "omit it and set patternType: prefixed",
                        source, acl.pattern.name));
    if (const std::string warning = acl_host_warning(acl.host); !warning.empty())
        plan.risks.push_back(source + ": " + warning);
    if (acl.pattern.type == rights::ResourceType::topic &&
        acl.pattern.name.find(',') != std::string::npos)
        plan.risks.push_back(
            fmt::format("{0}: no topic matches '{1}'; for several topics, write [{1}]", source,
                        acl.pattern.name));
}

}  // namespace

void plan_acls(const PlanInput& in, Plan& plan) {
    std::vector<Acl> added, removed;
    std::set<std::string> principals;
    for (const auto& [acl, source] : in.wanted.acls) {
        principals.insert(acl.principal);
        if (in.current.acls.contains(acl)) continue;
        added.push_back(acl);
        report_unmatchable(acl, source, plan);
    }
    std::vector<std::string> kept;
    for (const auto& [acl, source] : in.current.acls) {
        if (in.wanted.acls.contains(acl)) continue;
        if (in.pruning.covers("acls", acl)) removed.push_back(acl);
        else if (principals.contains(acl.principal)) kept.push_back(acl_text(acl));
    }
    constexpr size_t max_names = 5;
    if (!kept.empty())
        plan.notes.push_back("undeclared ACLs stay in effect unless --prune acls covers them: " +
                             abridged(kept, max_names));
    Lockout(in, added, removed).check(in.context.principal, plan);
    add_acl_changes(in.wanted.acls, added, Action::create, rights::Permission::deny, plan);
    add_acl_changes(in.current.acls, removed, Action::remove, rights::Permission::allow, plan);
}

}  // namespace cli::apply
