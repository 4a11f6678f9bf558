#pragma once
#include "common/metadata/image.h"

namespace metadata {

/// Whether the broker is to lead only what no other replica in sync can lead. It is in service all
/// the same, and stays in the ISRs.
bool drained(const Image&, base::BrokerId);

}  // namespace metadata
