#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/ids.h"

/// The keys of the objects. None is ever written twice.
namespace tiering {

/// Has the chunks of backups.
inline const std::string backup_data_folder = "backups/data/";

/// These end with '/'.
std::string topic_folder(const base::TopicId&);
std::string partition_folder(const base::TopicPartition&);

struct ObjectName {
    enum class Kind : uint8_t { records, page, manifest };

    /// This is the version of the one commit that may first refer to the object. Once the tier has
    /// this version, an object that it does not refer to is garbage for good.
    int64_t version = 0;
    base::Offset first = 0;
    uint64_t random = 0;
    Kind kind = Kind::records;
    bool encrypted = false;

    std::string text() const;
};

/// The version in a name within a partition's folder; nullopt if the name is not one of ours.
std::optional<int64_t> version_in(std::string_view name);
/// Names come from the metadata log or from an authenticated manifest. So an object that should be
/// encrypted can't be replaced with a plain one.
bool is_encrypted(std::string_view name);

}  // namespace tiering
