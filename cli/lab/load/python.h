#pragma once
#include <cstdint>
#include <memory>

#include "cli/lab/load/reader.h"
#include "cli/lab/load/sender.h"
#include "cli/lab/load/shared.h"
#include "common/base/status.h"

namespace lab::load {

/// The load of native.h with Moldau's Python client. Each producer and consumer is a process of
/// `python3 -m moldau.lab`; python/moldau/lab.py describes the lines that they exchange with the
/// lab. Their output goes to a log beside the history.

/// kFailedPrecondition if the `python3` of PATH can't import the package.
base::Status check_python(const Options&);

std::unique_ptr<Sender> python_sender(Shared&, uint32_t process, Counts&, uint64_t& counter);
/// Starts at offset 0.
std::unique_ptr<Reader> python_reader(Shared&, uint32_t process);
std::unique_ptr<Member> python_member(Shared&, uint32_t process);

}  // namespace lab::load
