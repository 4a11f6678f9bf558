#pragma once
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "common/config/group_settings.h"
#include "common/metadata/image.h"

namespace metadata {

/// Caches the effective settings of groups, so that every request can look them up. For one thread.
/// A result is valid until the next call with another image.
class GroupSettings {
  public:
    /// `static_configs` must outlive it.
    GroupSettings(base::BrokerId broker, const config::Configs& static_configs)
        : broker_(broker), static_configs_(static_configs) {}

    const config::ConsumerGroupSettings& consumer(const ImagePtr& image, std::string_view group) {
        return entry(image, group).consumer;
    }
    const config::ShareGroupSettings& share(const ImagePtr& image, std::string_view group) {
        return entry(image, group).share;
    }
    const config::StreamsGroupSettings& streams(const ImagePtr& image, std::string_view group) {
        return entry(image, group).streams;
    }

  private:
    struct Entry {
        config::ConsumerGroupSettings consumer;
        config::ShareGroupSettings share;
        config::StreamsGroupSettings streams;
    };
    const Entry& entry(const ImagePtr&, std::string_view group);

    base::BrokerId broker_;
    const config::Configs& static_configs_;
    ImagePtr image_;
    std::map<std::string, Entry, std::less<>> entries_;  // "": all groups without configs
};

}  // namespace metadata
