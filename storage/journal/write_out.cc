#include "storage/journal/write_out.h"

#include <algorithm>
#include <chrono>
#include <thread>

namespace storage::journal {

namespace {

constexpr uint64_t write_out_chunk_bytes = uint64_t{128} << 10;
// Limits this work to a third of the disk's time.
constexpr int pause_factor = 2;
constexpr std::chrono::milliseconds max_write_pause{10};

}  // namespace

void WriteOut::add(const std::string& path, uint64_t from, uint64_t to) {
    const auto [at, is_new] = files_.try_emplace(path, from, to);
    if (is_new) return;
    at->second.from = std::min(at->second.from, from);
    at->second.to = std::max(at->second.to, to);
}

void WriteOut::run(io::Disk& disk, const std::function<bool()>& urgent) const {
    using Clock = std::chrono::steady_clock;
    for (const auto& [path, range] : files_) {
        if (urgent()) return;
        // A failure is reported once per descriptor, so this must not use the log's own.
        const auto file = disk.open(path, io::Open::read_only);
        if (!file.ok()) continue;  // it was removed, or there are too few descriptors
        for (uint64_t at = range.from; at < range.to && !urgent(); at += write_out_chunk_bytes) {
            const auto start = Clock::now();
            (*file)->write_back(at, std::min(write_out_chunk_bytes, range.to - at)).IgnoreError();
            const auto elapsed = Clock::now() - start;
            std::this_thread::sleep_for(
                std::min<Clock::duration>(elapsed * pause_factor, max_write_pause));
        }
    }
}

}  // namespace storage::journal
