#include "cli/local/faults.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include <thread>
#include "broker/membership/fault_file.h"
#include "cli/terminal/files.h"
#include "common/base/contains.h"
#include "common/base/file.h"

namespace cli::local {

Cut Cut::between(int32_t one, int32_t other) {
    return {std::min(one, other), std::max(one, other)};
}

std::vector<Cut> Faults::read() const {
    std::vector<Cut> out;
    std::ifstream in(path_);
    for (std::string line; std::getline(in, line);) {
        std::istringstream words(line);
        int32_t one = -1, other = -1;
        std::string more;
        if (words >> one >> other && !(words >> more) && one >= 0 && other >= 0 && one != other)
            out.push_back(Cut::between(one, other));
    }
    std::ranges::sort(out);
    const auto twice = std::ranges::unique(out);
    out.erase(twice.begin(), twice.end());
    return out;
}

base::Status Faults::write(const std::vector<Cut>& cuts) const {
    std::string text;
    for (const Cut& cut : cuts) text += std::to_string(cut.a) + " " + std::to_string(cut.b) + "\n";
    return write_file(path_, text);
}

base::Result<bool> Faults::cut(Cut which) const {
    auto cuts = read();
    if (base::contains(cuts, which)) return false;
    cuts.push_back(which);
    std::ranges::sort(cuts);
    RETURN_IF_ERROR(write(cuts));
    return true;
}

base::Result<bool> Faults::heal(Cut which) const {
    auto cuts = read();
    if (std::erase(cuts, which) == 0) return false;
    RETURN_IF_ERROR(write(cuts));
    return true;
}

base::Status Faults::heal_all() const {
    std::error_code unseen;
    for (const std::string& file : {std::string(rule_files().path()), path_})
        if (std::filesystem::exists(file, unseen)) RETURN_IF_ERROR(write_file(file, ""));
    return base::ok();
}

std::vector<broker::ArmedRule> Faults::armed() const {
    return broker::RuleFiles::parse(base::read_file(rule_files().path()).value_or(""));
}

base::Result<uint32_t> Faults::arm(const std::string& rule) const {
    ASSIGN_OR_RETURN(kafka::FaultRule parsed, kafka::parse_fault_rule(rule));
    ASSIGN_OR_RETURN(const uint32_t id, rule_files().reserve_id());
    auto rules = armed();
    rules.push_back({id, rule, std::move(parsed)});
    RETURN_IF_ERROR(write_file(rule_files().path(), broker::RuleFiles::serialize(rules)));
    return id;
}

base::Status Faults::disarm(uint32_t id) const {
    auto rules = armed();
    std::erase_if(rules, [id](const broker::ArmedRule& one) { return one.id == id; });
    return write_file(rule_files().path(), broker::RuleFiles::serialize(rules));
}

bool Faults::is_pending_at(const BrokerFolder& folder, const std::string& file) {
    const auto process = folder.process();
    if (!process || look(*process).value_or(Look{}).paused) return false;
    const std::string pid = std::to_string(process->pid) + "\n";
    const std::string receipt =
        base::read_file(broker::FaultFile::receipt_path(file, folder.id())).value_or("");
    // Without a receipt it is starting, and has yet to read the file; or its release is before
    // 0.4.0.
    return receipt.starts_with(pid) && receipt != pid + base::read_file(file).value_or("");
}

base::Status Faults::wait_until_applied(const std::vector<BrokerFolder>& folders,
                                        std::chrono::steady_clock::time_point deadline) const {
    for (const BrokerFolder& folder : folders)
        while (is_pending_at(folder, path_) || is_pending_at(folder, rule_files().path())) {
            if (std::chrono::steady_clock::now() > deadline)
                return absl::DeadlineExceededError("broker " + std::to_string(folder.id()) +
                                                   " has not applied " + path_ +
                                                   " yet\nSee its log: " + folder.log_path());
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
        }
    return base::ok();
}

}  // namespace cli::local
