#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "registry/core/decision.h"
#include "registry/core/schema_cache.h"
#include "registry/core/state.h"
#include "registry/core/versions.h"

namespace registry {

/// For the decisions and queries that parse schemas.
struct Workspace {
    const State& state;
    const Options& options;
    SchemaCache& cache;
};

/// A schema as a client sends it, to register it, look it up or check it.
struct Submission {
    std::string subject;
    StoredSchema content;  // without a GUID; references may be to kLatest
    bool normalize = false;
    std::optional<int32_t> id;
    std::optional<int32_t> version;
};

/// A parsed submission.
struct Candidate {
    std::string subject;
    StoredSchema as_sent;    // with the numbers of its references' versions
    StoredSchema canonical;  // normalized, if `normalize` and the sender's indexes stay valid
    bool normalize = false;  // by the request or the subject's config
    /// Whether the sender numbers nested Protobuf messages as `canonical` does, and `as_sent` does
    /// not.
    bool renumbered = false;
    /// Whether it equals a schema with other metadata or rules. Only to explain a miss.
    bool any_annotations = false;
    std::vector<ResolvedReference> references;
    SchemaPtr parsed;  // as Strictness::Stored, with the sender's message indexes
};

/// It accepts whatever a stored schema may be, so that clients can find an imported one.
Checked<Candidate> parse_candidate(const Workspace&, const Submission&);

/// The further checks for a schema that is not stored yet: its references are not soft-deleted, and
/// it parses as Strictness::New, apart from names that earlier versions of its subject have.
std::optional<Error> check_new_schema(const Workspace&, const Candidate&);

/// The latest version of the subject that is the same schema with the same message indexes, or
/// null.
const Version* find_registered(const Workspace&, const Candidate&, Deleted);

/// Fails with subject_not_found or schema_not_found. Prefers a version that is not deleted.
/// Never returns one with which the sender's records would be decoded as another type.
Checked<const Version*> look_up(const Workspace&, const Submission&, Deleted);

/// too_large for a limit, otherwise invalid_schema. The message is "`summary`: cause".
Error schema_error(std::string_view summary, const base::Status&);

}  // namespace registry
