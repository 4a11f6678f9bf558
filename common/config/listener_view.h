#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/config/dynamic_configs.h"

namespace config {

/// The security options of one listener: listener.name.NAME.OPTION overrides OPTION. The static
/// configs must outlive the view.
class ListenerView {
  public:
    /// `listener`: its name, case-insensitive.
    ListenerView(const Configs& static_configs, std::string_view listener);
    /// The view for one SASL mechanism, in which listener.name.NAME.MECHANISM.OPTION takes
    /// precedence.
    ListenerView for_mechanism(std::string_view mechanism) const;

    /// The configured value; nullopt if the option is unset or blank.
    std::optional<std::string> get(std::string_view option) const;
    /// Whether the option is set to a blank value, which disables some features.
    bool is_blank(std::string_view option) const;
    /// The elements of a list option, or of its default.
    std::vector<std::string> list(std::string_view option) const;
    /// The value of listener.name.NAME.MECHANISM.OPTION only. There is no fallback, since the less
    /// specific keys would also apply to mechanisms that they do not fit.
    std::optional<std::string> get(std::string_view mechanism, std::string_view option) const;

  private:
    Configs::const_iterator find(std::string_view option) const;

    const Configs& configs_;
    std::string prefix_;     // "listener.name.external."
    std::string mechanism_;  // "oauthbearer."; empty: none
};

}  // namespace config
