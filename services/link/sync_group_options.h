// Decides which of a group's options at the source are set here.
#pragma once
#include <string>
#include <vector>

#include "common/config/view.h"
#include "common/kafka/messages/incremental_alter_configs.h"
#include "services/link/notes.h"
#include "services/link/sync_topics.h"

namespace links {

/// Sets the options that the source sets for the group itself. It removes none, as the metadata
/// does not record which ones a link has set. Those that this cluster would reject are added to
/// `left_out`, because one of them would fail all others.
std::vector<kafka::IncrementalAlterConfigsRequest::AlterableConfig> group_option_changes(
    const config::ConfigView& here, const std::string& group, const SourceConfigs& source,
    Notes& left_out);

}  // namespace links
