#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/local/folder.h"
#include "common/base/status.h"

namespace cli::local {

/// The disk of a broker that runs with the disk shim, which applies the faults.
class FaultyDisk {
  public:
    enum class Fault : uint8_t {
        none,
        slow,
        failed,  // syncs fail, after which the broker does not use the disk until it restarts
        full,
        full_for_metadata,
    };

    explicit FaultyDisk(BrokerFolder folder) : folder_(std::move(folder)) {}

    /// kFailedPrecondition, with the remedy: the broker was started without the shim.
    base::Status check_enabled() const;
    /// The shim's variables, as NAME=VALUE. The first call marks the existing files as durable.
    base::Result<std::vector<std::string>> prepare() const;
    /// For files that were changed while the broker was down.
    base::Status mark_all_durable() const;
    /// Forgets the fault and what was synced. The broker must be down.
    void reset() const;

    /// `sync_delay` applies to Fault::slow.
    base::Status inject(Fault, std::chrono::milliseconds sync_delay = {}) const;
    Fault fault() const;
    /// Whether a write or a sync has met the fault; nullopt if there is no fault.
    std::optional<bool> was_hit() const;
    void heal() const;
    /// Discards a random part of what was not synced. The broker must be down.
    base::Status lose_power(uint64_t seed) const;

  private:
    std::string path(const char* extension) const;
    std::string notes_path() const { return path(".notes"); }
    std::string fault_path() const { return path(".fault"); }
    std::string kept_path() const;

    BrokerFolder folder_;
};

/// "slow", "failed" or "full"; empty for Fault::none.
std::string name_of(FaultyDisk::Fault);

}  // namespace cli::local
