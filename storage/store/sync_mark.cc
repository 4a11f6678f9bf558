#include "storage/store/sync_mark.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>

#include "common/base/crc32c.h"
#include "common/base/endian.h"

namespace storage {

namespace {

constexpr off_t kBlock = 4096;
using Slot = std::array<std::byte, sizeof(uint64_t) + sizeof(uint32_t)>;

Slot encode_slot(uint64_t number) {
    Slot out;
    base::store_be(out.data(), number);
    base::store_be(out.data() + sizeof number, base::crc32c({out.data(), sizeof number}));
    return out;
}

base::Status failed(const std::string& path) {
    return base::unavailable(path + ": " + std::system_category().message(errno));
}

}  // namespace

base::Result<std::unique_ptr<SyncMark>> SyncMark::open(const std::string& directory) {
    std::string path = directory + "/SYNCED";
    const int file = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644);
    if (file < 0) return failed(path);
    std::unique_ptr<SyncMark> mark(new SyncMark(file, std::move(path)));
    RETURN_IF_ERROR(mark->read());
    if (mark->number_ > 0) return mark;
    const int folder = ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const bool synced = folder >= 0 && ::fsync(folder) == 0;
    const auto status = synced ? base::ok() : failed(directory);
    if (folder >= 0) ::close(folder);
    RETURN_IF_ERROR(status);
    return mark;
}

SyncMark::~SyncMark() { ::close(file_); }

base::Status SyncMark::read() {
    for (const int slot : {0, 1}) {
        Slot bytes;
        const auto size = ::pread(file_, bytes.data(), bytes.size(), slot * kBlock);
        if (size < 0) return failed(path_);
        const auto number = base::load_be<uint64_t>(bytes.data());
        if (size != static_cast<ssize_t>(bytes.size()) || bytes != encode_slot(number)) continue;
        if (number <= number_) continue;
        number_ = number;
        next_slot_ = 1 - slot;
    }
    synced_ = number_;
    return base::ok();
}

base::Status SyncMark::advance(uint64_t to) {
    for (auto known = synced_.load(); known < to && !synced_.compare_exchange_weak(known, to);) {
    }
    std::lock_guard lock(writing_);
    if (to <= number_) return base::ok();
    const uint64_t number = synced_;
    RETURN_IF_ERROR(write(number));
    number_ = number;
    next_slot_ = 1 - next_slot_;
    return base::ok();
}

base::Status SyncMark::write(uint64_t number) {
    const auto bytes = encode_slot(number);
    const auto size = ::pwrite(file_, bytes.data(), bytes.size(), next_slot_ * kBlock);
    if (size != static_cast<ssize_t>(bytes.size()) || ::fdatasync(file_) != 0) return failed(path_);
    return base::ok();
}

}  // namespace storage
