#pragma once
#include <string>
#include <vector>

#include "cli/client/kafka_client.h"
#include "common/kafka/messages/alter_client_quotas.h"
#include "common/kafka/messages/describe_client_quotas.h"
#include "common/security/rights/quotas.h"

namespace cli {

using QuotaParts = std::vector<kafka::QuotaEntityPart>;
using QuotaAlteration = kafka::AlterClientQuotasRequest::EntryData;
using DescribedQuota = kafka::DescribeClientQuotasResponse::EntryData;

QuotaParts quota_parts(const rights::QuotaEntity&);
/// Validates the entity, and returns it as the controller stores it.
base::Result<rights::QuotaEntity> quota_entity(const QuotaParts&);
/// "user ann, client-id (default)"
std::string quota_entity_text(const QuotaParts&);

/// The quotas of the entities that have all these parts.
base::Result<std::vector<DescribedQuota>> describe_quotas(KafkaClient&, const QuotaParts& filter);
base::Status alter_quota(KafkaClient&, const QuotaAlteration&, bool validate_only = false);

}  // namespace cli
