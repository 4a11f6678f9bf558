#pragma once
#include <optional>

#include "broker/settings.h"
#include "kafka/errors.h"
#include "kafka/messages/alter_configs.h"
#include "kafka/messages/create_topics.h"
#include "kafka/messages/incremental_alter_configs.h"
#include "metadata/image.h"

/// The audit topic and its configs.
namespace broker::audit {

/// audit.enable.
bool enabled(const Settings&);

kafka::CreateTopicsRequest create_topic_request(const Settings&, const metadata::Image&);
/// Sets the topic's configs as this broker's options say. Nothing if it has them.
std::optional<kafka::IncrementalAlterConfigsRequest> update_configs_request(const Settings&,
                                                                            const metadata::Image&);

/// Why no client may make this change; nothing for other resources than the audit topic.
std::optional<kafka::Error> why_configs_fixed(
    const kafka::AlterConfigsRequest::AlterConfigsResource&);
std::optional<kafka::Error> why_configs_fixed(
    const kafka::IncrementalAlterConfigsRequest::AlterConfigsResource&);

}  // namespace broker::audit
