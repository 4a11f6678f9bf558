#include "common/kafka/codec.h"
#include "common/kafka/messages/add_raft_voter.h"
#include "common/kafka/messages/describe_quorum.h"
#include "common/kafka/messages/remove_raft_voter.h"
#include "common/kafka/messages/unregister_controller.h"
#include "common/kafka/messages/update_features.h"

namespace kafka {

MOLDAU_WIRE(DescribeQuorumRequest);
MOLDAU_WIRE(DescribeQuorumResponse);
MOLDAU_WIRE(AddRaftVoterRequest);
MOLDAU_WIRE(AddRaftVoterResponse);
MOLDAU_WIRE(RemoveRaftVoterRequest);
MOLDAU_WIRE(RemoveRaftVoterResponse);
MOLDAU_WIRE(UnregisterControllerRequest);
MOLDAU_WIRE(UnregisterControllerResponse);
MOLDAU_WIRE(UpdateFeaturesRequest);
MOLDAU_WIRE(UpdateFeaturesResponse);

}  // namespace kafka
