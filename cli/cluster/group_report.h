#pragma once
#include "cli/terminal/output.h"
#include "common/kafka/group_description.h"
#include "common/kafka_client/lag.h"

// The output of `group describe`.
namespace cli {

using kafka_client::GroupLag;

/// `lag` is null if the group's offsets are unknown.
void add_lag_fields(Json& to, const GroupLag* lag);
Json group_json(const kafka::GroupDescription&, const GroupLag&);
void print_group(const kafka::GroupDescription&, const GroupLag&);

}  // namespace cli
