#pragma once
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/cluster/describe.h"
#include "cli/cluster/groups.h"
#include "cli/links/link_requests.h"

// The facts that `moldau link check` judges. An empty optional could not be read.
namespace cli {

struct SourceSurvey {
    struct Topic {
        std::string name;
        int64_t partitions = 0;
        int64_t records = 0;             // offsets
        std::optional<int64_t> bytes{};  // on the leaders
        std::vector<Config> options{};   // those that are set for the topic itself
        std::string error{};             // why a link can't read it
        bool old_format = false;         // its first copied batch has message format 0 or 1
        std::optional<int64_t> delete_retention_ms{};  // if it is compacted
        int64_t replicas = 0;
        std::vector<Config> inherited{};   // the options that it has from the brokers
        bool hanging_transaction = false;  // open for longer than Kafka allows by default
    };

    std::string cluster_id;
    int64_t brokers = 0;
    std::vector<Topic> topics;               // only those that the link would copy
    std::vector<ListedGroup> groups;         // that match the link's patterns, of any type
    std::vector<std::string> hidden_groups;  // patterns that the user may not describe
    std::optional<std::vector<Config>> broker_options;  // of one broker, without defaults
    std::optional<int64_t> acls, scram_users;
    std::optional<int64_t> bytes_per_second;  // of a short read by this process
    UnlistedTopics unlisted_topics{};
    std::vector<std::string> reserved_topics{};  // match a pattern, but begin with "__"
};

struct TargetSurvey {
    std::string cluster_id;
    int64_t brokers = 0;
    std::set<std::string> topics;
    int64_t replication_factor = 1;  // the default
    bool has_authorizer = false;
    std::optional<int64_t> free_bytes;
    std::vector<Config> broker_options{};
};

/// The timeout of `common` limits each step. Shows its progress.
base::Result<SourceSurvey> survey_source(KafkaClient&, const config::LinkSettings&, const Common&);
base::Result<TargetSurvey> survey_target(KafkaClient&);

}  // namespace cli
