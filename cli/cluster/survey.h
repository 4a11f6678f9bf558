#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/client/access.h"
#include "cli/client/socket.h"
#include "cli/cluster/quorum.h"
#include "common/kafka/messages/backups.h"
#include "common/kafka/messages/describe_cluster.h"

namespace cli {

/// A broker that was asked by itself, and what it says of the cluster.
struct Witness {
    Endpoint address;
    std::string silence;  // why it did not answer; empty: it did
    kafka::DescribeClusterResponse cluster;
    std::optional<Quorum> quorum;  // nothing: it knows no active controller
    bool quorum_known = true;      // false: brokers of its kind know no quorum
    bool mixed = false;            // its controller listener takes connections without TLS too
    std::vector<std::string> certificate_warnings = {};
    std::string lost_majority = {};  // the cause and the remedy, if it knows of one
    base::Result<kafka::DescribeBackupsResponse> backups = kafka::DescribeBackupsResponse();

    bool answers() const { return silence.empty(); }
};

/// What brokers say that were asked one by one: they may differ, and some may say nothing.
struct Survey {
    std::vector<Witness> witnesses;

    /// The one that knows the newest controller; null: nobody answers.
    const Witness* best() const;
    /// By its address, under any name; null: it was not asked.
    const Witness* at(const Endpoint&) const;
};

/// Asks each of `named`, all at once, and then those brokers in service that they know besides.
/// Each of the two rounds takes `patience` at most.
Survey survey(const std::vector<Endpoint>& named, const Access& access,
              std::chrono::milliseconds patience);

}  // namespace cli
