#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/local/process.h"
#include "common/base/status.h"
#include "common/io/descriptor.h"

namespace cli::local {

inline constexpr const char* kDefaultDirectory = "./.moldau";

/// How a broker was started last, so that it can be started again alike.
struct LaunchSettings {
    uint16_t port = 0;             // of the Kafka protocol
    uint16_t controller_port = 0;  // of the gRPC listener, on 127.0.0.1; 0: none
    std::vector<std::string> set;  // key=value, over server.properties
    bool controller = true;        // false: process.roles=broker, and not among the voters
    /// Of the schema registry; 0: none. Unset if none was chosen yet, which starts it without one.
    std::optional<uint16_t> registry_port = std::nullopt;
    /// Advertised to clients, who may then connect on any interface. Empty: only on 127.0.0.1.
    std::string host = {};
    bool disk_faults = false;  // see FaultyDisk

    /// Where clients connect.
    std::string client_host() const { return host.empty() ? "localhost" : host; }
    std::string client_address() const { return client_host() + ":" + std::to_string(port); }
    const char* listening_host() const { return host.empty() ? "127.0.0.1" : "0.0.0.0"; }
};

/// What `moldau local` keeps of one broker: DIR/broker-ID with
///   server.properties  made at the first start, then the user's to edit
///   data/              the broker's log directory
///   broker.log         standard output and error
///   broker.pid         Process::text() of the process started last
///   launch.json        LaunchSettings of that process
///   set.properties     its `set`, which may hold secrets and so is not among its arguments
///   node.pem           its key and certificate, if the cluster is secured
class BrokerFolder {
  public:
    BrokerFolder(const std::string& cluster_path, int32_t id);

    int32_t id() const { return id_; }
    const std::string& cluster_path() const { return cluster_path_; }
    std::string properties_path() const { return path_ + "/server.properties"; }
    std::string data_path() const { return path_ + "/data"; }
    std::string log_path() const { return path_ + "/broker.log"; }
    std::string certificate_path() const { return path_ + "/node.pem"; }

    /// Makes the folder, and creates or updates server.properties.
    base::Status prepare(bool controller = true) const;
    /// Deletes the folder, and adds the id to DIR/removed so that cluster_brokers() omits it.
    base::Status remove() const;
    /// Writes `set` for `serve --set-from`, readable by its owner alone; returns the path.
    base::Result<std::string> write_overrides(const std::vector<std::string>& set) const;
    base::Result<LaunchSettings> settings() const;
    base::Status remember(const LaunchSettings& settings, const Process& process) const;
    /// The broker's process, if it is there. Never that of the folder that this one is a copy of.
    std::optional<Process> process() const;
    /// Another directory with the same cluster id, in which a broker runs on this network.
    std::optional<std::string> running_copy() const;
    /// Takes the pid file away: the broker was stopped, and is not expected to come back.
    void forget_process() const;
    /// Whether the broker runs, or ended in another way than by being stopped.
    bool has_pid_file() const;
    /// The last lines of broker.log from byte `from` on.
    std::string log_tail(uint64_t from, size_t lines) const;
    uint64_t log_bytes() const;

  private:
    std::string cluster_path_;
    std::string path_;
    int32_t id_;
};

/// Held by a command while it changes what runs in a directory.
class CommandLock {
  public:
    /// kFailedPrecondition if another command holds it for too long.
    static base::Result<CommandLock> take(const std::string& cluster_path);

  private:
    explicit CommandLock(int descriptor) : descriptor_(descriptor) {}
    io::Descriptor descriptor_;
};

/// The brokers that have a folder, by id. kNotFound: there is no cluster in that directory.
base::Result<std::vector<BrokerFolder>> find_brokers(const std::string& cluster_path);
/// The brokers that a start of the whole cluster starts: all ids up to the highest, also those
/// whose folder was lost, except the removed ones. Fails as find_brokers() does.
base::Result<std::vector<BrokerFolder>> cluster_brokers(const std::string& cluster_path);

/// The last lines of a file from byte `from` on. Each begins with a line break.
std::string tail_of(const std::string& path, uint64_t from, size_t lines);

/// Whether both exist, and are the same file or directory.
bool is_same_file(const std::string& a, const std::string& b);

/// "local VERB", with --dir unless the cluster is in the default directory.
std::string local_command(const std::string& verb, const std::string& cluster_path);

/// The command that stops the local cluster to which this process belongs; empty if there is none.
std::string stop_command_for(const std::string& pid);

}  // namespace cli::local
