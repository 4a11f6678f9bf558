#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "services/registry/core/decision.h"
#include "services/registry/core/schema_cache.h"
#include "services/registry/core/state.h"
#include "services/registry/core/versions.h"

namespace registry {

/// For the decisions and queries that parse schemas.
struct Workspace {
    const State& state;
    const Options& options;
    SchemaCache& cache;
    /// Fails unless the user may learn all that a version refers to. If unset, they may.
    std::function<std::optional<Error>(const Version&)> check_references = nullptr;
};

/// A schema as a client sends it, to register it, look it up or check it.
struct Submission {
    std::string subject;
    StoredSchema content;  // without digests; at most Limits::max_references, perhaps to kLatest
    bool normalize = false;
    std::optional<int32_t> id;
    std::optional<int32_t> version;
    bool force = false;  // register it without a compatibility check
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
    /// The `confluent:version` that the client sent. No other version equals it.
    std::optional<int32_t> version_property = std::nullopt;
    std::vector<ResolvedReference> references;
    SchemaPtr parsed;  // as Strictness::Stored, with the sender's message indexes
};

/// It accepts whatever a stored schema may be, so that clients can find an imported one.
Checked<Candidate> parse_candidate(const Workspace&, const Submission&);

/// Gives the candidate the metadata and the rules of the subject's latest version, each unless it
/// has its own. Returns whether it has changed.
bool inherit_annotations(const State&, Candidate&);

/// The further checks for a schema that is not stored yet: its references are not soft-deleted, and
/// it parses as Strictness::New, apart from names that earlier versions of its subject have.
std::optional<Error> check_new_schema(const Workspace&, const Candidate&);

/// The latest version of the subject that is the same schema with the same message indexes, or
/// null.
const Version* find_registered(const Workspace&, const Candidate&, Deleted);

/// Fails with subject_not_found or schema_not_found. Prefers a version that is not deleted.
/// Without a match, it tries again with inherited annotations, as a registration does.
/// Never returns one with which the sender's records would be decoded as another type.
Checked<const Version*> look_up(const Workspace&, const Submission&, Deleted);

/// too_large for a limit, otherwise invalid_schema. The message is "`summary`: cause".
Error schema_error(std::string_view summary, const base::Status&);

}  // namespace registry
