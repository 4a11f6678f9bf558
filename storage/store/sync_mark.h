#pragma once
#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>

#include "common/base/status.h"

namespace storage {

/// A small file with the number of the last synced row in a store's write-ahead log. A log that
/// ends before that row was damaged; one that ends after it was torn by a crash. The two can't be
/// distinguished otherwise.
///
/// Writes alternate between two slots, so that a torn write leaves the previous number. Each slot
/// is a separate block with the number (u64) and its CRC-32C (u32), big-endian.
class SyncMark {
  public:
    /// Creates the file if it is missing. If it is new or has no valid slot, the number is 0, which
    /// means unknown.
    static base::Result<std::unique_ptr<SyncMark>> open(const std::string& directory);
    ~SyncMark();
    SyncMark(const SyncMark&) = delete;
    SyncMark& operator=(const SyncMark&) = delete;

    uint64_t number() const { return number_; }
    /// Durably records that all rows up to `to` are synced. Thread-safe; concurrent calls share a
    /// write. Must not be called again after an error.
    base::Status advance(uint64_t to);

  private:
    SyncMark(int file, std::string path) : file_(file), path_(std::move(path)) {}
    base::Status read();
    base::Status write(uint64_t number);

    const int file_;
    const std::string path_;
    std::atomic<uint64_t> synced_ = 0;  // the number for the next write
    std::mutex writing_;
    uint64_t number_ = 0;
    int next_slot_ = 0;
};

}  // namespace storage
