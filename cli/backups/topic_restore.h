#pragma once
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "cli/cluster/topics.h"
#include "services/backup/reader.h"

namespace cli {

/// One topic of a backup, and the topic of a running cluster that gets its committed records.
struct TopicRestore {
    struct Source {
        backup::Objects& objects;
        const backup::Manifest& manifest;
        bool accepts_gaps = false;
    };
    struct Result {
        int64_t records = 0;
        std::set<std::string> gaps;
    };

    std::string name;  // in the backup
    backup::TopicIndex index;
    uint64_t bytes = 0;
    NewTopic topic;  // with the options that it has in the end

    /// Fails if the backup lacks `name`, or the cluster has `new_name`. `overrides` are topic
    /// options, as KEY=VALUE. Changes nothing.
    static base::Result<TopicRestore> plan(backup::Objects&, const backup::Manifest&, KafkaClient&,
                                           const std::string& name, const std::string& new_name,
                                           const std::vector<std::string>& overrides);
    base::Result<Result> run(const Source&, const Common&, const backup::OnBytes&) const;
};

}  // namespace cli
