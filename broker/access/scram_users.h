#pragma once
#include "broker/access/access.h"
#include "common/security/identity/mechanism.h"

namespace broker {

/// 24 random bytes, for a nonce or a salt.
std::string scram_random();

/// The SCRAM mechanism for the image's users and delegation tokens. The secrets of tokens are
/// derived from `token_key`.
identity::MechanismFactory scram_logins(identity::Hash, const Access::GetImage&,
                                        std::string token_key);

}  // namespace broker
