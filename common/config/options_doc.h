#pragma once
#include <string>
#include <vector>

#include "common/base/options.h"

namespace config {

/// What there is to say of an option beside its `doc`, in Markdown.
struct OptionText {
    std::string type;                  // "int (at least 1)"
    std::string fallback;              // "`168`", and which other options go before it
    std::string set;                   // when it can be changed
    std::vector<std::string> remarks;  // "Moldau's own: Kafka has no such option."
};
OptionText text_of(const base::Option&);

/// docs/options.md, from the tables of topic and broker options.
std::string options_markdown();

}  // namespace config
