#include "broker/faults/rule_files.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "common/io/descriptor.h"

namespace broker {
namespace {

constexpr const char* match_counter = "matches";
constexpr const char* hit_counter = "hits";

/// O_APPEND gives each writer another position, even in another process.
uint64_t increment_counter(const std::string& path) {
    const io::Descriptor file(
        ::open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644));
    if (!file.is_open() || ::write(file.get(), ".", 1) != 1) return 0;
    return static_cast<uint64_t>(std::max<off_t>(::lseek(file.get(), 0, SEEK_CUR), 0));
}

}  // namespace

std::vector<ArmedRule> RuleFiles::parse(const std::string& text) {
    std::vector<ArmedRule> out;
    for (const auto line : absl::StrSplit(text, '\n')) {
        const std::pair<std::string, std::string> parts =
            absl::StrSplit(line, absl::MaxSplits(' ', 1));
        uint32_t id = 0;
        auto rule = kafka::parse_fault_rule(parts.second);
        if (absl::SimpleAtoi(parts.first, &id) && rule.ok())
            out.push_back({id, parts.second, *std::move(rule)});
    }
    return out;
}

std::string RuleFiles::serialize(const std::vector<ArmedRule>& rules) {
    std::string out;
    for (const ArmedRule& one : rules) absl::StrAppend(&out, one.id, " ", one.text, "\n");
    return out;
}

std::string RuleFiles::counter_path(uint32_t id, const char* name) const {
    return absl::StrCat(path_, ".", id, ".", name);
}

base::Result<uint32_t> RuleFiles::reserve_id() const {
    for (uint32_t id = 1;; ++id) {
        const std::string path = counter_path(id, hit_counter);
        const io::Descriptor file(
            ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
        if (file.is_open()) return id;
        if (errno != EEXIST)
            return base::internal("can't create " + path + ": " +
                                  std::generic_category().message(errno));
    }
}

uint64_t RuleFiles::count_match(uint32_t id) const {
    return increment_counter(counter_path(id, match_counter));
}

uint64_t RuleFiles::count_hit(uint32_t id) const {
    return increment_counter(counter_path(id, hit_counter));
}

uint64_t RuleFiles::hits(uint32_t id) const {
    std::error_code error;
    const auto size = std::filesystem::file_size(counter_path(id, hit_counter), error);
    return error ? 0 : size;
}

}  // namespace broker
