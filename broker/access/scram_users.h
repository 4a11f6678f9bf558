#pragma once
#include "broker/access/access.h"
#include "security/identity/mechanism.h"

namespace broker {

/// 24 random bytes, for a nonce or a salt.
std::string scram_random();

/// Log-ins by SCRAM of the users that the image has, and by its delegation tokens, whose secrets
/// come from `token_key`.
identity::BeginMechanism scram_logins(identity::Hash, const Access::GetImage&,
                                      std::string token_key);

}  // namespace broker
