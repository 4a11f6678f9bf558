#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/base/status.h"
#include "services/registry/core/json_writer.h"
#include "services/registry/core/model.h"

/// The records of `_schemas`; see docs/storage-format.md. All but Summary are Confluent's.
namespace registry {

struct VersionRemoved {
    std::string subject;
    int32_t number = 0;
};

struct ConfigChanged {
    std::string scope;
    std::optional<Config> config;  // absent: removed
};

struct ModeChanged {
    std::string scope;
    std::optional<Mode> mode;  // absent: removed
};

/// Soft-deletes the versions up to `through`.
struct SubjectDeleted {
    std::string subject;
    int32_t through = 0;
};

/// Removes the soft-deleted versions in a scope. Only Confluent's registry writes it.
struct ScopeCleared {
    std::string scope;
};

/// Precedes every tombstone, and is never removed. Compaction drops tombstones and the records that
/// they delete. This one then keeps ids and versions from being reused, and corrects a reader that
/// was too far behind to see the tombstone.
struct Summary {
    std::string scope;
    int32_t highest_version = 0;
    int32_t highest_id = 0;  // of the scope's context
    // These three describe the scope after the tombstones.
    std::vector<int32_t> versions;
    bool has_config = false;
    bool has_mode = false;
};

/// std::monostate is a record without effect, such as NOOP.
using Change = std::variant<std::monostate, Version, VersionRemoved, ConfigChanged, ModeChanged,
                            SubjectDeleted, ScopeCleared, Summary>;

/// kDataLoss if the record is malformed.
base::Result<Change> decode_record(std::string_view key, std::optional<std::string_view> value);

Record encode(const Version&);
Record encode(const VersionRemoved&);
Record encode(const ConfigChanged&);
Record encode(const ModeChanged&);
Record encode(const SubjectDeleted&);
Record encode(const Summary&);
/// Confluent's registry lists contexts by these records. We don't need them.
Record encode_context(std::string_view context);

// Records and responses have these members in common.

/// `schemaType` unless it is Avro, and `references`, `metadata` and `ruleSet` if there are any.
void write_attributes(ObjectWriter&, const StoredSchema&);
/// The members that are present, with the level under `level_key`.
void write_config(ObjectWriter&, const Config&, std::string_view level_key);

}  // namespace registry
