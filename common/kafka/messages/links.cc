#include "common/kafka/codec.h"
#include "common/kafka/messages/alter_link.h"
#include "common/kafka/messages/describe_links.h"
#include "common/kafka/messages/report_copies.h"
#include "common/kafka/messages/sync_link.h"

namespace kafka {

MOLDAU_WIRE(AlterLinkRequest);
MOLDAU_WIRE(AlterLinkResponse);
MOLDAU_WIRE(DescribeLinksRequest);
MOLDAU_WIRE(DescribeLinksResponse);
MOLDAU_WIRE(ReportCopiesRequest);
MOLDAU_WIRE(ReportCopiesResponse);
MOLDAU_WIRE(SyncLinkRequest);
MOLDAU_WIRE(SyncLinkResponse);

}  // namespace kafka
