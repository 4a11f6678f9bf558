#pragma once
#include <string_view>

namespace transport {

/// Whether clients with their own certificate may call a method, "/package.Service/Name". All other
/// methods, including unknown ones, are reserved for the cluster's nodes.
bool open_to_clients(std::string_view method);
/// Whether super users that are not nodes may call the method.
bool open_to_super_users(std::string_view method);

/// Whether the method has a rule. Every method in proto/ must have one.
bool has_rule(std::string_view method);

}  // namespace transport
