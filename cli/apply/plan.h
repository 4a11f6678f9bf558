#pragma once
#include <variant>

#include "cli/apply/problems.h"
#include "cli/apply/resources.h"
#include "cli/cluster/alter_configs.h"
#include "cli/cluster/deleted_topics.h"
#include "cli/cluster/quotas.h"
#include "cli/cluster/topics.h"
#include "common/security/rights/authorizer.h"
#include "services/registry/remote/diff.h"

namespace cli::apply {

struct TopicUpdate {
    Alteration configs;
    std::optional<int32_t> partitions = {};
    std::optional<int32_t> replication_factor = {};
};
struct TopicDeletion {};
/// A deleted topic hides its settings, so a second plan compares them with the declared ones.
struct TopicUndeletion {
    base::Uuid id;
};
struct UserUpdate {
    std::string password = {};
    std::set<std::string> set = {};  // mechanisms
    std::set<std::string> removed = {};
};
struct SubjectUpdate {
    std::string scope;
    Settings config;
};
struct Registration {
    /// Its version, and those of its references, are the numbers that the planner expects.
    RegisteredSchema schema;
    bool force = false;
};
struct SubjectDeletion {};

enum class Action : uint8_t { create, update, remove };

/// For display. It never has a password.
struct FieldChange {
    std::string name;
    std::optional<std::string> from, to;
};

struct Change {
    Action action = Action::create;
    std::string kind;  // "topic", "user", "acl", "quota" or "schema"
    std::string name;
    Source source;
    std::variant<NewTopic, TopicUpdate, TopicDeletion, TopicUndeletion, UserUpdate, rights::Acl,
                 QuotaAlteration, SubjectUpdate, Registration, SubjectDeletion>
        operation;
    std::vector<FieldChange> fields = {};
    std::vector<registry::remote::DiffLine> diff = {};
};

struct Plan {
    std::vector<Change> changes;     // in the order to apply them
    Problems problems;               // any of these prevents all changes
    std::vector<std::string> risks;  // these need confirmation
    std::vector<std::string> notes;
};

/// Selects the undeclared resources to delete.
struct Pruning {
    Sections sections = {};  // or "configs", for those of declared topics
    std::string prefix = {};

    bool covers(const std::string& section, const std::string& name) const {
        return sections.contains(section) && name.starts_with(prefix);
    }
    bool covers(const std::string& section, const rights::Acl& acl) const {
        return covers(section, acl.pattern.name);
    }
    bool covers(const std::string& section, const rights::QuotaEntity& of) const {
        return covers(section, of.user.value_or(of.client_id.value_or(of.ip.value_or(""))));
    }
};

/// The facts about a cluster that a plan needs besides its resources.
struct Context {
    /// The command runs as this principal. It is unknown if a certificate or a token determines it.
    std::optional<std::string> principal;
    /// The command logs in with this password, if it uses one.
    std::optional<std::string> password;
    /// Unknown without DESCRIBE_CONFIGS on the cluster, or if the cluster hides them.
    std::optional<rights::Authorizer::Settings> authorizer;
    /// By user and mechanism, why a log-in with the declared password failed.
    std::map<std::pair<std::string, std::string>, std::string> failed_logins;
    std::map<std::string, std::string> link_copies;  // topic → link
    /// For "acls" and "quotas", a link that copies them. Clients can't see which ones it owns.
    std::map<std::string, std::string> syncing_links = {};
    /// By name. Empty if no topic is to be created, or the user may not describe the cluster.
    std::map<std::string, std::vector<DeletedTopic>> deleted_topics = {};
};

struct PlanInput {
    const Manifest& wanted;
    const ClusterState& current;
    const Context& context;
    const Pruning& pruning;
};

/// Pure. If applying a plan stops anywhere, a new plan completes it.
Plan make_plan(const PlanInput&);

// The parts of make_plan().
void plan_topics(const PlanInput&, Plan&);
void plan_users(const PlanInput&, Plan&);
void plan_acls(const PlanInput&, Plan&);
void plan_quotas(const PlanInput&, Plan&);
void plan_schemas(const PlanInput&, Plan&);

/// The settings that are new or differ, and with `prune` those that `wanted` lacks.
std::vector<FieldChange> diff_settings(const Settings& current, const Settings& wanted, bool prune);

}  // namespace cli::apply
