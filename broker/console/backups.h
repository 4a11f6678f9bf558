#pragma once
#include "broker/console/parameters.h"
#include "broker/console/session.h"
#include "common/kafka/messages/backups.h"

namespace broker::console {

/// Lists the newest backups first.
http::Response backups_response(const kafka::DescribeBackupsResponse&, base::TimestampMs now);
/// Lists the topics that can be undeleted, the newest deletion first.
void list_deleted_topics(const Session&, const Query&, Reply);

}  // namespace broker::console
