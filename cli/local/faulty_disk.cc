#include "cli/local/faulty_disk.h"

#include <array>
#include <filesystem>
#include <fstream>
#include <string_view>

#include "cli/local/power_loss.h"
#include "cli/terminal/files.h"
#include "common/base/file.h"

namespace cli::local {
namespace {

struct FaultWords {
    std::string_view for_shim, for_users;
};
/// Indexed by FaultyDisk::Fault.
constexpr std::array<FaultWords, 5> kFaultWords{
    {{"", ""}, {"slow", "slow"}, {"fail", "failed"}, {"no-space", "full"}, {"full", "full"}}};

/// A line in the notes, after which all hits belong to the current fault.
constexpr std::string_view kInjectionNote = "I";

}  // namespace

std::string name_of(FaultyDisk::Fault fault) {
    return std::string(kFaultWords[static_cast<size_t>(fault)].for_users);
}

std::string FaultyDisk::path(const char* extension) const {
    return folder_.cluster_path() + "/disk-" + std::to_string(folder_.id()) + extension;
}

std::string FaultyDisk::kept_path() const { return folder_.data_path() + "/" + kept_folder; }

base::Status FaultyDisk::check_enabled() const {
    if (const auto settings = folder_.settings(); settings.ok() && settings->disk_faults)
        return base::ok();
    const std::string& cluster = folder_.cluster_path();
    return base::precondition("this cluster was started without disk faults\nRun: moldau " +
                              local_command("stop", cluster) + " && moldau " +
                              local_command("start --disk-faults", cluster));
}

base::Result<std::vector<std::string>> FaultyDisk::prepare() const {
    if (std::error_code unseen; !std::filesystem::exists(notes_path(), unseen))
        RETURN_IF_ERROR(mark_all_durable());
    return std::vector<std::string>{"DISK_SHIM_NOTES=" + notes_path(),
                                    "DISK_SHIM_KEPT=" + kept_path(),
                                    "DISK_SHIM_FAULT=" + fault_path()};
}

base::Status FaultyDisk::mark_all_durable() const {
    return note_all_safe(notes_path(), folder_.data_path());
}

void FaultyDisk::reset() const {
    std::error_code ignored;  // most clusters have none of them
    for (const std::string& one : {notes_path(), fault_path(), kept_path()})
        std::filesystem::remove_all(one, ignored);
}

base::Status FaultyDisk::inject(Fault fault, std::chrono::milliseconds sync_delay) const {
    std::ofstream notes(notes_path(), std::ios::app);
    notes << kInjectionNote << "\n";
    notes.close();
    if (!notes) return base::internal("can't write " + notes_path());
    std::string text(kFaultWords[static_cast<size_t>(fault)].for_shim);
    if (fault == Fault::slow) text += " " + std::to_string(sync_delay.count());
    return write_file(fault_path(), text);
}

FaultyDisk::Fault FaultyDisk::fault() const {
    const std::string text = base::read_file(fault_path()).value_or("");
    for (size_t i = 1; i < kFaultWords.size(); ++i)
        if (text.starts_with(kFaultWords[i].for_shim)) return static_cast<Fault>(i);
    return Fault::none;
}

std::optional<bool> FaultyDisk::was_hit() const {
    if (fault() == Fault::none) return std::nullopt;
    std::ifstream notes(notes_path());
    bool hit = false;
    for (std::string line; std::getline(notes, line);)
        hit = line != kInjectionNote && (hit || line.starts_with("F "));
    return hit;
}

void FaultyDisk::heal() const {
    std::error_code ignored;  // there may be no fault
    std::filesystem::remove(fault_path(), ignored);
}

base::Status FaultyDisk::lose_power(uint64_t seed) const {
    return local::lose_power(notes_path(), folder_.data_path(), seed).status();
}

}  // namespace cli::local
