#pragma once
#include <string>

#include "broker/console/session.h"

/// Resets a group's offsets in two steps, so that exactly the previewed offsets are committed. Both
/// steps reject a group that does not exist (404) or has members (409).
namespace broker::console {

/// Changes nothing. Parameters: group; topic (default: each partition with a committed offset);
/// partition (default: all of the topic); to: earliest, latest, time or offset, the last two with a
/// parameter of that name. An offset outside the log becomes its start or end.
void preview_reset(const Session&, const Query&, Reply);

/// `body` is JSON: group, and topics, an object with a list of {partition, committed, offset} for
/// each. `committed` is as in the preview. Nothing is committed if one of them has changed since,
/// or if an offset is outside the log.
void reset_offsets(const Session&, const std::string& body, Reply);

}  // namespace broker::console
