#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/expected.h"
#include "common/io/http/router.h"
#include "common/io/http/target.h"
#include "common/security/rights/acl.h"
#include "services/registry/core/model.h"
#include "services/registry/core/schema_cache.h"
#include "services/registry/core/state.h"

/// Confluent's REST API without sockets: route() turns a request into an operation, and run()
/// turns the operation and a state into a response and records.
namespace registry::api {

inline constexpr std::string_view kMediaType = "application/vnd.schemaregistry.v1+json";

struct Right {
    enum class Resource : uint8_t {
        none,      // any authenticated user; run() filters the result through Environment::allows
        subject,   // `subject`
        registry,  // global configs and modes, and those of contexts
    };
    Resource resource = Resource::none;
    /// describe (names and version numbers), read (texts), write (register), remove,
    /// describe_configs or alter_configs (configs and modes).
    rights::Operation operation = rights::Operation::describe;
    std::string subject = {};  // qualified
};

struct Response {
    int status = 200;
    std::string body;        // of type kMediaType
    int error_code = 0;      // as in the body; 0 on success
    std::string allow = {};  // with 405, for the Allow header
    /// With 403, for the log and the audit trail. The body may keep its subject from the user.
    std::optional<Right> missing_right = std::nullopt;
};

/// `{"error_code":40101,"message":"…"}`. The status is the first three digits of the code.
Response error_response(int error_code, std::string_view message);
Response denial_response(Right missing, std::string_view message);

/// How recent the state must be. See also LagTolerance.
enum class Consistency : uint8_t {
    /// The response doesn't depend on the state.
    none,
    /// A look-up by id or GUID. Run it at once; unless the outcome always tolerates lag, catch up
    /// and run it again.
    cached,
    /// Catch up first.
    current,
    /// Catch up first, and append the records on condition that the log has not grown since.
    write,
};

struct Route;

/// A routed request. Immutable, and can be run any number of times.
struct Operation {
    /// A constant such as "register", for metrics and the audit trail.
    std::string_view name;
    /// The caller checks it before run().
    Right right;
    Consistency consistency = Consistency::none;
    /// It parses schemas or scans the registry, so it must run off the serving thread. Every write
    /// is slow.
    bool slow = false;

    const Route* route = nullptr;
    std::string subject;  // qualified; empty if the path has none
    std::string item;     // the version, id or GUID in the path
    std::map<std::string, std::string> query;
    /// Only for a route whose parameters can repeat.
    http::QueryPairs repeated = {};
    std::string body;
};

/// Cheap: it doesn't parse the body. `target` is as in the request line, not decoded. Fails with
/// 400, 404, 405 or 422.
base::Expected<Operation, Response> route(http::Method, std::string_view target, std::string body);

struct Environment {
    const State& state;
    const Options& options;
    /// The cache belongs to the calling thread. Only slow operations use it; for others it may be
    /// null.
    SchemaCache* cache = nullptr;
    /// Whether the user has a right on a subject. Called during run(), through Access. If unset,
    /// everything is allowed.
    std::function<bool(rights::Operation, std::string_view subject)> allows = nullptr;
    std::string_view cluster_id = {};
    std::string_view version = {};  // of the program
};

/// When a response may be sent although its state has not caught up. Never for an error or a
/// change.
enum class LagTolerance : uint8_t {
    never,
    /// It pairs an id with its schema, but a version may have been added or deleted since.
    without_leader,
    /// No later record gives the id another schema.
    always,
};

struct Outcome {
    /// If there are records, send it only once they are committed.
    Response response;
    /// To append as one batch. Empty unless the operation is a write that changes something.
    std::vector<Record> records = {};
    LagTolerance lag_tolerance = LagTolerance::never;
};

Outcome run(const Operation&, const Environment&);

}  // namespace registry::api
