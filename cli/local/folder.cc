#include "cli/local/folder.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstring>
#include <deque>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <set>
#include <thread>
#include <utility>

#include "cli/local/properties.h"
#include "cli/node/configuration.h"
#include "cli/terminal/files.h"
#include "cli/terminal/shell_quote.h"
#include "common/base/file.h"
#include "common/config/property_text.h"
#include "common/config/value_mistakes.h"

namespace cli::local {
namespace {

namespace fs = std::filesystem;
constexpr std::string_view folder_prefix = "broker-";

std::string removed_path(const std::string& cluster_path) { return cluster_path + "/removed"; }

/// The directory of the --config file of the process /proc/PID; empty if it has none, or is a
/// watchdog.
fs::path config_directory_of(const fs::path& proc) {
    if (is_watchdog(proc)) return {};
    std::ifstream arguments(proc / "cmdline");
    for (std::string argument; std::getline(arguments, argument, '\0');)
        if (argument == "--config" && std::getline(arguments, argument, '\0'))
            return fs::path(argument).parent_path();
    return {};
}

/// A copy of a running cluster has the original's pid files.
bool serves_another_folder(const Process& process, const BrokerFolder& folder) {
    const std::string proc = "/proc/" + std::to_string(process.pid);
    if (is_same_file(proc + "/fd/1", folder.log_path())) return false;
    // The log may have been deleted or rotated.
    const fs::path directory = config_directory_of(proc);
    return !directory.empty() &&
           !is_same_file(directory, fs::path(folder.properties_path()).parent_path());
}

}  // namespace

BrokerFolder::BrokerFolder(const std::string& cluster_path, int32_t id)
    : cluster_path_(cluster_path),
      path_(cluster_path + "/" + std::string(folder_prefix) + std::to_string(id)),
      id_(id) {}

base::Status BrokerFolder::prepare(bool controller) const {
    // log.dirs would split or unescape it, and name a directory outside this one.
    if (cluster_path_.find_first_of(",\\\n") != std::string::npos)
        return base::invalid("the path " + cluster_path_ +
                             " has a comma, backslash or line break, which log.dirs can't "
                             "hold\nChoose another with --dir.");
    if (!config::path_mistake(cluster_path_).empty())
        return base::invalid("the path " + cluster_path_ +
                             " looks like it has a variable or placeholder, which log.dirs "
                             "refuses\nChoose another with --dir.");
    std::error_code error;
    fs::create_directories(data_path(), error);
    if (error) return base::internal("can't make " + data_path() + ": " + error.message());
    return write_properties(*this, controller);
}

base::Status BrokerFolder::remove() const {
    const std::string list = removed_path(cluster_path_);
    RETURN_IF_ERROR(
        write_file(list, base::read_file(list).value_or("") + std::to_string(id_) + "\n"));
    std::error_code error;
    fs::remove_all(path_, error);
    return error ? base::internal("can't delete " + path_ + ": " + error.message()) : base::ok();
}

base::Result<std::string> BrokerFolder::write_overrides(const std::vector<std::string>& set) const {
    std::string text;
    for (const std::string& one : set) {
        ASSIGN_OR_RETURN(const auto setting, parse_set_argument(one));
        text += config::property_line(setting.first, setting.second);
    }
    const std::string path = path_ + "/set.properties";
    RETURN_IF_ERROR(write_file(path, text, secret_mode));
    return path;
}

base::Result<LaunchSettings> BrokerFolder::settings() const {
    const std::string path = path_ + "/launch.json";
    const std::string text = base::read_file(path).value_or("");
    const auto json = nlohmann::json::parse(std::string_view(text), nullptr, false);
    const auto is_port = [](const nlohmann::json& value) {
        return value.is_number_unsigned() && value.get<uint64_t>() <= UINT16_MAX;
    };
    if (json.is_discarded() || !json.contains("port") || !is_port(json["port"]) ||
        !json.contains("set") || !json["set"].is_array())
        return base::not_found("broker " + std::to_string(id_) + " was never started: " + path +
                               " can't be read");
    LaunchSettings out;
    out.port = json["port"];
    const auto controller = json.find("controller_port");  // not there in older files
    if (controller != json.end() && is_port(*controller)) out.controller_port = *controller;
    const auto role = json.find("controller");  // likewise
    if (role != json.end() && role->is_boolean()) out.controller = *role;
    const auto registry = json.find("registry_port");  // likewise
    if (registry != json.end() && is_port(*registry)) out.registry_port = registry->get<uint16_t>();
    if (json.contains("host") && json["host"].is_string()) out.host = json["host"];
    out.disk_faults = json.contains("disk_faults") && json["disk_faults"] == true;
    for (const auto& one : json["set"])
        if (one.is_string()) out.set.push_back(one);
    return out;
}

base::Status BrokerFolder::remember(const LaunchSettings& settings, const Process& process) const {
    nlohmann::json json{{"port", settings.port}, {"controller_port", settings.controller_port},
                        {"set", settings.set},   {"controller", settings.controller},
                        {"host", settings.host}, {"disk_faults", settings.disk_faults}};
    if (settings.registry_port) json["registry_port"] = *settings.registry_port;
    RETURN_IF_ERROR(write_file(path_ + "/launch.json", json.dump() + "\n", secret_mode));
    return write_file(path_ + "/broker.pid", process.text());
}

std::optional<Process> BrokerFolder::process() const {
    const auto named = Process::parse(base::read_file(path_ + "/broker.pid").value_or(""));
    return named && look(*named) && !serves_another_folder(*named, *this) ? named : std::nullopt;
}

std::optional<std::string> BrokerFolder::running_copy() const {
    const std::string cluster_id = meta_property(data_path(), "cluster.id");
    if (cluster_id.empty()) return std::nullopt;
    for (const fs::path& proc : process_directories()) {
        const std::string other = config_directory_of(proc).parent_path();
        if (!other.empty() && !is_same_file(other, cluster_path_) &&
            meta_property(BrokerFolder(other, id_).data_path(), "cluster.id") == cluster_id &&
            is_same_file(proc / "ns/net", "/proc/self/ns/net"))
            return other;
    }
    return std::nullopt;
}

void BrokerFolder::forget_process() const {
    std::error_code ignored;  // it may never have been there
    fs::remove(path_ + "/broker.pid", ignored);
}

bool BrokerFolder::has_pid_file() const {
    std::error_code unseen;
    return fs::exists(path_ + "/broker.pid", unseen);
}

uint64_t BrokerFolder::log_bytes() const {
    std::error_code error;
    const uintmax_t size = fs::file_size(log_path(), error);
    return error ? 0 : size;
}

std::string BrokerFolder::log_tail(uint64_t from, size_t lines) const {
    return tail_of(log_path(), from, lines);
}

std::string tail_of(const std::string& path, uint64_t from, size_t lines) {
    std::ifstream in(path);
    in.seekg(static_cast<std::streamoff>(from));
    std::deque<std::string> all;
    for (std::string line; std::getline(in, line);) {
        all.push_back(std::move(line));
        if (all.size() > lines) all.pop_front();
    }
    std::string out;
    for (const std::string& line : all) out += "\n" + line;
    return out;
}

base::Result<CommandLock> CommandLock::take(const std::string& cluster_path) {
    const std::string path = cluster_path + "/lock";
    const int descriptor = open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644);
    if (descriptor < 0) return base::internal("can't open " + path + ": " + std::strerror(errno));
    CommandLock out(descriptor);
    constexpr std::chrono::seconds patience{10};
    constexpr std::chrono::milliseconds pause{20};
    const auto deadline = std::chrono::steady_clock::now() + patience;
    while (flock(descriptor, LOCK_EX | LOCK_NB) != 0) {
        if (std::chrono::steady_clock::now() > deadline)
            return base::precondition("another `moldau local` command is at work on " +
                                      cluster_path + "\nWait until it has ended, then try again.");
        std::this_thread::sleep_for(pause);
    }
    return out;
}

