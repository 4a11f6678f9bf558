#include "common/config/listener_view.h"

#include "absl/strings/ascii.h"
#include "common/base/check.h"
#include "common/config/broker_options.h"
#include "common/config/listener_key.h"

namespace config {

namespace {

/// The value without surrounding whitespace; nullopt if it is absent or blank.
std::optional<std::string> trimmed_value(const Configs& configs, Configs::const_iterator found) {
    if (found == configs.end()) return std::nullopt;
    std::string text = found->second;
    absl::StripAsciiWhitespace(&text);
    return text.empty() ? std::nullopt : std::optional(std::move(text));
}

}  // namespace

ListenerView::ListenerView(const Configs& static_configs, std::string_view listener)
    : configs_(static_configs),
      prefix_(std::string(kListenerPrefix) + absl::AsciiStrToLower(std::string(listener)) + ".") {}

ListenerView ListenerView::for_mechanism(std::string_view mechanism) const {
    ListenerView out = *this;
    out.mechanism_ = absl::AsciiStrToLower(std::string(mechanism)) + ".";
    return out;
}

Configs::const_iterator ListenerView::find(std::string_view option) const {
    auto specific = configs_.find(prefix_ + mechanism_ + std::string(option));
    if (specific == configs_.end()) specific = configs_.find(prefix_ + std::string(option));
    return specific != configs_.end() ? specific : configs_.find(option);
}

std::optional<std::string> ListenerView::get(std::string_view option) const {
    return trimmed_value(configs_, find(option));
}

bool ListenerView::is_blank(std::string_view option) const {
    return find(option) != configs_.end() && !get(option);
}

std::optional<std::string> ListenerView::get(std::string_view mechanism,
                                             std::string_view option) const {
    const std::string key = prefix_ + for_mechanism(mechanism).mechanism_ + std::string(option);
    return trimmed_value(configs_, configs_.find(key));
}

std::vector<std::string> ListenerView::list(std::string_view option) const {
    const base::Option* row = broker_options().find(option);
    CHECK(row != nullptr && row->type == base::OptionType::list) << "no such list: " << option;
    return base::split_list(get(option).value_or(row->fallback.value_or("")));
}

}  // namespace config
