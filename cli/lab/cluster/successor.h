#pragma once
#include <string>
#include <vector>

#include "cli/cluster/partition_leaders.h"
#include "cli/lab/cluster/offsets.h"
#include "cli/lab/cluster/watch.h"

namespace lab {

/// A cluster that replaces a lost one.
struct Successor {
    std::vector<Watch::Broker> brokers;
    Offsets ends;  // acknowledged records below them must be there
};

inline base::Result<Successor> describe_successor(cli::KafkaClient& client,
                                                  const std::string& topic) {
    ASSIGN_OR_RETURN(const auto metadata, cli::metadata_of(client, {}));
    ASSIGN_OR_RETURN(const Offsets ends, end_offsets(client, topic));
    return Successor{metadata.brokers, ends};
}

}  // namespace lab
