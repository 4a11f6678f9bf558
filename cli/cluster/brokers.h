#pragma once
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/client/kafka_client.h"
#include "common/base/status.h"
#include "common/kafka/messages/describe_cluster.h"

namespace cli {

/// As the cluster knows it. kNotFound: it is not registered.
base::Result<kafka::DescribeClusterResponse::DescribeClusterBroker> registered_broker(KafkaClient&,
                                                                                      int32_t id);
/// Has others lead in its place wherever one is in sync, or ends that.
base::Status drain_broker(KafkaClient&, int32_t id, bool drained);
/// Of those in service. One that does not answer counts as not drained.
base::Result<std::set<int32_t>> drained_brokers(KafkaClient&);
/// Requests the controller's approval to stop the broker. Returns its reason if it refuses, and
/// nothing if it approves or is of a version that has no approvals.
base::Result<std::optional<std::string>> request_stop(KafkaClient&, int32_t id);
/// Keeps new replicas off the broker, across restarts. Needs a cluster with a balancer.
base::Status cordon_broker(KafkaClient&, int32_t id, bool cordoned);
/// Has the balancer empty the brokers in `leaving`, and cancels that for those in `staying`. The
/// controller accepts all of it or nothing: kFailedPrecondition, with its reason.
base::Status set_leaving(KafkaClient&, const std::vector<int32_t>& leaving,
                         const std::vector<int32_t>& staying = {}, bool validate_only = false);
/// The number of replicas on these brokers.
int64_t replicas_on(const std::vector<int32_t>& ids, const kafka::MetadataResponse&);
/// "broker 3", "brokers 3,4"
std::string brokers_text(const std::vector<int32_t>& ids);
/// Has the cluster forget it. kNotFound: it is not registered.
base::Status unregister_broker(KafkaClient&, int32_t id);

}  // namespace cli
