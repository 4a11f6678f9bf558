#include "common/base/sim/exemption.h"

#include <algorithm>
#include <cinttypes>
#include <cstdio>
#include <string>
#include <vector>

namespace base::sim {

namespace {

std::vector<Exemption*>& all_exemptions() {
    static std::vector<Exemption*> all;
    return all;
}

}  // namespace

Exemption::Exemption(std::string_view name, uint64_t max_per_1000_seeds)
    : name_(name), max_per_1000_seeds_(max_per_1000_seeds) {
    all_exemptions().push_back(this);
}

Exemption::~Exemption() { std::erase(all_exemptions(), this); }

void Exemption::reset_all() {
    for (Exemption* one : all_exemptions()) one->count_ = 0;
}

bool Exemption::report_all(uint64_t seeds) {
    bool within_bounds = true;
    for (const Exemption* one : all_exemptions()) {
        const uint64_t max = one->max_per_1000_seeds_ * std::max<uint64_t>(seeds, 1000) / 1000;
        const bool exceeds = one->count_ > max;
        std::printf("%s: %" PRIu64 " %s (at most %" PRIu64 ")\n", exceeds ? "FAILED" : "exempt",
                    one->count_, std::string(one->name_).c_str(), max);
        within_bounds = within_bounds && !exceeds;
    }
    return within_bounds;
}

}  // namespace base::sim
