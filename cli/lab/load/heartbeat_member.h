#pragma once
#include <cstdint>
#include <memory>
#include <string>

#include "cli/lab/load/reader.h"
#include "cli/lab/load/shared.h"

namespace lab::load {

/// A member of `group` by the consumer protocol (KIP-848), which Debian's librdkafka lacks. It
/// sends heartbeats and commits itself, so its history has its epochs. Every few seconds it leaves
/// or dies, and joins as a new member.
std::unique_ptr<Member> heartbeat_member(Shared&, uint32_t process, const std::string& group);

}  // namespace lab::load
