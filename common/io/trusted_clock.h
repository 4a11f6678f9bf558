#pragma once
#include <optional>

#include "common/base/time.h"

namespace io {

/// The wall clock that decides what is old enough to delete; see base::TrustedTime. There is one
/// per process, and it must be read at least once a minute. Thread-safe.
base::TimestampMs trusted_clock();
/// Resumes from the time that the previous process trusted. No effect after the first read.
void resume_trusted_clock(base::TimestampMs known);
/// See base::TrustedTime::set_cluster_time. Call resume_trusted_clock() first.
void set_cluster_time(std::optional<base::TimestampMs>);

}  // namespace io
