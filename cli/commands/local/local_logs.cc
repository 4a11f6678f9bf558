#include <algorithm>
#include <cstdio>
#include <deque>
#include <fstream>
#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "cli/commands/local/local.h"
#include "cli/terminal/output.h"
#include "cli/terminal/signals.h"

namespace cli {
namespace {

/// Reads the complete lines of a log that may still grow.
class BrokerLogReader {
  public:
    explicit BrokerLogReader(local::BrokerFolder folder) : folder_(std::move(folder)) {}

    int32_t id() const { return folder_.id(); }

    /// Continues after the last complete line, or starts over if the log was truncated.
    void reopen() {
        if (folder_.log_bytes() < offset_) offset_ = 0;
        file_ = std::ifstream(folder_.log_path());
        file_.seekg(static_cast<std::streamoff>(offset_));
        advance();
    }
    bool has_line() const { return file_.good(); }
    const std::string& line() const { return line_; }
    void advance() {
        if (std::getline(file_, line_).good()) offset_ += line_.size() + 1;
    }

    /// Empty for a line without a timestamp, which therefore stays with the line before it.
    std::string_view time() const {
        constexpr std::string_view example = "2026-01-31 23:59:59.999";
        return std::string_view(line_).substr(0,
                                              absl::ascii_isdigit(line_[0]) ? example.size() : 0);
    }

  private:
    local::BrokerFolder folder_;
    std::ifstream file_;
    std::string line_;
    uint64_t offset_ = 0;
};

/// Null if no log has another line.
BrokerLogReader* with_oldest_line(std::vector<BrokerLogReader>& logs) {
    BrokerLogReader* out = nullptr;
    for (BrokerLogReader& log : logs)
        if (log.has_line() && (out == nullptr || log.time() < out->time())) out = &log;
    return out;
}

struct LocalLogs {
    Directory directory;
    Common common;
    std::vector<int32_t> ids;
    std::optional<int32_t> tail;
    bool follow = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(auto folders, local::find_brokers(directory.absolute()));
        if (!ids.empty()) folders.clear();
        for (const int32_t id : ids) {
            ASSIGN_OR_RETURN(auto folder, directory.broker(id));
            folders.push_back(std::move(folder));
        }
        std::vector<BrokerLogReader> logs(folders.begin(), folders.end());
        print_new_lines(logs, tail);
        if (!follow) return base::ok();
        Signals signals;
        while (std::fflush(stdout) == 0 && !signals.wait(std::chrono::milliseconds(100))) {
            if (ids.empty()) add_new_brokers(logs);
            print_new_lines(logs, std::nullopt);
        }
        return base::ok();
    }

    void add_new_brokers(std::vector<BrokerLogReader>& logs) const {
        const auto folders = local::find_brokers(directory.absolute());
        if (!folders.ok()) return;
        for (const local::BrokerFolder& folder : *folders)
            if (std::ranges::find(logs, folder.id(), &BrokerLogReader::id) == logs.end())
                logs.emplace_back(folder);
    }

    void print_new_lines(std::vector<BrokerLogReader>& logs, std::optional<int32_t> max) const {
        for (BrokerLogReader& log : logs) log.reopen();
        std::deque<std::string> last;
        while (BrokerLogReader* log = with_oldest_line(logs)) {
            if (max) last.push_back(formatted(*log));
            else std::puts(formatted(*log).c_str());
            if (max && std::ssize(last) > *max) last.pop_front();
            log->advance();
        }
        for (const std::string& line : last) std::puts(line.c_str());
    }

    std::string formatted(const BrokerLogReader& log) const {
        if (common.format == Format::json)
            return Json{{"broker", log.id()}, {"line", log.line()}}.dump(
                -1, ' ', false, Json::error_handler_t::replace);
        return (ids.size() == 1 ? "" : "broker-" + std::to_string(log.id()) + " | ") + log.line();
    }
};

}  // namespace

void add_local_logs(CLI::App& local, Chosen& chosen) {
    auto [command, logs] =
        add_command<LocalLogs>(local, chosen, "logs", "Print the brokers' logs, merged by time");
    command->add_option("ID", logs->ids, "The brokers (default: all)")->check(at_least(0));
    command->add_flag("-f,--follow", logs->follow, "Keep printing new lines, until Ctrl-C");
    command->add_option("-n,--tail", logs->tail, "Number of lines from the end (default: all)")
        ->check(at_least(0));
    logs->directory.add_option(*command);
    add_format_option(*command, logs->common);
}

}  // namespace cli