base::Result<std::vector<BrokerFolder>> find_brokers(const std::string& cluster_path) {
    std::vector<BrokerFolder> out;
    std::error_code error;
    for (fs::directory_iterator entry(cluster_path, error), end; !error && entry != end;
         entry.increment(error)) {
        const std::string name = entry->path().filename();
        if (!name.starts_with(folder_prefix)) continue;
        int32_t id = -1;
        const char* const last = name.data() + name.size();
        const auto [at, bad] = std::from_chars(name.data() + folder_prefix.size(), last, id);
        if (bad == std::errc{} && at == last && id >= 0) out.emplace_back(cluster_path, id);
    }
    if (out.empty())
        return base::not_found("there is no local cluster in " + cluster_path +
                               "\nTo start one: moldau local start. To name its directory: --dir.");
    std::sort(out.begin(), out.end(), [](const auto& a, const auto& b) { return a.id() < b.id(); });
    return out;
}

base::Result<std::vector<BrokerFolder>> cluster_brokers(const std::string& cluster_path) {
    ASSIGN_OR_RETURN(const auto found, find_brokers(cluster_path));
    std::set<int32_t> removed;
    std::ifstream in(removed_path(cluster_path));
    for (int32_t id = 0; in >> id;) removed.insert(id);
    for (const BrokerFolder& folder : found) removed.erase(folder.id());  // added again
    std::vector<BrokerFolder> out;
    for (int32_t id = 0; id <= found.back().id(); ++id)
        if (!removed.contains(id)) out.emplace_back(cluster_path, id);
    return out;
}

std::string stop_command_for(const std::string& pid) {
    const fs::path broker = config_directory_of("/proc/" + pid);
    if (!broker.is_absolute() || !broker.filename().string().starts_with(folder_prefix)) return "";
    if (const auto folders = find_brokers(broker.parent_path());
        folders.ok() && std::ranges::any_of(*folders, &BrokerFolder::has_pid_file))
        return "moldau " + local_command("stop", broker.parent_path());
    // The folder was deleted while the cluster ran.
    std::string command = "kill";
    for (const fs::path& proc : process_directories())
        if (config_directory_of(proc).parent_path() == broker.parent_path())
            command += " " + proc.filename().string();
    return command;
}

bool is_same_file(const std::string& a, const std::string& b) {
    std::error_code missing;
    return fs::equivalent(a, b, missing);
}

std::string local_command(const std::string& verb, const std::string& cluster_path) {
    const bool is_default = is_same_file(cluster_path, kDefaultDirectory);
    return "local " + verb + (is_default ? "" : " --dir " + shell_quoted(cluster_path));
}

}  // namespace cli::local
