#include "common/kafka/messages/backups.h"

#include "common/kafka/codec.h"

namespace kafka {

MOLDAU_WIRE(CreateBackupRequest);
MOLDAU_WIRE(CreateBackupResponse);
MOLDAU_WIRE(DescribeBackupsRequest);
MOLDAU_WIRE(DescribeBackupsResponse);
MOLDAU_WIRE(CutBackupRequest);
MOLDAU_WIRE(CutBackupResponse);
MOLDAU_WIRE(ClaimBucketRequest);
MOLDAU_WIRE(ClaimBucketResponse);

}  // namespace kafka
