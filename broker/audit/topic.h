#pragma once
#include <optional>

#include "broker/settings.h"
#include "common/kafka/errors.h"
#include "common/kafka/messages/alter_configs.h"
#include "common/kafka/messages/create_topics.h"
#include "common/kafka/messages/incremental_alter_configs.h"
#include "common/metadata/image.h"

/// The audit topic and its configs.
namespace broker::audit {

/// audit.enable.
bool enabled(const Settings&);

kafka::CreateTopicsRequest create_topic_request(const Settings&, const metadata::Image&);
/// A request that aligns the topic's configs with this broker's options; nullopt if they match.
std::optional<kafka::IncrementalAlterConfigsRequest> update_configs_request(const Settings&,
                                                                            const metadata::Image&);

/// The error for a client that alters the audit topic's configs; nullopt for other resources.
std::optional<kafka::Error> why_configs_fixed(
    const kafka::AlterConfigsRequest::AlterConfigsResource&);
std::optional<kafka::Error> why_configs_fixed(
    const kafka::IncrementalAlterConfigsRequest::AlterConfigsResource&);

}  // namespace broker::audit
