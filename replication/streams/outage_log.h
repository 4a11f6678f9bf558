#pragma once
#include <map>
#include <mutex>
#include <set>
#include <string>

#include "common/base/ids.h"

namespace replication::streams {

/// Logs the errors of all streams to a leader once per outage. Thread-safe.
class OutageLog {
  public:
    void failed(base::BrokerId leader, const std::string& error);
    void connected(base::BrokerId leader);

  private:
    std::mutex mutex_;
    std::map<base::BrokerId, std::set<std::string>> logged_errors_;
};

}  // namespace replication::streams
