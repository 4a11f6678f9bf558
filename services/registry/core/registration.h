#pragma once
#include "services/registry/core/candidate.h"
#include "services/registry/core/decision.h"

namespace registry {

/// The result is the subject's version of the schema. If it has one already there are no records,
/// in any mode: serializers register at every start. Otherwise the schema inherits the annotations
/// that it lacks, with which it may be registered already too.
///
/// In Mode::import the client chooses the id and the version, compatibility is not checked, and the
/// text is stored as sent, so that its GUID stays the same.
Checked<Decision<Version>> register_schema(const Workspace&, const Submission&);

}  // namespace registry
