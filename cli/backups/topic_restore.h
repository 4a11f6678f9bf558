#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "cli/cluster/topics.h"
#include "services/backup/reader.h"

namespace cli {

/// One topic of a backup, and the topic of a running cluster that gets its committed records.
struct TopicRestore {
    backup::TopicIndex index;
    uint64_t bytes = 0;
    NewTopic topic;  // with the options that it has in the end

    /// Fails if the backup lacks `name`, or the cluster has `new_name`. `overrides` are topic
    /// options, as KEY=VALUE. Changes nothing.
    static base::Result<TopicRestore> plan(backup::Objects&, const backup::Manifest&, KafkaClient&,
                                           const std::string& name, const std::string& new_name,
                                           const std::vector<std::string>& overrides);
    /// Returns the number of records.
    base::Result<int64_t> run(backup::Objects&, const Common&, const backup::OnBytes&) const;
};

}  // namespace cli
