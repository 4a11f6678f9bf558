#pragma once
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "cli/cluster/features.h"
#include "cli/cluster/health.h"

namespace cli {

/// The facts that `cluster check` and `cluster bundle` read from a cluster. A part that could not
/// be read has the error.
struct Inspection {
    using Options = std::map<std::string, Config, std::less<>>;  // by name

    struct Broker {
        int32_t id = 0;
        std::string host;
        std::optional<std::string> rack = {};
        base::Result<Options> options = Options();  // includes config/pseudo_options.h
        base::Result<Json> log_dirs = Json::array();
    };
    struct Topic {
        kafka::MetadataResponse::MetadataResponseTopic metadata;
        /// It is 0 if neither the controller nor the options tell it.
        int64_t min_isr = 1;
        /// These are its own options, and those that the checklist reads.
        base::Result<Options> options = Options();
    };

    Health health;
    base::Result<std::vector<Broker>> brokers = std::vector<Broker>();
    /// Without an active controller, these are the last that a broker has learned.
    base::Result<std::vector<Topic>> topics = std::vector<Topic>();
    base::Result<Quorum> quorum = Quorum();
    base::Result<std::vector<Feature>> features = std::vector<Feature>();
    base::Result<BalanceStatus> balance = BalanceStatus();
    base::Result<size_t> quotas = size_t{0};
};

/// Returns the option's value, or "" if there is none.
std::string value_of(const Inspection::Options&, std::string_view name);

/// Changes nothing, and reads no records. The timeout applies to each part. It fails only for bad
/// options.
base::Result<Inspection> inspect(const Common&);

}  // namespace cli
