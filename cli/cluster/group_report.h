#pragma once
#include "cli/cluster/lag.h"
#include "cli/terminal/output.h"
#include "kafka/group_description.h"

// The output of `group describe`.
namespace cli {

/// `lag` is null if the group's offsets are unknown.
void add_lag_fields(Json& to, const GroupLag* lag);
Json group_json(const kafka::GroupDescription&, const GroupLag&);
void print_group(const kafka::GroupDescription&, const GroupLag&);

}  // namespace cli
