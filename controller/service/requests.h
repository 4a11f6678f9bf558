#pragma once
#include "common/kafka/messages/add_raft_voter.h"
#include "common/kafka/messages/allocate_producer_ids.h"
#include "common/kafka/messages/alter_client_quotas.h"
#include "common/kafka/messages/alter_configs.h"
#include "common/kafka/messages/alter_link.h"
#include "common/kafka/messages/alter_partition.h"
#include "common/kafka/messages/alter_partition_reassignments.h"
#include "common/kafka/messages/alter_user_scram_credentials.h"
#include "common/kafka/messages/broker_heartbeat.h"
#include "common/kafka/messages/broker_registration.h"
#include "common/kafka/messages/commit_tier.h"
#include "common/kafka/messages/create_acls.h"
#include "common/kafka/messages/create_delegation_token.h"
#include "common/kafka/messages/create_partitions.h"
#include "common/kafka/messages/create_topics.h"
#include "common/kafka/messages/delete_acls.h"
#include "common/kafka/messages/delete_topics.h"
#include "common/kafka/messages/deleted_topics.h"
#include "common/kafka/messages/describe_links.h"
#include "common/kafka/messages/describe_quorum.h"
#include "common/kafka/messages/elect_leaders.h"
#include "common/kafka/messages/expire_delegation_token.h"
#include "common/kafka/messages/incremental_alter_configs.h"
#include "common/kafka/messages/list_partition_reassignments.h"
#include "common/kafka/messages/remove_raft_voter.h"
#include "common/kafka/messages/renew_delegation_token.h"
#include "common/kafka/messages/report_copies.h"
#include "common/kafka/messages/report_load.h"
#include "common/kafka/messages/report_logs.h"
#include "common/kafka/messages/report_node.h"
#include "common/kafka/messages/sync_link.h"
#include "common/kafka/messages/unregister_broker.h"
#include "common/kafka/messages/unregister_controller.h"
#include "common/kafka/messages/update_features.h"

/// Those that the active controller answers alike, whoever asks.
#define MOLDAU_REQUESTS_OF_ANYBODY(X) \
    X(AddRaftVoter)                   \
    X(AllocateProducerIds)            \
    X(AlterClientQuotas)              \
    X(AlterConfigs)                   \
    X(AlterDeletedTopic)              \
    X(AlterLink)                      \
    X(AlterPartition)                 \
    X(AlterPartitionReassignments)    \
    X(AlterUserScramCredentials)      \
    X(BrokerHeartbeat)                \
    X(BrokerRegistration)             \
    X(CommitTier)                     \
    X(CreateAcls)                     \
    X(DeleteAcls)                     \
    X(DescribeDeletedTopics)          \
    X(DescribeLinks)                  \
    X(DescribeQuorum)                 \
    X(ElectLeaders)                   \
    X(IncrementalAlterConfigs)        \
    X(ListPartitionReassignments)     \
    X(RemoveRaftVoter)                \
    X(ReportBucket)                   \
    X(ReportCopies)                   \
    X(ReportLoad)                     \
    X(ReportNode)                     \
    X(ReportLogs)                     \
    X(SyncLink)                       \
    X(UnregisterBroker)               \
    X(UnregisterController)           \
    X(UpdateFeatures)

/// Those whose answer depends on who asks.
#define MOLDAU_REQUESTS_OF_SOMEBODY(X) \
    X(CreateDelegationToken)           \
    X(ExpireDelegationToken)           \
    X(RenewDelegationToken)

/// Those that count against a client's controller_mutation_rate.
#define MOLDAU_COUNTED_REQUESTS(X) X(CreatePartitions) X(CreateTopics) X(DeleteTopics)

/// The kinds of request that the active controller answers, whoever they came to.
#define MOLDAU_CONTROLLER_REQUESTS(X) \
    MOLDAU_REQUESTS_OF_ANYBODY(X) MOLDAU_COUNTED_REQUESTS(X) MOLDAU_REQUESTS_OF_SOMEBODY(X)

namespace controller {

template <class Request>
struct ResponseTo;
#define MOLDAU_RESPONSE(Name)                 \
    template <>                               \
    struct ResponseTo<kafka::Name##Request> { \
        using type = kafka::Name##Response;   \
    };
MOLDAU_CONTROLLER_REQUESTS(MOLDAU_RESPONSE)
#undef MOLDAU_RESPONSE

}  // namespace controller
