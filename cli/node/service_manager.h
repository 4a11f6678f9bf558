#pragma once
#include <string_view>

#include "common/base/status.h"

namespace cli {

/// Tells the service manager that started this process how it does ("READY=1", "STOPPING=1"), as
/// sd_notify(3) does; nothing if none has asked for it in NOTIFY_SOCKET.
base::Status tell_service_manager(std::string_view state);

/// Whether standard error is systemd's journal, which puts the time to each line itself: it says so
/// in JOURNAL_STREAM, as "device:inode" (systemd.exec(5)).
bool logs_to_journal();

}  // namespace cli
