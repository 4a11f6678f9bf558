#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <cstdio>
#include "cli/local/api.h"
#include "cli/local/cluster.h"
#include "cli/terminal/signals.h"

namespace cli::local {

/// `moldau local start`: starts the brokers, and unless detached stays with them until Ctrl-C.
class Foreground {
  public:
    Foreground(std::string cluster_path, std::vector<Member> all, bool detach, Format);

    /// Returns once every broker serves and tells clients of all of them.
    /// After a failure none of them is left. With `api_port`, it also serves the Api.
    base::Status start(Deadline deadline, std::optional<uint16_t> api_port);
    void tell_ready() const;
    /// Tells of brokers that end or come back; returns when all were stopped, by a signal to this
    /// process or by `moldau local stop`.
    base::Status watch();

  private:
    base::Status start_each(Deadline deadline);
    base::Status start_api(std::optional<uint16_t> port);
    void stop();
    void refresh_folders();
    void tell_changes();

    Signals signals_;
    std::string path_;
    std::vector<Member> all_;
    std::vector<BrokerFolder> folders_;  // as last seen: brokers are added and removed
    bool detach_;
    std::FILE* events_;  // standard error if standard output is for JSON
    std::map<int32_t, std::optional<Process>> seen_;  // by broker
    std::unique_ptr<Api> api_;
};

}  // namespace cli::local
