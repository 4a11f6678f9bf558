#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "config/dynamic_configs.h"

namespace config {

/// The options of security as one listener has them: listener.name.NAME.OPTION goes before OPTION.
/// Valid as long as the static configs of the node that it is made from.
class ListenerView {
  public:
    /// `listener`: its name, in any case.
    ListenerView(const Configs& static_configs, std::string_view listener);
    /// The same for one mechanism of SASL, whose listener.name.NAME.MECHANISM.OPTION goes first.
    ListenerView of_mechanism(std::string_view mechanism) const;

    /// As it was set; nothing: it was not, or to nothing.
    std::optional<std::string> set(std::string_view option) const;
    /// Whether it was set to nothing, which switches some off.
    bool emptied(std::string_view option) const;
    /// The elements of a list, set or by default.
    std::vector<std::string> list(std::string_view option) const;
    /// The same for one mechanism of SASL: listener.name.NAME.MECHANISM.OPTION alone counts, as the
    /// others would hold for mechanisms that they do not fit.
    std::optional<std::string> set(std::string_view mechanism, std::string_view option) const;

  private:
    Configs::const_iterator find(std::string_view option) const;

    const Configs& configs_;
    std::string prefix_;     // "listener.name.external."
    std::string mechanism_;  // "oauthbearer."; empty: none
};

}  // namespace config
