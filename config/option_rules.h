#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "base/options.h"

namespace config {

/// Of an option that belongs to a feature which is not there.
struct Unserved {
    std::string harmless;  // the value that does without the feature: the only one that is taken
    std::string why;       // what to say to others
};
/// Nothing for other options. By name: one of a topic and one of brokers mean the same.
std::optional<Unserved> unserved(std::string_view option);

/// What a topic goes by where its stored value can't be read, as that of a later version, and the
/// default could delete records. Nothing: the default.
std::optional<std::string> cautious(std::string_view topic_option);

/// Whether a value that is set of a broker at run time is kept and shown, but the broker goes by
/// what it was started with.
bool start_decides(std::string_view broker_option);

/// Why the option does not take the text of a topic or a running broker: parse(), what is
/// unserved(), and protections that only a start can begin with.
base::Status check_value(const base::Option&, std::string_view text);

}  // namespace config
