#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/io/http/router.h"
#include "services/registry/core/state.h"

namespace registry::sim {

/// One of a small family of Avro schemas, whose compatibility is known without parsing them.
struct Content {
    enum class Type : uint8_t { int32, int64, text } type = Type::int32;
    int32_t doc = 0;
    int32_t reference = 0;  // a version of the subject `lib` in the same context; 0: none

    auto operator<=>(const Content&) const = default;
};

struct Request {
    enum class Kind : uint8_t {
        register_schema,
        delete_version,
        delete_subject,
        set_config,
        delete_config,
        set_read_only,
        delete_mode,
    } kind = Kind::register_schema;
    std::string subject;
    Content content = {};
    int32_t version = 0;
    bool permanent = false;
    Compatibility level = Compatibility::none;  // none, backward or full_transitive
};

struct HttpRequest {
    http::Method method = http::Method::get;
    std::string target;
    std::string body = {};
};
HttpRequest to_http(const Request&);

struct Prediction {
    int error_code = 0;
    std::string body_start = {};  // of a success
};

/// The registry's rules once more, as plainly as possible: one copy, no log, and it forgets
/// nothing.
class Model {
  public:
    Prediction apply(const Request&);
    /// How `state` differs from this; empty if it doesn't.
    std::string difference(const State& state) const;
    /// Whether this was ever the response to such a registration.
    bool was_registered(const Request&, std::string_view body) const;
    /// The text by id of the subject's versions, as a client must get them that names the subject
    /// without its context. That leaves out ids that its namesake in the default context ever had.
    std::map<int32_t, std::string> texts_by_id(const std::string& subject) const;

  private:
    struct Entry {
        int32_t id = 0;
        Content content;
        bool deleted = false;
    };
    struct Subject {
        std::map<int32_t, Entry> versions;
        std::vector<Entry> history;  // every version that it ever had, from 1
        int32_t highest_version = 0;
        std::optional<Compatibility> level;
        bool read_only = false;
    };

    Prediction register_schema(const Request&, Subject&);
    Prediction delete_versions(const Request&, Subject&);
    static bool is_compatible(const Subject&, const Content&);
    int32_t assign_id(const Request&);
    bool is_referenced(const Request&, int32_t version) const;

    std::map<std::string, Subject> subjects_;
    std::map<std::string, int32_t, std::less<>> highest_ids_;
};

}  // namespace registry::sim
