#pragma once
#include <cstdint>
#include <optional>
#include <vector>

#include "common/kafka/messages/update_features.h"
#include "common/metadata/features.h"
#include "controller/decisions/decision.h"

namespace controller {

/// Another member of the controllers' quorum, which may be no broker, and is registered nowhere.
struct QuorumMember {
    int32_t id = 0;
    std::optional<metadata::Features> features;  // nothing: it is not connected
};

/// Finalizes all of the levels or, if one of them can't be, none (KIP-584, KIP-778): the error is
/// that of the whole response. 95 for a feature that nobody knows, a level that this node, a
/// registered broker or a member of the quorum does not support or may not, a downgrade that is not
/// called one or would lose what was written down, a feature without the metadata.version that it
/// needs; 42 for a feature twice or a kind of update that there is not. A metadata.version too low
/// for another feature takes that one with it.
Decision<kafka::UpdateFeaturesResponse> update_features(const State&,
                                                        const std::vector<QuorumMember>&,
                                                        const kafka::UpdateFeaturesRequest&);

}  // namespace controller
