#include "broker/membership/link_faults.h"

#include <sstream>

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

base::Result<std::unique_ptr<FaultFile>> watch_link_faults(
    io::Shard& shard, const std::string& file, int32_t self,
    std::function<void(const std::set<int32_t>&)> cut) {
    return FaultFile::watch(shard, file, self, [=, cut = std::move(cut)](const std::string& text) {
        const auto nodes = cut_from(text, self);
        cut(nodes);
        spdlog::warn("simulated network partition from {} nodes (local.faults.file={})",
                     nodes.size(), file);
    });
}

}  // namespace broker
