#include "common/metadata/group_settings.h"

#include "common/config/view.h"

namespace metadata {

const GroupSettings::Entry& GroupSettings::entry(const ImagePtr& image, std::string_view group) {
    if (image != image_) {
        image_ = image;
        entries_.clear();
    }
    if (image->group_configs(group).empty()) group = "";
    if (const auto found = entries_.find(group); found != entries_.end()) return found->second;
    const config::ConfigView view(*image, broker_, static_configs_);
    Entry resolved{config::consumer_group_settings(view, group),
                   config::share_group_settings(view, group),
                   config::streams_group_settings(view, group)};
    return entries_.emplace(group, std::move(resolved)).first->second;
}

}  // namespace metadata
