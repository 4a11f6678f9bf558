#include "broker/membership/fault_file.h"

#include <unistd.h>

#include <cstdio>
#include <fstream>

#include "common/base/file.h"
#include "spdlog/spdlog.h"

namespace broker {

base::Result<std::unique_ptr<FaultFile>> FaultFile::watch(io::Shard& shard, const std::string& file,
                                                          int32_t self, Apply apply) {
    std::unique_ptr<FaultFile> out(new FaultFile(file, self, std::move(apply)));
    ASSIGN_OR_RETURN(out->watch_,
                     io::FileWatch::start(shard, file, [faults = out.get()] { faults->read(); }));
    shard.run([faults = out.get()] {
        faults->write_receipt();
        faults->read();
    });
    return out;
}

void FaultFile::read() {
    const std::string text = base::read_file(file_).value_or("");
    if (text == applied_) return;
    applied_ = text;
    apply_(applied_);
    write_receipt();
}

void FaultFile::write_receipt() const {
    const std::string path = receipt_path(file_, self_), temporary = path + ".new";
    std::ofstream out(temporary);
    out << getpid() << '\n' << applied_;
    out.close();
    if (!out || std::rename(temporary.c_str(), path.c_str()) != 0)
        spdlog::warn("can't write {}, which `moldau local` waits for", path);
}

}  // namespace broker
