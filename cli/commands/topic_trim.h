#pragma once
#include "cli/terminal/command.h"

namespace cli {

/// `moldau topic trim`
void add_topic_trim(CLI::App& topic, Chosen& chosen);

}  // namespace cli
