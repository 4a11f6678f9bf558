#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/base/time.h"
#include "common/kafka/messages/common.h"

namespace cli {

/// The flags of `link create`, `alter`, `reverse` and `check`.
struct LinkFlags {
    std::string source;
    std::string source_config;
    std::vector<std::string> topics, excluded_topics, groups, excluded_groups;  // with `*`
    std::string from;
    std::optional<int64_t> rate;
    std::vector<std::string> set;  // KEY=VALUE
};

/// The link's options that the flags stand for. Key stores and certificates are read here, as
/// brokers must not read files that a client names.
base::Result<std::vector<kafka::ConfigValue>> link_options_of(const LinkFlags&,
                                                              base::TimestampMs now);

}  // namespace cli
