#include "broker/membership/link_faults.h"

#include <sstream>

#include <unistd.h>
#include <cstdio>
#include <fstream>
#include "common/base/file.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

std::set<int32_t> cut_from(const std::string& faults, int32_t self) {
    std::set<int32_t> out;
    std::istringstream lines(faults);
    for (int32_t a = 0, b = 0; lines >> a >> b;) {
        if (a == self) out.insert(b);
        if (b == self) out.insert(a);
    }
    return out;
}

}  // namespace

base::Result<std::unique_ptr<LinkFaults>> LinkFaults::start(
    io::Shard& shard, const std::string& file, int32_t self,
    std::function<void(const std::set<int32_t>&)> cut) {
    std::unique_ptr<LinkFaults> out(new LinkFaults(file, self, std::move(cut)));
    ASSIGN_OR_RETURN(out->watch_,
                     io::FileWatch::start(shard, file, [faults = out.get()] { faults->look(); }));
    shard.run([faults = out.get()] {
        faults->write_receipt();
        faults->look();
    });
    return out;
}

void LinkFaults::look() {
    const std::string text = base::read_file(file_).value_or("");
    if (text == seen_) return;
    seen_ = text;
    const auto cut = cut_from(seen_, self_);
    cut_(cut);
    spdlog::warn("simulated network partition from {} nodes (local.faults.file={})", cut.size(),
                 file_);
    write_receipt();
}

void LinkFaults::write_receipt() const {
    const std::string path = receipt_path(file_, self_), temporary = path + ".new";
    std::ofstream out(temporary);
    out << getpid() << '\n' << seen_;
    out.close();
    if (!out || std::rename(temporary.c_str(), path.c_str()) != 0)
        spdlog::warn("can't write {}, which `moldau local cut` waits for", path);
}

}  // namespace broker
