#pragma once
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace config {

/// `text` with what it leaves to the machine that reads it filled in, so that all nodes of a
/// cluster can share one configuration. `host` is the name of that machine:
///   {host}           that name, as moldau-2.example
///   {pod}            the same without its domain: moldau-2
///   {ordinal}        the number at the end of that: 2
///   {31090+ordinal}  a sum of numbers, that one among them: 31092
/// kInvalidArgument for anything else in braces, or if the name does not end in a number.
base::Result<std::string> fill_in(std::string_view text, std::string_view host);

}  // namespace config
