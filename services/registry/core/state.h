#pragma once
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "common/base/status.h"
#include "services/registry/core/model.h"

namespace registry {

class State;
/// Immutable, so any thread may read it. Pointers into it are valid as long as it lives.
using Snapshot = std::shared_ptr<const State>;

/// Holds the settings of a subject, a context or the registry.
struct Settings {
    std::string scope;
    std::optional<Config> config;
    std::optional<Mode> mode;
    /// This was the subject's highest version when one was last removed.
    int32_t highest_version = 0;
};

/// The registry, as replayed from `_schemas`. It keeps texts, and parses none. Subjects are
/// qualified (subject.h). Look-ups take logarithmic time.
class State {
  public:
    State();
    State(State&&) noexcept;
    State& operator=(State&&) noexcept;
    ~State();

    /// Applies the next record of `_schemas`. Skips key types that it doesn't know. A malformed
    /// record changes nothing and returns kDataLoss; the caller logs it and continues.
    base::Status apply(std::string_view key, std::optional<std::string_view> value);

    /// Takes constant time, and makes the next apply() copy a few KiB. Take one after a batch, not
    /// inside it: the records of a decision belong together.
    Snapshot snapshot();

    // The following include soft-deleted versions.

    const Version* find(std::string_view subject, int32_t number) const;
    /// In ascending order.
    std::vector<const Version*> versions(std::string_view subject) const;
    /// A version of `subject` with this id or GUID, if possible one that is not deleted; or null.
    /// Linear in the subject's versions.
    const Version* find_in_subject(std::string_view subject, int32_t id) const;
    const Version* find_in_subject(std::string_view subject, const Guid&) const;

    /// Returns true to stop at a version.
    using Predicate = absl::FunctionRef<bool(const Version&)>;
    /// Each returns the first version that satisfies the predicate, or null.
    const Version* find_by_id(std::string_view context, int32_t id, Predicate) const;
    const Version* find_by_guid(const Guid&, Predicate) const;
    /// In the order of subjects, then versions.
    const Version* find_by_prefix(std::string_view subject_prefix, Predicate) const;
    /// Among the versions that refer to `target` directly.
    const Version* find_referrer(const Version& target, Predicate) const;

    /// Null if the scope has none.
    const Settings* settings(std::string_view scope) const;
    /// Those of the scopes that start with `prefix`, in order.
    std::vector<const Settings*> settings_by_prefix(std::string_view prefix) const;

    /// These include permanently deleted ones. 0 if there never was one.
    int32_t highest_id(std::string_view context) const;
    int32_t highest_version(std::string_view subject) const;
    /// All that ever had a schema, and the default context, in ascending order.
    std::vector<std::string> contexts() const;

    struct Counts {
        size_t subjects = 0;  // with any version
        size_t versions = 0;
        size_t deleted_versions = 0;  // softly; part of `versions`
        size_t schemas = 0;           // ids, of all contexts
        size_t bytes = 0;             // of the texts, references, metadata and rules of all ids
        size_t settings = 0;
        size_t memory_bytes = 0;  // an estimate, of all the above
    };
    Counts counts() const;

  private:
    struct Tables;
    explicit State(std::unique_ptr<Tables>);

    std::unique_ptr<Tables> tables_;
};

}  // namespace registry
