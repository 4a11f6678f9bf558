#pragma once
#include <functional>
#include <optional>
#include <string>

#include "broker/audit/event.h"
#include "common/kafka/api.h"
#include "common/kafka/messages/alter_replica_log_dirs.h"
#include "common/kafka/messages/alter_share_group_offsets.h"
#include "common/kafka/messages/backups.h"
#include "common/kafka/messages/delete_groups.h"
#include "common/kafka/messages/delete_records.h"
#include "common/kafka/messages/delete_share_group_offsets.h"
#include "common/kafka/messages/offset_commit.h"
#include "common/kafka/messages/offset_delete.h"
#include "common/kafka/messages/write_txn_markers.h"
#include "common/metadata/image.h"
#include "controller/service/requests.h"

/// The changes that the controller decides. The controller may deny them too, so denials are read
/// from the response.
#define MOLDAU_AUDITED_AT_CONTROLLER(X) \
    X(AddRaftVoter)                     \
    X(AlterClientQuotas)                \
    X(AlterConfigs)                     \
    X(AlterDeletedTopic)                \
    X(AlterLink)                        \
    X(AlterPartitionReassignments)      \
    X(AlterUserScramCredentials)        \
    X(CreateAcls)                       \
    X(CreateDelegationToken)            \
    X(CreatePartitions)                 \
    X(CreateTopics)                     \
    X(DeleteAcls)                       \
    X(DeleteTopics)                     \
    X(ElectLeaders)                     \
    X(ExpireDelegationToken)            \
    X(IncrementalAlterConfigs)          \
    X(RemoveRaftVoter)                  \
    X(RenewDelegationToken)             \
    X(UnregisterBroker)                 \
    X(UnregisterController)             \
    X(UpdateFeatures)

/// The changes that a leader or a coordinator makes. Their denials, like those of reads, are
/// recorded where the ACL is checked.
#define MOLDAU_AUDITED_AT_BROKER(X) \
    X(AlterReplicaLogDirs)          \
    X(AlterShareGroupOffsets)       \
    X(ClaimBucket)                  \
    X(CreateBackup)                 \
    X(DeleteGroups)                 \
    X(DeleteRecords)                \
    X(DeleteShareGroupOffsets)      \
    X(OffsetCommit)                 \
    X(OffsetDelete)                 \
    X(WriteTxnMarkers)

namespace broker::audit {

/// One resource that a request changes.
struct Change {
    std::string resource_type;
    std::string resource;
    Details details = {};
    /// Unset if the response has no result for the resource.
    std::optional<kafka::ErrorCode> error = std::nullopt;
};

struct ChangeSink {
    const metadata::Image& image;  // before the change; resolves topic and token ids
    std::function<void(Change)> add;
};

/// Adds the changes of a request with their results. Secrets are left out, and so are error
/// messages, which may quote them.
#define MOLDAU_DESCRIBE(Name) \
    void describe(const kafka::Name##Request&, const kafka::Name##Response&, const ChangeSink&);
MOLDAU_AUDITED_AT_CONTROLLER(MOLDAU_DESCRIBE)
MOLDAU_AUDITED_AT_BROKER(MOLDAU_DESCRIBE)
#undef MOLDAU_DESCRIBE

template <class Request, class Response>
concept Audited = requires(const Request& request, const Response& response,
                           const ChangeSink& sink) {
    describe(request, response, sink);
};

constexpr bool denials_are_in_response(kafka::ApiKey key) {
#define MOLDAU_IS(Name) key == kafka::Name##Request::api.key ||
    // NOLINTNEXTLINE(readability-simplify-boolean-expr): `false` ends the macro's chain of ||.
    return MOLDAU_AUDITED_AT_CONTROLLER(MOLDAU_IS) false;
#undef MOLDAU_IS
}

}  // namespace broker::audit
