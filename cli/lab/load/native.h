#pragma once
#include <cstdint>
#include <memory>

#include "cli/lab/load/reader.h"
#include "cli/lab/load/sender.h"
#include "cli/lab/load/shared.h"

namespace lab::load {

/// The load with Moldau's C++ client (Options::native). Its history matches that of librdkafka's
/// clients, except for two things that this client does not expose: whether a failed record may
/// have arrived (so it is always in doubt), and a member's generation.

std::unique_ptr<Sender> native_sender(Shared&, uint32_t process, Counts&, uint64_t& counter);
/// Starts at offset 0.
std::unique_ptr<Reader> native_reader(Shared&, uint32_t process);
std::unique_ptr<Member> native_member(Shared&, uint32_t process);

}  // namespace lab::load
