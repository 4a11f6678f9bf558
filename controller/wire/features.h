#pragma once
#include "common/base/status.h"
#include "common/metadata/features.h"

namespace google::protobuf {
template <class T>
class RepeatedPtrField;
}
namespace moldau::raft::v1 {
class Feature;
}

/// Converts the features that a node advertises in proto/raft.proto and proto/controller.proto.
namespace wire {

using FeatureList = google::protobuf::RepeatedPtrField<moldau::raft::v1::Feature>;

void put(FeatureList& out, const metadata::Features&);
/// An empty list means the features of the first release, which advertises none. Returns
/// kInvalidArgument for levels out of range.
base::Result<metadata::Features> taken(const FeatureList&);

}  // namespace wire
