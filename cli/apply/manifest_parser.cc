#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "cli/apply/fields.h"
#include "cli/apply/manifest.h"
#include "cli/cluster/acls.h"
#include "cli/cluster/quotas.h"
#include "cli/schemas/schema_file.h"
#include "cli/terminal/option_units.h"
#include "cli/terminal/password.h"
#include "common/base/option_text.h"
#include "common/base/text_file.h"
#include "common/config/option_rules.h"
#include "common/config/topic_options.h"
#include "common/metadata/internal_topics.h"
#include "controller/decisions/names.h"

namespace cli::apply {
namespace {

Settings parse_topic_config(const Fields& in) {
    Names known;
    for (const base::Option& option : config::topic_options().all())
        known.emplace_back(option.name);
    in.allow_only(known);
    Settings out;
    for (const base::Option& option : config::topic_options().all()) {
        const std::string& key = option.name;
        if (!in.has(key)) continue;
        if (is_throttle(key)) in.reject(key, "reassignments set and clear " + key + "; remove it");
        const auto text = option.type == base::OptionType::list ? absl::StrJoin(in.texts(key), ",")
                                                                : in.text(key);
        if (!text) continue;
        const std::string value = plain_integer(without_unit(key, *text));
        if (in.check(key, config::check_value(option, value)))
            out[key] = base::normalized(option, value);
    }
    return out;
}

void parse_topic(const Fields& in, Manifest& to) {
    if (in.allow_only({"name", "partitions", "replicationFactor", "config"})) in.require({"name"});
    const auto name = in.text("name");
    if (!name) return;
    if (const auto reason = controller::refused_name(*name)) in.reject("name", *reason);
    if (!metadata::topic_policy(*name).clients_may_manage)
        in.reject("name",
                  "the cluster manages the internal topic " + *name + "; remove this entry");
    TopicSpec topic{.partitions = in.count("partitions"),
                    .replication_factor = in.count("replicationFactor", INT16_MAX)};
    if (const auto config = in.map("config")) topic.config = parse_topic_config(*config);
    in.declare(to.topics, *name, std::move(topic));
}

std::optional<std::string> parse_password(const Fields& in) {
    if (const auto file = in.path("passwordFile")) {
        if (in.has("passwordEnv")) in.reject("", "give passwordFile or passwordEnv, not both");
        const auto password = read_password(*file, "");
        // Not quoted: it may be the password instead of a path.
        if (absl::IsNotFound(password.status()))
            in.reject("passwordFile",
                      "the file that passwordFile names is missing or unreadable; its path is "
                      "relative to this file");
        else if (in.check("passwordFile", password.status())) return *password;
    } else if (const auto variable = in.text("passwordEnv")) {
        const char* value = std::getenv(variable->c_str());
        const std::string_view password = base::trimmed(value != nullptr ? value : "");
        if (!password.empty()) return std::string(password);
        // Not quoted: a shell or a template may have replaced the name with the password.
        in.reject("passwordEnv",
                  "the variable that passwordEnv names is unset or empty; export it");
    }
    return std::nullopt;
}

void parse_user(const Fields& in, Manifest& to) {
    if (in.has("password"))
        return in.reject("password",
                         "this file must not contain passwords; use passwordFile, "
                         "passwordEnv or --password-dir");
    if (in.allow_only({"name", "mechanisms", "passwordFile", "passwordEnv"})) in.require({"name"});
    const auto name = in.text("name");
    if (!name) return;
    const auto mechanisms = in.choices("mechanisms", {"SCRAM-SHA-256", "SCRAM-SHA-512"});
    in.declare(to.users, *name,
               UserSpec{.mechanisms = {mechanisms.begin(), mechanisms.end()},
                        .password = parse_password(in)});
}

std::vector<rights::Pattern> parse_patterns(const Fields& in) {
    const auto kind = in.choice("patternType", {"literal", "prefixed"}).value_or("literal");
    std::vector<rights::Pattern> out;
    for (const auto& [key, type] : kAclResourceKeys) {
        if (type != rights::ResourceType::cluster)
            for (const std::string& name : in.texts(key))
                out.push_back({type, name, *rights::pattern_type(kind)});
        else if (in.choice(key, {"true"}))
            out.push_back({type, std::string(rights::kClusterName), *rights::pattern_type(kind)});
    }
    if (out.empty())
        in.reject("", "this ACL needs a resource, such as 'topic: NAME' or 'cluster: true'");
    return out;
}

std::set<rights::Operation> parse_operations(const Fields& in) {
    std::vector<std::string> names;
    for (auto code = static_cast<int>(rights::Operation::all);
         code <= static_cast<int>(rights::Operation::two_phase_commit); ++code)
        names.push_back(lower_name(static_cast<rights::Operation>(code)));
    std::set<rights::Operation> out;
    for (const std::string& name : in.choices("operations", Names(names.begin(), names.end())))
        out.insert(*rights::operation(name));
    return out;
}

void parse_acl(const Fields& in, Manifest& to) {
    Names known{"principal", "operations", "patternType", "permission", "host"};
    for (const auto& [key, type] : kAclResourceKeys) known.emplace_back(key);
    if (!in.allow_only(known) || !in.require({"principal", "operations"})) return;
    const std::string written = in.text("principal").value_or("");
    // Clusters store principals of any type, and an export must keep them.
    const auto principal =
        written.find(':') == std::string::npos ? acl_principal(written) : written;
    const std::string host = in.text("host").value_or("*");
    const auto permission = in.choice("permission", {"allow", "deny"}).value_or("allow");
    const auto operations = parse_operations(in);
    for (const rights::Pattern& pattern : parse_patterns(in))
        for (const rights::Operation operation : operations) {
            const rights::Acl acl{pattern, principal, host, operation,
                                  *rights::permission(permission)};
            if (const auto reason = rights::creation_error(acl); !reason.empty())
                return in.reject("", reason);
            to.acls.emplace(acl, in.source());
        }
}

void parse_quota(const Fields& in, Manifest& to) {
    Names known;
    rights::QuotaEntity entity;
    for (const auto& [key, part] : kQuotaEntityKeys) {
        known.emplace_back(key);
        if (const auto name = in.text(key)) entity.*part = name == kDefaultEntity ? "" : *name;
    }
    QuotaSpec quota;
    for (size_t i = 0; i < rights::kQuotas; ++i) {
        const std::string key(known.emplace_back(rights::name(static_cast<rights::Quota>(i))));
        const auto text = in.text(key);
        if (!text) continue;
        double& limit = quota.limits[key];
        const auto number = without_unit(key.ends_with("_byte_rate") ? ".bytes" : "", *text);
        if (!absl::SimpleAtod(plain_integer(number), &limit) || !std::isfinite(limit) || limit <= 0)
            in.reject(key,
                      fmt::format(
                          "'{}' must be a positive number, and a whole one before a unit, not '{}'",
                          key, *text));
    }
    if (!in.allow_only(known)) return;
    if (entity == rights::QuotaEntity() || quota.limits.empty())
        return in.reject(
            "", "a quota needs user, clientId or ip, and a limit such as producer_byte_rate");
    const auto canonical = quota_entity(quota_parts(entity));
    if (in.check("", canonical.status())) in.declare(to.quotas, *canonical, std::move(quota));
}

Names version_keys() { return {"file", "schema", "type", "references", "metadata", "ruleSet"}; }

base::Result<RegisteredSchema> parse_schema_text(const Fields& in) {
    auto type = registry::type_named(in.choice("type", {"AVRO", "PROTOBUF", "JSON"}).value_or(""));
    if (in.has("file") == in.has("schema")) return base::invalid("give either 'file' or 'schema'");
    if (const auto file = in.path("file")) return read_schema_file(*file, type);
    const auto text = in.text("schema");
    if (!text) return RegisteredSchema();  // already reported
    ASSIGN_OR_RETURN(type, type ? *type : detect_schema_type(*text));
    return RegisteredSchema{.type = *type, .text = *text};
}

std::string parse_json_object(const Fields& in, const std::string& key) {
    const auto text = in.text(key);
    if (text && !registry::remote::parse_response(*text).value_or(Json()).is_object())
        in.reject(key, "'" + key + "' must be the text of a JSON object");
    return text.value_or("");
}

VersionSpec parse_version(const Fields& in, const std::string& subject) {
    const auto parsed = parse_schema_text(in);
    if (!parsed.ok())
        in.reject("file",
                  absl::StrReplaceAll(base::message(parsed.status()), {{"--type", "type:"}}));
    RegisteredSchema schema = parsed.value_or(RegisteredSchema());
    schema.name = {subject, in.count("version").value_or(registry::kLatest)};
    schema.metadata = parse_json_object(in, "metadata");
    schema.rule_set = parse_json_object(in, "ruleSet");
    for (const Fields& reference : in.maps("references"))
        if (reference.allow_only({"name", "subject", "version"}) &&
            reference.require({"name", "subject"}))
            schema.references.push_back({reference.text("name").value_or(""),
                                         reference.text("subject").value_or(""),
                                         reference.count("version").value_or(registry::kLatest)});
    return {in.source(), std::move(schema)};
}

std::vector<VersionSpec> parse_versions(const Fields& in, const std::string& subject) {
    Names known = version_keys();
    const bool has_own = std::ranges::any_of(known, [&](auto key) { return in.has(key); });
    known.emplace_back("version");
    std::vector<VersionSpec> out;
    int32_t previous = 0;
    for (const Fields& version : in.maps("versions")) {
        if (!version.allow_only(known)) continue;
        const int32_t number =
            out.emplace_back(parse_version(version, subject)).schema.name.version;
        if (number != registry::kLatest && std::exchange(previous, number) >= number)
            version.reject("version", "list each version once, and the oldest first");
    }
    if (has_own) out.push_back(parse_version(in, subject));
    return out;
}

Settings parse_subject_config(const Fields& in) {
    Names levels;
    for (int i = 0; i <= static_cast<int>(registry::Compatibility::full_transitive); ++i)
        levels.push_back(registry::name(static_cast<registry::Compatibility>(i)));
    Settings out;
    if (const auto level = in.choice("compatibility", levels))
        out["compatibility"] = Json(*level).dump();
    if (const auto policy = in.choice("compatibilityPolicy", {"STRICT", "LENIENT"}))
        out["compatibilityPolicy"] = Json(*policy).dump();
    if (const auto flag = in.choice("normalize", {"true", "false"})) out["normalize"] = *flag;
    return out;
}

void parse_schema_entry(const Fields& in, Manifest& to) {
    Names known = version_keys();
    known.insert(known.begin(),
                 {"subject", "compatibility", "compatibilityPolicy", "normalize", "versions"});
    if (!in.allow_only(known) || !in.require({"subject"})) return;
    const auto written = in.text("subject");
    if (!written) return;
    const auto scope = written == scope_name("") ? std::string() : parse_subject(*written);
    if (!in.check("subject", scope.status())) return;
    SubjectSpec subject{.config = parse_subject_config(in), .versions = parse_versions(in, *scope)};
    if (subject.config.empty() && subject.versions.empty())
        in.reject("", "this subject needs 'file', 'schema', 'versions' or 'compatibility'");
    in.declare(to.subjects, *scope, std::move(subject));
}

void parse_document(const Fields& in, Manifest& to) {
    if (in.has("apiVersion") || in.has("kind"))
        return in.reject("",
                         "this is a Kubernetes-style resource, not a file for moldau apply; to "
                         "see the format, run moldau export");
    in.allow_only({"topics", "users", "acls", "quotas", "schemas"});
    const auto parse_list = [&](const char* section, auto parse_entry) {
        const std::vector<Fields> entries = in.maps(section);
        if (in.has(section) && entries.empty()) to.empty_lists.emplace(section, in.source(section));
        for (const Fields& entry : entries) parse_entry(entry, to);
    };
    parse_list("topics", parse_topic);
    parse_list("users", parse_user);
    parse_list("acls", parse_acl);
    parse_list("quotas", parse_quota);
    parse_list("schemas", parse_schema_entry);
}

}  // namespace

void parse_manifest(std::string_view text, const std::string& file, Manifest& to,
                    Problems& problems) {
    const auto documents = yaml::parse(text, file);
    if (!problems.check("", documents.status())) return;
    if (documents->empty()) to.empty_files.push_back(file);
    for (const yaml::NodePtr& document : *documents)
        parse_document({*document, file, problems}, to);
}

}  // namespace cli::apply
