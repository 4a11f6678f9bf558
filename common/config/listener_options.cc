#include "common/config/listener_options.h"

#include <variant>

#include "common/base/check.h"
#include "common/config/broker_options.h"

namespace config {

namespace {

const base::Option& broker_option_named(std::string_view option) {
    const base::Option* row = broker_options().find(option);
    CHECK(row != nullptr) << "no such option: " << option;
    return *row;
}

template <class T>
T typed_value(const ListenerView& view, std::string_view option) {
    const auto value = base::parse(broker_option_named(option), text_of(view, option));
    CHECK(value.ok()) << value.status();
    return std::get<T>(*value);
}

}  // namespace

std::string text_of(const ListenerView& view, std::string_view option) {
    return view.get(option).value_or(broker_option_named(option).fallback.value_or(""));
}

int64_t number_of(const ListenerView& view, std::string_view option) {
    return typed_value<int64_t>(view, option);
}

bool is_on(const ListenerView& view, std::string_view option) {
    return typed_value<bool>(view, option);
}

bool accepts_tls_and_plaintext(const Configs& static_configs) {
    return is_on(ListenerView(static_configs, ""), "controller.listener.ssl.migration.enable");
}

}  // namespace config
