#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "services/registry/core/decision.h"
#include "services/registry/core/records.h"
#include "services/registry/core/state.h"

/// Configs and modes. As in Confluent's registry, a subject inherits from its context, and that
/// from kGlobalScope. Other contexts don't inherit from the default one.
namespace registry {

/// Its `compatibility` is always present.
Config effective_config(const State&, const Options&, std::string_view scope);
Mode effective_mode(const State&, std::string_view scope);

/// not_permitted if the scope is read-only.
std::optional<Error> check_writable(const State&, std::string_view scope);

/// Summarizes the scope as it is. A decision that writes tombstones subtracts whatever they remove.
Summary summarize(const State&, const std::string& scope);

/// Fields that are absent in `change` keep their values. The result is `change`.
Checked<Decision<Config>> update_config(const State&, const Options&, const std::string& scope,
                                        const Config& change);
/// The result is the config that was in effect.
Checked<Decision<Config>> delete_config(const State&, const Options&, const std::string& scope);

/// Without `force`, only a scope without schemas can enter Mode::import.
Checked<Decision<Mode>> update_mode(const State&, const Options&, const std::string& scope, Mode,
                                    bool force);
/// `recursive` also deletes the modes of the scope's subjects. The result is the scope's own mode,
/// which only a recursive deletion may lack.
Checked<Decision<std::optional<Mode>>> delete_mode(const State&, const std::string& scope,
                                                   bool recursive);

/// Fails if the scope has no Settings yet, and the registry has no room for them.
std::optional<Error> check_settings_limit(const State&, const Options&, std::string_view scope);

/// not_permitted if `bytes` more would exceed Options::max_memory_bytes.
std::optional<Error> check_memory(const State&, const Options&, size_t bytes);

/// Such as "subject 'a'", "context '.b'" or "the default context".
std::string describe_scope(std::string_view scope);

}  // namespace registry
