#include "storage/tiering/names.h"

#include <array>
#include <charconv>

#include "fmt/core.h"

namespace tiering {

namespace {

constexpr std::string_view kEncryptedSuffix = ".aes";
constexpr size_t kVersionDigits = 10;

}  // namespace

std::string topic_folder(const base::TopicId& id) { return "topics/" + id.to_string() + "/"; }

std::string partition_folder(const base::TopicPartition& id) {
    return topic_folder(id.topic) + std::to_string(id.index) + "/";
}

std::string ObjectName::text() const {
    constexpr std::array kinds{"records", "page", "manifest"};
    return fmt::format("{:0{}}-{:020}-{:016x}.{}{}", version, kVersionDigits, first, random,
                       kinds.at(static_cast<size_t>(kind)), encrypted ? kEncryptedSuffix : "");
}

std::optional<int64_t> version_in(std::string_view name) {
    if (name.find('-') != kVersionDigits) return std::nullopt;
    int64_t version = 0;
    const char* const end = name.data() + kVersionDigits;
    if (std::from_chars(name.data(), end, version).ptr != end) return std::nullopt;
    return version;
}

bool is_encrypted(std::string_view name) { return name.ends_with(kEncryptedSuffix); }

}  // namespace tiering
