#include "storage/journal/write_out.h"

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

namespace storage::journal {

base::Status run_paced(const std::function<base::Status()>& step) {
    using Clock = std::chrono::steady_clock;
    constexpr std::chrono::milliseconds max_pause{10};
    const auto start = Clock::now();
    auto status = step();
    std::this_thread::sleep_for(std::min<Clock::duration>((Clock::now() - start) * 2, max_pause));
    return status;
}

void WriteOut::add(const std::string& path, uint64_t from, uint64_t to) {
    Range& range = files_.try_emplace(path, from, from).first->second;
    const bool had_chunk = range.ends_a_chunk();
    range = {std::min(range.from, from), std::max(range.to, to)};
    if (range.ends_a_chunk() && !had_chunk) with_chunks_.push_back(path);
}

WriteOut WriteOut::take_chunks() {
    WriteOut out;
    for (auto& path : std::exchange(with_chunks_, {})) {
        Range& range = files_.at(path);
        const uint64_t end = range.to / chunk_bytes * chunk_bytes;
        out.files_.try_emplace(std::move(path), std::exchange(range.from, end), end);
    }
    return out;
}

void WriteOut::run(io::Disk& disk, const std::function<bool()>& urgent) const {
    write(disk, urgent, true);
}

void WriteOut::run_without_pauses(io::Disk& disk) const {
    write(
        disk, [] { return false; }, false);
}

void WriteOut::write(io::Disk& disk, const std::function<bool()>& urgent, bool pauses) const {
    for (const auto& [path, range] : files_) {
        if (urgent()) return;
        // A failure is reported once per descriptor, so this must not use the log's own.
        const auto file = disk.open(path, io::Open::read_only);
        if (!file.ok()) continue;  // it was removed, or there are too few descriptors
        for (uint64_t at = range.from; at < range.to && !urgent(); at += chunk_bytes) {
            const auto step = [&] {
                return (*file)->write_back(at, std::min(chunk_bytes, range.to - at));
            };
            (pauses ? run_paced(step) : step()).IgnoreError();
        }
    }
}

}  // namespace storage::journal
