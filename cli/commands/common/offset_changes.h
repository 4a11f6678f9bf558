#pragma once
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "cli/cluster/offsets.h"
#include "cli/terminal/command.h"

// Code shared by `group seek` and `topic trim`.
namespace cli {

struct OffsetChange {
    std::string to;
    std::vector<int32_t> partitions;
    bool dry_run = false;
    bool yes = false;

    /// A change needs all selected partitions, and waits for their leaders. A dry run doesn't.
    base::Result<OffsetListing> resolve(KafkaClient& client, const std::vector<Topic>& topics,
                                        Position position) const;
};

/// --to, --partition, --dry-run and --yes.
void add_offset_change_options(CLI::App& command, OffsetChange& to, const std::string& yes_help);

/// Prints objects that begin with "topic" and "partition", in that order: as JSON, or as a table
/// with a column for each key, in which null is "-".
void print_partition_rows(Format format, std::vector<std::string> head,
                          nlohmann::ordered_json rows);

/// Fails if the preview lacks a partition.
base::Status finish_dry_run(const OffsetListing& listing);

}  // namespace cli
