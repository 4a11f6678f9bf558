#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "registry/core/decision.h"
#include "registry/core/records.h"
#include "registry/core/state.h"

/// Configs and modes. A subject inherits from its context. As in Confluent's registry, the
/// registry's own settings are those of the default context, and other contexts don't inherit them.
namespace registry {

/// Its `compatibility` is always present.
Config effective_config(const State&, const Options&, std::string_view scope);
Mode effective_mode(const State&, std::string_view scope);

/// not_permitted if the scope is read-only.
std::optional<Error> check_writable(const State&, std::string_view scope);

/// Of the scope as it is. A decision that writes tombstones takes from it whatever they remove.
Summary summarize(const State&, const std::string& scope);

/// Fields that are absent in `change` keep their values. The result is `change`.
Checked<Decision<Config>> update_config(const State&, const Options&, const std::string& scope,
                                        const Config& change);
/// The result is the config that was in effect.
Checked<Decision<Config>> delete_config(const State&, const Options&, const std::string& scope);

/// Without `force`, only a scope without schemas can enter Mode::import.
Checked<Decision<Mode>> update_mode(const State&, const Options&, const std::string& scope, Mode,
                                    bool force);
/// The result is the mode that was in effect.
Checked<Decision<Mode>> delete_mode(const State&, const std::string& scope);

/// Fails if the scope has no Settings yet, and the registry has no room for them.
std::optional<Error> check_settings_limit(const State&, const Options&, std::string_view scope);

/// "subject 'a'", "context '.b'" or "the registry".
std::string describe_scope(std::string_view scope);

}  // namespace registry
