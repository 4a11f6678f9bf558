#include "config/listener_options.h"

#include <variant>

#include "base/check.h"
#include "config/broker_options.h"

namespace config {

namespace {

const base::Option& known(std::string_view option) {
    const base::Option* row = broker_options().find(option);
    CHECK(row != nullptr) << "no such option: " << option;
    return *row;
}

template <class T>
T value_of(const ListenerView& view, std::string_view option) {
    const auto value = base::parse(known(option), text_of(view, option));
    CHECK(value.ok()) << value.status();
    return std::get<T>(*value);
}

}  // namespace

std::string text_of(const ListenerView& view, std::string_view option) {
    return view.set(option).value_or(known(option).fallback.value_or(""));
}

int64_t number_of(const ListenerView& view, std::string_view option) {
    return value_of<int64_t>(view, option);
}

bool is_on(const ListenerView& view, std::string_view option) {
    return value_of<bool>(view, option);
}

bool takes_both(const Configs& static_configs) {
    return is_on(ListenerView(static_configs, ""), "controller.listener.ssl.migration.enable");
}

}  // namespace config
