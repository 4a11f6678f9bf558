#pragma once
#include <string_view>

namespace transport {

/// Whether a method, "/package.Service/Name", is open to clients with a certificate of their own.
/// All others are for the nodes of the cluster, also those that are not known here.
bool open_to_clients(std::string_view method);
/// Whether it is open to super users who are no nodes.
bool open_to_super_users(std::string_view method);

/// Whether it is known here. Every method of proto/ has to be.
bool has_rule(std::string_view method);

}  // namespace transport
