#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>

#include "absl/strings/str_join.h"
#include "cli/cluster/acls.h"
#include "cli/commands/security/acl_common.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"
#include "common/metadata/internal_topics.h"
#include "common/security/rights/address.h"
#include "common/security/rights/authorizer.h"
#include "controller/service/denial.h"

namespace cli {
namespace {

/// Evaluates a request as a broker would, using the cluster's ACLs and authorizer settings.
struct AclExplain {
    Common common;
    std::string principal;
    std::string operation;
    std::string host = "127.0.0.1";
    std::vector<std::string> member_of;
    AclResources resources;

    base::Status run() const {
        const auto patterns = resources.patterns();
        if (patterns.size() != 1)
            return base::invalid("on which resource?\nName one: --topic orders, for instance.");
        if (host.find('/') != std::string::npos)
            return base::invalid("--host " + host +
                                 " is a range\nGive the address of one client, such as 10.0.0.7.");
        const rights::Pattern& resource = patterns.front();
        if (resource.type == rights::ResourceType::topic &&
            !metadata::clients_may_write(resource.name) &&
            rights::operation(operation) == rights::Operation::write)
            return with_exit_code(Exit::unmet,
                                  base::precondition("no client may write to the internal topic " +
                                                     resource.name + ", whatever its ACLs"));
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto settings,
                         client.retry([&] { return authorizer_settings(client); }));
        ASSIGN_OR_RETURN(auto acls, client.retry([&] { return find_acls(client, {}); }));
        if (!settings)
            print_warning(
                "this considers only ACLs: the broker hides super.users and "
                "allow.everyone.if.no.acl.found, which may allow more");
        const rights::Authorizer authorizer(
            settings.value_or(rights::Authorizer::Settings{}),
            std::make_shared<const rights::Acls>(rights::Acls{}.with(std::move(acls))));
        const std::string subject = acl_principal(principal);
        const auto memberships = groups();
        const auto decision =
            authorizer.decide({subject, host, memberships}, *rights::operation(operation),
                              resource.type, resource.name);
        print_decision(subject, resource, decision);
        if (decision.allowed) return base::ok();
        return with_exit_code(Exit::unmet, base::precondition(subject + " is refused" +
                                                              advice(subject, resource, decision)));
    }

    std::vector<std::string> groups() const {
        std::vector<std::string> out;
        out.reserve(member_of.size());
        for (const std::string& name : member_of)
            out.push_back(name.starts_with(rights::kGroupPrefix)
                              ? name
                              : std::string(rights::kGroupPrefix) + name);
        return out;
    }

    void print_decision(const std::string& subject, const rights::Pattern& resource,
                        const rights::Decision& decision) const {
        const std::string action = lower_name(*rights::operation(operation));
        const std::string type = lower_name(resource.type);
        if (common.format == Format::json) {
            const auto acl = decision.acl();
            print_json({{"principal", subject},
                        {"operation", action},
                        {"resource_type", type},
                        {"resource", resource.name},
                        {"host", host},
                        {"groups", groups()},
                        {"allowed", decision.allowed},
                        {"reason", rights::to_string(decision)},
                        {"acl", acl ? cli::json_of(*acl) : nlohmann::ordered_json(nullptr)}});
            return;
        }
        std::printf("%s may%s %s %s %s: %s\n", subject.c_str(), decision.allowed ? "" : " not",
                    action.c_str(), type.c_str(), resource.name.c_str(),
                    rights::to_string(decision).c_str());
        std::fflush(stdout);
        std::fprintf(stderr, "%s\n", assumptions().c_str());
    }

    std::string assumptions() const {
        return "for a client from " + host +
               (rights::AddressRange::parse(host) ? "" : ", which is no IP address") +
               " (--host), in " +
               (member_of.empty() ? "no group" : absl::StrJoin(groups(), " and ")) +
               " (--member-of)";
    }

    /// Suggests how to allow the denied request.
    std::string advice(const std::string& subject, const rights::Pattern& resource,
                       const rights::Decision& decision) const {
        if (decision.acl()) return "\nAn ACL that denies takes precedence; see moldau acl remove.";
        const auto command = controller::allow_command(subject, *rights::operation(operation),
                                                       resource.type, resource.name);
        return command ? "\nTo allow it: " + *command : "";
    }
};

}  // namespace

void add_acl_explain(CLI::App& acl, Chosen& chosen) {
    auto [explain, explain_options] = add_command<AclExplain>(
        acl, chosen, "explain",
        "Say whether a user may do something, and by which rule; exit code 3 if not");
    explain->add_option("PRINCIPAL", explain_options->principal, "The user, or Group:NAME")
        ->required();
    explain->add_option("OPERATION", explain_options->operation, "read, write, describe, …")
        ->required()
        ->transform(with_underscores)
        ->check(acl_operation_validator());
    explain->add_option("--host", explain_options->host, "The address that it comes from")
        ->capture_default_str();
    each_once(explain->add_option("--member-of", explain_options->member_of,
                                  "A group that the user's token names"))
        ->allow_extra_args(false);
    explain_options->resources.add_options(*explain);
    add_common_options(*explain, explain_options->common);
}

}  // namespace cli
