#pragma once
#include <cstddef>
#include <map>
#include <optional>
#include <vector>

#include "common/metadata/image.h"

namespace moldau::metadata::v1 {
class Record;
}

namespace metadata {

/// A node's static values of the options in common/config/shared_options.h.
struct NodeFile {
    base::Uuid disk;  // distinguishes an edited file from that of a replacement node
    bool is_broker = true;
    config::Configs options = {};

    bool operator==(const NodeFile&) const = default;
};

/// Keeps one node, or its removal, from making the cluster less safe (decision 45). Empty below
/// metadata.version 13.
struct Safeguards {
    /// The entries that apply in place of every node's own; unset until all brokers have reported.
    std::optional<config::Configs> defaults;
    std::map<base::BrokerId, NodeFile> files;
    /// The most brokers that were registered before any unregistration.
    size_t max_brokers = 0;
    /// The log directories of unregistered brokers that still had replicas.
    std::map<base::BrokerId, std::vector<base::Uuid>> former_log_dirs;

    bool operator==(const Safeguards&) const = default;
};

moldau::metadata::v1::Record safeguards_record(const Safeguards&);

}  // namespace metadata
