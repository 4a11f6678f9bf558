#include "common/kafka/codec.h"
#include "common/kafka/messages/api_versions.h"
#include "common/kafka/messages/find_coordinator.h"
#include "common/kafka/messages/metadata.h"

namespace kafka {

MOLDAU_WIRE(ApiVersionsRequest);
MOLDAU_WIRE(ApiVersionsResponse);
MOLDAU_WIRE(MetadataRequest);
MOLDAU_WIRE(MetadataResponse);
MOLDAU_WIRE(FindCoordinatorRequest);
MOLDAU_WIRE(FindCoordinatorResponse);

}  // namespace kafka
