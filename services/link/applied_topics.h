// Finds out which of the changes of topics that a link requested have been applied.
#pragma once
#include <vector>

#include "common/kafka/messages/create_partitions.h"
#include "common/kafka/messages/create_topics.h"
#include "common/kafka/messages/incremental_alter_configs.h"
#include "common/kafka/messages/sync_link.h"
#include "common/metadata/link.h"

namespace links {

/// The requests by which a client would have made the changes.
struct AppliedTopics {
    kafka::CreateTopicsRequest created = {};
    kafka::CreatePartitionsRequest grown = {};
    kafka::IncrementalAlterConfigsRequest altered = {};
};

/// Compares the metadata from before the request with that after it.
AppliedTopics applied_topics(const metadata::Image& before, const metadata::Image& after,
                             const metadata::Link&,
                             const std::vector<kafka::SyncLinkRequest::Topic>& requested);

}  // namespace links
