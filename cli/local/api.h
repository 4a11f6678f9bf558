#pragma once
#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/io/http/server.h"
#include "common/io/shard.h"

namespace cli::local {

/// The HTTP API through which tests in any language inject faults. `GET /` returns the status of a
/// local cluster, and `POST /` runs the `moldau local` command in its body.
class Api {
  public:
    /// Port 0 chooses a free one.
    static base::Result<std::unique_ptr<Api>> start(const std::string& cluster_path,
                                                    const std::string& listening_host,
                                                    uint16_t port);
    /// Kills the commands that still run.
    ~Api();

    /// Fails while a command runs. Collecting this process's children without this lock could take
    /// a command's exit code.
    std::unique_lock<std::shared_mutex> try_lock_children() {
        return {children_mutex_, std::try_to_lock};
    }

  private:
    explicit Api(std::string cluster_path) : cluster_path_(std::move(cluster_path)) {}

    void handle(const http::Request&, http::Server::Reply);
    base::Result<http::Response> run(const std::string& command);
    base::Result<std::vector<std::string>> arguments_for(const std::string& command) const;

    const std::string cluster_path_;
    std::shared_mutex children_mutex_;
    std::atomic<uint64_t> next_command_ = 0;
    std::atomic<bool> is_stopping_ = false;
    std::unique_ptr<io::Shards> shards_;
    std::unique_ptr<http::Server> server_;
};

/// The URL of the cluster's API for clients that use `host`; empty if it is not served.
std::string api_url(const std::string& cluster_path, const std::string& host);

}  // namespace cli::local
