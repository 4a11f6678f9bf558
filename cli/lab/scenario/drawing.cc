#include "cli/lab/scenario/drawing.h"

#include <algorithm>

#include "absl/strings/str_replace.h"

namespace lab {

std::string apply_to(const std::string& lines, const std::string& selector) {
    return absl::StrReplaceAll(lines, {{"WHO", selector}});
}

std::vector<std::string> shuffled_brokers(int count, std::mt19937_64& random) {
    std::vector<std::string> out;
    out.reserve(static_cast<size_t>(count));
    for (int id = 0; id < count; ++id) out.push_back("broker " + std::to_string(id));
    std::ranges::shuffle(out, random);
    return out;
}

std::string short_load(std::mt19937_64& random) {
    return "load " + std::to_string(250 * (random() % 9)) + "ms\n";
}

}  // namespace lab
