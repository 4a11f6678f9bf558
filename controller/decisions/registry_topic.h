#pragma once
#include <optional>

#include "common/config/dynamic_configs.h"
#include "common/kafka/errors.h"
#include "common/metadata/image.h"

/// Guards the topic of the schema registry: there is at most one, and it keeps its records.
namespace controller {

/// The error for a new topic with these configs, if they mark it as the registry's and it can't be.
std::optional<kafka::Error> registry_creation_error(const metadata::Image&, const config::Configs&);

/// The error for a change of a topic's configs that would mark it as the registry's, or that would
/// endanger the registry's records.
std::optional<kafka::Error> registry_configs_error(const config::Configs& before,
                                                   const config::Configs& after);

/// The error for deleting the topic or adding partitions, if it is the registry's. Brokers reject
/// that too, but only once they know the topic.
std::optional<kafka::Error> registry_change_error(const metadata::Topic&);

bool has_schema_validation(const config::Configs&);

/// The error for a topic's configs that switch schema validation on while an older broker, which
/// would accept any record, may still lead its partitions.
std::optional<kafka::Error> schema_validation_error(const metadata::Image&, const config::Configs&);

}  // namespace controller
