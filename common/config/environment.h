#pragma once
#include <map>
#include <string>
#include <vector>

namespace config {

using Environment = std::map<std::string, std::string>;
/// The variable that has the name of this machine, which templates are filled in with.
constexpr const char* kHostName = "HOSTNAME";

/// What one variable of the environment says of the configuration.
struct EnvironmentSetting {
    std::string variable;  // "KAFKA_LOG_DIRS"
    std::string key;       // "log.dirs"; empty: nothing, only a JVM's scripts need it
    std::string value;
    bool may_be_other = true;  // other programs' variables begin so too: an unknown key is no slip
};

/// Variables as Kafka's images take them, each to go before those above it: CLUSTER_ID, KAFKA_…,
/// KAFKA_CFG_…, MOLDAU_…. The rest of a name is the key: '_' stands for '.', "__" for '_', "___"
/// for '-'. Variables that Kubernetes sets for services called kafka… or moldau… are left out.
std::vector<EnvironmentSetting> settings_in(const Environment&);

/// Variables that name a file with the value of another, as KAFKA_CLUSTER_ID_FILE does for
/// KAFKA_CLUSTER_ID, with that other. None that is an option's own, as MOLDAU_LOCAL_FAULTS_FILE is.
std::map<std::string, std::string> values_in_files(const Environment&);

}  // namespace config
