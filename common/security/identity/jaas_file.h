#pragma once
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/security/identity/jaas.h"

namespace identity {

/// The login modules of a JAAS file, by the name of their section.
using JaasSections = std::map<std::string, std::vector<JaasLogin>>;

/// Parses any number of sections like `KafkaServer { MODULE required user_ann="secret"; };`. Errors
/// give the line number, never its text.
base::Result<JaasSections> parse_jaas_file(std::string_view text);

}  // namespace identity
