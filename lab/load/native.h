#pragma once
#include <cstdint>
#include <memory>

#include "lab/load/reader.h"
#include "lab/load/sender.h"
#include "lab/load/shared.h"

namespace cli::load {

/// What uses Moldau's own client, by Options::native. Its history is that of librdkafka's clients,
/// but for what this client does not tell: whether a record that failed may have arrived (it is in
/// doubt then), and in which generation a member is.

std::unique_ptr<Sender> native_sender(Shared&, uint32_t process, Counts&, uint64_t& counter);
/// From offset 0 on.
std::unique_ptr<Reader> native_reader(Shared&, uint32_t process);
std::unique_ptr<Member> native_member(Shared&, uint32_t process);

}  // namespace cli::load
