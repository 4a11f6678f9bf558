#include "config/listener_view.h"

#include "absl/strings/ascii.h"
#include "base/check.h"
#include "config/broker_options.h"
#include "config/listener_key.h"

namespace config {

namespace {

/// The value without surrounding whitespace; nullopt if it is absent or blank.
std::optional<std::string> text_of(const Configs& configs, Configs::const_iterator found) {
    if (found == configs.end()) return std::nullopt;
    std::string text = found->second;
    absl::StripAsciiWhitespace(&text);
    return text.empty() ? std::nullopt : std::optional(std::move(text));
}

}  // namespace

ListenerView::ListenerView(const Configs& static_configs, std::string_view listener)
    : configs_(static_configs),
      prefix_(std::string(kOfListeners) + absl::AsciiStrToLower(std::string(listener)) + ".") {}

ListenerView ListenerView::of_mechanism(std::string_view mechanism) const {
    ListenerView out = *this;
    out.mechanism_ = absl::AsciiStrToLower(std::string(mechanism)) + ".";
    return out;
}

Configs::const_iterator ListenerView::find(std::string_view option) const {
    auto own = configs_.find(prefix_ + mechanism_ + std::string(option));
    if (own == configs_.end()) own = configs_.find(prefix_ + std::string(option));
    return own != configs_.end() ? own : configs_.find(option);
}

std::optional<std::string> ListenerView::set(std::string_view option) const {
    return text_of(configs_, find(option));
}

bool ListenerView::emptied(std::string_view option) const {
    return find(option) != configs_.end() && !set(option);
}

std::optional<std::string> ListenerView::set(std::string_view mechanism,
                                             std::string_view option) const {
    return text_of(configs_, configs_.find(prefix_ + absl::AsciiStrToLower(std::string(mechanism)) +
                                           "." + std::string(option)));
}

std::vector<std::string> ListenerView::list(std::string_view option) const {
    const base::Option* row = broker_options().find(option);
    CHECK(row != nullptr && row->type == base::OptionType::list) << "no such list: " << option;
    return base::split_list(set(option).value_or(row->fallback.value_or("")));
}

}  // namespace config
