#include "controller/decisions/configs.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_join.h"
#include "common/base/option_text.h"
#include "common/config/balancer_options.h"
#include "common/config/broker_options.h"
#include "common/config/group_options.h"
#include "common/config/group_settings.h"
#include "common/config/option_rules.h"
#include "common/config/tenant_options.h"
#include "common/config/topic_options.h"
#include "common/kafka/config_operation.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/link.h"
#include "common/metadata/records.h"
#include "controller/decisions/elections.h"
#include "controller/decisions/rebalance.h"
#include "controller/decisions/registry_topic.h"
#include "controller/decisions/security.h"
#include "controller/decisions/shared_defaults.h"
#include "controller/decisions/tenant_limits.h"
#include "controller/decisions/tiers.h"

namespace controller {

namespace {

using config::Configs;
using kafka::Error;
using kafka::ErrorCode;

constexpr int8_t kTopicResource = 2;
constexpr int8_t kBrokerResource = 4;
constexpr int8_t kGroupResource = 32;
constexpr size_t kLongestValue = 32 * 1024;

using Operation = kafka::ConfigOperation;

/// One change of one config, in the form that both requests have in common.
struct ConfigChange {
    std::string name;
    int8_t operation;
    std::optional<std::string> value;
};

/// A resource that may have configs, and what is set of it.
struct Resource {
    int8_t type = 0;
    std::string name;
    base::BrokerId broker = metadata::kNoBroker;  // of that type
    Configs now;
};

Error invalid_config(std::string why) { return {ErrorCode::invalid_config, std::move(why)}; }
Error invalid_request(std::string why) { return {ErrorCode::invalid_request, std::move(why)}; }

/// Groups need not be there: what is set of one holds once it is.
kafka::Outcome<Resource> find_group(const State& state, const std::string& name) {
    if (name.empty()) return invalid_request("no group is named");
    if (!metadata::group_configs_served(state.image))
        return needs_level("Configs of groups", metadata::kLevelWithGroupConfigs);
    return Resource{kGroupResource, name, metadata::kNoBroker, state.image.group_configs(name)};
}

kafka::Outcome<Resource> find(const State& state, int8_t type, const std::string& name) {
    if (type == kTopicResource) {
        if (!state.image.topic(name))
            return Error{ErrorCode::unknown_topic_or_partition, "there is no topic " + name};
        return Resource{type, name, metadata::kNoBroker, state.image.topic_configs(name)};
    }
    if (type == kGroupResource) return find_group(state, name);
    if (type != kBrokerResource)
        return invalid_request("configs of resource type " + std::to_string(type) +
                               " can't be changed");
    const auto id = metadata::parse_broker(name);
    if (!id) return invalid_request("a broker is named by its number, not " + name);
    if (*id != metadata::kNoBroker && !state.image.broker(*id))
        return Error{ErrorCode::broker_id_not_registered, "broker " + name + " is not registered"};
    return Resource{type, name, *id, state.image.broker_configs(*id)};
}

/// What the option would be if nothing were said of this resource, for lists that grow from there.
std::string in_force(const State& state, const Resource& r, const std::string& name) {
    if (auto it = r.now.find(name); it != r.now.end()) return it->second;
    if (r.type == kGroupResource) return config::group_options().find(name)->fallback.value_or("");
    auto view = state.configs();
    auto entry = r.type == kTopicResource ? view.topic(Configs{}, name) : view.broker(name);
    return entry.value.value_or("");
}

/// The value as it is to be stored.
kafka::Outcome<std::string> checked(const base::Option& option, const std::string& value) {
    if (value.size() > kLongestValue)
        return invalid_config(option.name + " is longer than " + std::to_string(kLongestValue));
    if (const auto taken = config::check_value(option, value); !taken.ok())
        return invalid_config(base::message(taken));
    return normalized(option, value);
}

/// As Kafka words it, which some clients look at. `of`: "topic ".
Error unknown_config(const std::string& of, const base::OptionTable& known,
                     const std::string& name) {
    const auto nearest = known.nearest(name);
    return invalid_config("Unknown " + of + "config name: " + name.substr(0, 100) +
                          (nearest.empty() ? "" : "; did you mean " + nearest + "?"));
}

kafka::Outcome<const base::Option*> option_in(const std::string& of, const base::OptionTable& known,
                                              const std::string& name) {
    const base::Option* option = known.find(name);
    if (option == nullptr) return unknown_config(of, known, name);
    return option;
}

kafka::Outcome<const base::Option*> topic_option(const std::string& name) {
    return option_in("topic ", config::topic_options(), name);
}

/// What Kafka takes at run time is taken, with or without effect. `all`: for all brokers.
kafka::Outcome<const base::Option*> broker_option(const std::string& name, bool all) {
    const base::Option* option = config::find_broker_option(name);
    if (option == nullptr) {
        const auto foreign = config::foreign_key(name);
        if (foreign.answer == config::Foreign::Answer::unknown)
            return unknown_config("", config::broker_options(), name);
        if (foreign.answer == config::Foreign::Answer::refused)
            return invalid_request(name + " is not supported: " + foreign.why);
    }
    if (option == nullptr || option->scope == base::OptionScope::fixed)
        return invalid_request("Cannot update these configs dynamically: [" + name +
                               "]. It can only be changed by a restart");
    if (all && option->scope != base::OptionScope::cluster)
        return invalid_request(name + " can only be changed for one broker at a time");
    if (!all && config::is_tenant_option(name))
        return invalid_request(name + " is enforced by the controller, so set it for all brokers");
    return option;
}

kafka::Outcome<const base::Option*> option_of(const Resource& r, const std::string& name) {
    if (r.type == kTopicResource) return topic_option(name);
    if (r.type == kGroupResource) return option_in("group ", config::group_options(), name);
    return broker_option(name, r.broker == metadata::kNoBroker);
}

/// Applies one change to `next`.
std::optional<Error> apply(const State& state, const Resource& r, const ConfigChange& c,
                           Configs& next) {
    const auto operation = static_cast<Operation>(c.operation);
    if (c.operation < 0 || c.operation > 3)
        return invalid_request("there is no config operation " + std::to_string(c.operation));
    if (operation == Operation::remove) {
        next.erase(c.name);
        return std::nullopt;
    }
    const auto option = option_of(r, c.name);
    if (!option) return option.error();
    if (!c.value) return invalid_request(c.name + " has no value");
    std::string value = *c.value;
    if (operation != Operation::set) {
        if ((*option)->type != base::OptionType::list)
            return invalid_config(std::string("Can't ") +
                                  (operation == Operation::append ? "APPEND" : "SUBTRACT") +
                                  " to key " + c.name + " because its type is not LIST.");
        auto words = base::split_list(in_force(state, r, c.name));
        for (const auto& word : base::split_list(*c.value)) {
            std::erase(words, word);
            if (operation == Operation::append) words.push_back(word);
        }
        value = absl::StrJoin(words, ",");
    }
    auto stored = checked(**option, value);
    if (!stored) return stored.error();
    if (r.type == kGroupResource)
        if (const auto valid = config::check_group_config(state.configs(), c.name, *stored);
            !valid.ok())
            return invalid_config(base::message(valid));
    next.insert_or_assign(c.name, *std::move(stored));
    return std::nullopt;
}

/// The topic's own value, or the default: also where only another version can read it.
int64_t int_or(const Configs& configs, const std::string& name) {
    const base::Option& option = *config::topic_options().find(name);
    const auto it = configs.find(name);
    if (it != configs.end())
        if (const auto own = parse(option, it->second); own.ok()) return std::get<int64_t>(*own);
    return std::get<int64_t>(*parse(option, *option.fallback));
}

/// Whether a topic's configs go together.
std::optional<Error> check_together(const Configs& configs) {
    if (int_or(configs, "min.compaction.lag.ms") > int_or(configs, "max.compaction.lag.ms"))
        return invalid_config("min.compaction.lag.ms is larger than max.compaction.lag.ms");
    return std::nullopt;
}

/// Whether a broker would refuse every connection, even the one that could undo the change.
bool locks_out_clients(const Configs& configs) {
    const auto value = [&](const char* name) {
        const auto found = configs.find(name);
        return found == configs.end() ? std::string() : found->second;
    };
    return value("max.connections") == "0" || (value("max.connections.per.ip") == "0" &&
                                               value("max.connections.per.ip.overrides").empty());
}

v1::Record config_record_of(const Resource& r, const std::string& key,
                            const std::optional<std::string>& value) {
    if (r.type == kTopicResource) return metadata::topic_config_record(r.name, key, value);
    if (r.type == kGroupResource) return metadata::group_config_record(r.name, key, value);
    return metadata::broker_config_record(r.broker, key, value);
}

/// The configs that the cluster has set for itself. A tool that replaces a resource's configs does
/// not know them, and must not call off a removal or a pause, or let committed offsets expire.
Configs cluster_state_in(const Resource& r) {
    Configs out;
    const auto keep = [&](std::string_view name) {
        if (const auto found = r.now.find(name); found != r.now.end()) out.insert(*found);
    };
    for (const char* name :
         {config::broker_leaving, config::broker_stop_approved, config::balancer_enable})
        keep(name);
    if (r.type == kTopicResource)
        for (const auto& created_with : metadata::topic_policy(r.name).configs)
            keep(created_with.name);
    return out;
}

bool uses_files(const ConfigChange& change) {
    return static_cast<Operation>(change.operation) == Operation::use_files;
}

kafka::Outcome<Records> changed_to_files(const State& state, const Resource& r,
                                         const std::vector<ConfigChange>& changes) {
    if (r.type != kBrokerResource || r.broker != metadata::kNoBroker ||
        !std::ranges::all_of(changes, uses_files))
        return invalid_request(
            "the files' values can be used only for all brokers, and with no other change");
    Configs values;
    for (const auto& c : changes) values[c.name] = c.value.value_or("");
    return forget_departed_values(state, values);
}

/// The records for one resource; `replace`: what the changes don't name is removed.
kafka::Outcome<Records> changed(const State& state, int8_t type, const std::string& name,
                                const std::vector<ConfigChange>& changes, bool replace) {
    auto resource = find(state, type, name);
    if (!resource) return resource.error();
    if (std::ranges::any_of(changes, uses_files))
        return changed_to_files(state, *resource, changes);
    Configs next = replace ? cluster_state_in(*resource) : resource->now;
    std::set<std::string_view> seen;
    for (const auto& c : changes) {
        if (!seen.insert(c.name).second) return invalid_request("duplicate config " + c.name);
        if (auto e = apply(state, *resource, c, next)) return *e;
    }
    if (resource->type == kTopicResource) {
        if (auto e = check_together(next)) return *e;
        if (auto e = registry_configs_error(resource->now, next)) return *e;
        if (auto e = schema_validation_error(state.image, next)) return *e;
        if (auto e = tiering_error(state, name, next)) return *e;
        // A link's copy must follow its source.
        if (!metadata::is_read_only_copy(*state.image.topic(name)))
            if (auto e = config_limit_error(state, name, resource->now, next)) return *e;
    }
    if (resource->type == kBrokerResource)
        if (auto e = contradictory_limits_error(next)) return *e;
    if (locks_out_clients(next) && !locks_out_clients(resource->now))
        return invalid_request(
            "this would lock out all clients: max.connections must be above 0, and so must "
            "max.connections.per.ip unless max.connections.per.ip.overrides is set with it");

    Records records;
    for (const auto& [key, value] : next)
        if (auto it = resource->now.find(key); it == resource->now.end() || it->second != value)
            records.push_back(config_record_of(*resource, key, value));
    for (const auto& [key, value] : resource->now)
        if (!next.contains(key)) records.push_back(config_record_of(*resource, key, std::nullopt));
    return records;
}

std::vector<ConfigChange> changes_of(const kafka::AlterConfigsRequest::AlterConfigsResource& r) {
    std::vector<ConfigChange> out;
    for (const auto& c : r.configs) out.push_back({c.name, 0, c.value});
    return out;
}
std::vector<ConfigChange> changes_of(
    const kafka::IncrementalAlterConfigsRequest::AlterConfigsResource& r) {
    std::vector<ConfigChange> out;
    for (const auto& c : r.configs) out.push_back({c.name, c.config_operation, c.value});
    return out;
}

template <class Response, class Request>
Decision<Response> decide_configs(const State& state, const Request& request, bool replace) {
    Decision<Response> d;
    std::map<std::pair<int8_t, std::string>, int> count;
    for (const auto& r : request.resources) ++count[{r.resource_type, r.resource_name}];
    // Groups need not be there, so that a request could name any number of them.
    const bool too_many = std::ranges::count_if(count, [](const auto& named) {
                              return named.first.first == kGroupResource;
                          }) > static_cast<ptrdiff_t>(max_changes);
    std::set<std::pair<int8_t, std::string>> answered;
    for (const auto& r : request.resources) {
        if (!answered.emplace(r.resource_type, r.resource_name).second) continue;
        auto& row = d.response.responses.emplace_back();
        row.resource_type = r.resource_type;
        row.resource_name = r.resource_name;
        row.error_message.reset();
        kafka::Outcome<Records> records =
            count[{r.resource_type, r.resource_name}] > 1
                ? invalid_request("duplicate resource in the request")
            : too_many && r.resource_type == kGroupResource
                ? too_many_changes()
                : changed(state, r.resource_type, r.resource_name, changes_of(r), replace);
        if (!records) {
            row.error_code = records.error().code;
            row.error_message = records.error().message;
            continue;
        }
        if (request.validate_only) continue;
        for (auto& record : *records) d.records.push_back(std::move(record));
    }
    const auto changes = [&](std::string_view option) {
        return std::ranges::any_of(
            d.records, [&](const v1::Record& r) { return r.config().name() == option; });
    };
    if (changes("min.insync.replicas") || changes("unclean.leader.election.enable"))
        review_partitions(state, d.records);
    if (changes(config::kDrained)) follow_drains(state, d.records);
    return d;
}

}  // namespace

Decision<kafka::AlterConfigsResponse> alter_configs(const State& state,
                                                    const kafka::AlterConfigsRequest& request) {
    return decide_configs<kafka::AlterConfigsResponse>(state, request, true);
}

Decision<kafka::IncrementalAlterConfigsResponse> incremental_alter_configs(
    const State& state, const kafka::IncrementalAlterConfigsRequest& request) {
    return decide_configs<kafka::IncrementalAlterConfigsResponse>(state, request, false);
}

kafka::Outcome<Configs> new_topic_configs(Configs configs) {
    for (auto& [name, value] : configs) {
        const auto option = topic_option(name);
        if (!option) return option.error();
        auto stored = checked(**option, value);
        if (!stored) return stored.error();
        value = *std::move(stored);
    }
    if (auto e = check_together(configs)) return *e;
    return configs;
}

}  // namespace controller
