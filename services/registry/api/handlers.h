#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "services/registry/api/access.h"
#include "services/registry/api/api.h"
#include "services/registry/core/decision.h"
#include "services/registry/core/json_writer.h"
#include "services/registry/core/versions.h"

namespace registry::api {

/// An operation while it runs.
class Call {
  public:
    Call(const Operation& operation, const Environment& environment, Access& access)
        : operation(operation),
          environment(environment),
          state(environment.state),
          access(access) {}

    /// Empty if the query doesn't have it.
    std::string_view parameter(const std::string& name) const;
    /// Whether the parameter is `true`, in any case.
    bool flag(const std::string& name) const;
    /// By the parameters `deleted` and `deletedOnly`.
    Deleted deleted() const;
    /// The version in the path: a positive number, or kLatest.
    Checked<int32_t> version() const;

    const Operation& operation;
    const Environment& environment;
    const State& state;
    Access& access;
};

/// A JSON array of the items that the parameters `offset` and `limit` select.
class Page {
  public:
    explicit Page(const Call&, int32_t max_items = INT32_MAX);

    /// Counts an item. Returns whether it belongs on the page.
    bool next();
    bool full() const { return remaining_ == 0; }
    ArrayWriter& items() { return items_; }

  private:
    int32_t to_skip_;
    int32_t remaining_;
    ArrayWriter items_;
};

using Result = Checked<Outcome>;
inline Result respond(std::string body, std::vector<Record> records = {}) {
    return Outcome{{.body = std::move(body)}, std::move(records)};
}
inline Result respond(std::string body, LagTolerance tolerance) {
    return Outcome{{.body = std::move(body)}, {}, tolerance};
}

/// A version's text, in the format that the parameter `format` requests. A format needs READ on the
/// version's references.
Checked<std::string> formatted_text(const Call&, const Version&);
/// `guid`, the attributes and `schema`. The client resolves references in `client_context`, so
/// those of a version in another context are qualified.
void write_schema(const Call&, ObjectWriter&, const Version&, std::string_view text,
                  std::string_view client_context);
/// `subject`, `version`, `id`, the schema, and `deleted` if it is.
std::string version_json(const Call&, const Version&, std::string_view text);

// ids.cc
Result get_schema_by_id(const Call&);
Result get_text_by_id(const Call&);
Result get_subjects_by_id(const Call&);
Result get_versions_by_id(const Call&);
Result get_schema_by_guid(const Call&);

// lists.cc
Result list_contexts(const Call&);
Result list_subjects(const Call&);
Result list_schemas(const Call&);
Result list_versions(const Call&);
Result list_referrers(const Call&);

// subjects.cc
Result get_version(const Call&);
Result get_version_text(const Call&);
Result get_by_metadata(const Call&);
Result post_version(const Call&);
Result post_look_up(const Call&);
Result post_compatibility(const Call&);
Result remove_version(const Call&);
Result remove_subject(const Call&);

// settings.cc
Result get_config(const Call&);
Result put_config(const Call&);
Result remove_config(const Call&);
Result get_mode(const Call&);
Result put_mode(const Call&);
Result remove_mode(const Call&);

}  // namespace registry::api
