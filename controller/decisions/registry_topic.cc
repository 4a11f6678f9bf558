#include "controller/decisions/registry_topic.h"

#include <string>

#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "controller/decisions/security.h"

namespace controller {

namespace {

std::optional<std::string_view> own_value(const config::Configs& configs, std::string_view name) {
    const auto found = configs.find(name);
    if (found == configs.end()) return std::nullopt;
    return found->second;
}

}  // namespace

std::optional<kafka::Error> registry_creation_error(const metadata::Image& image,
                                                    const config::Configs& configs) {
    if (!metadata::has_registry_marker(configs)) return std::nullopt;
    if (!metadata::schema_registry_served(image))
        return needs_level("Schemas", metadata::kLevelWithSchemaRegistry);
    if (const auto existing = image.registry_topic())
        return kafka::Error{kafka::ErrorCode::topic_already_exists,
                            "the schema registry already has the topic " + existing->name};
    return std::nullopt;
}

std::optional<kafka::Error> registry_configs_error(const config::Configs& before,
                                                   const config::Configs& after) {
    constexpr auto violation = kafka::ErrorCode::policy_violation;
    if (!metadata::has_registry_marker(before)) {
        if (!metadata::has_registry_marker(after)) return std::nullopt;
        return kafka::Error{violation, std::string(metadata::registry_marker_is_reserved)};
    }
    for (const auto& fixed : metadata::registry_topic.configs)
        if (own_value(before, fixed.name) != own_value(after, fixed.name))
            return kafka::Error{violation, std::string(fixed.name) +
                                               " of the schema registry's topic can't be changed"};
    if (has_schema_validation(after))
        return kafka::Error{violation, "the schema registry's own records have no schema ids"};
    if (own_value(after, "errors.deadletterqueue.group.enable") == "true")
        return kafka::Error{violation, "the schema registry's topic can't hold dead letters"};
    return std::nullopt;
}

std::optional<kafka::Error> registry_change_error(const metadata::Topic& topic) {
    if (!metadata::is_registry_topic(topic)) return std::nullopt;
    return kafka::Error{kafka::ErrorCode::invalid_topic_exception,
                        "internal topics are managed by the cluster itself"};
}

bool has_schema_validation(const config::Configs& configs) {
    for (const char* name : {"confluent.key.schema.validation", "confluent.value.schema.validation",
                             "key.schema.validation.strict", "value.schema.validation.strict"})
        if (own_value(configs, name) == "true") return true;
    return false;
}

std::optional<kafka::Error> schema_validation_error(const metadata::Image& image,
                                                    const config::Configs& configs) {
    if (metadata::schema_registry_served(image) || !has_schema_validation(configs))
        return std::nullopt;
    return needs_level("Topics with schema validation", metadata::kLevelWithSchemaRegistry);
}

}  // namespace controller
