#include "broker/network/connection_limits.h"

#include <charconv>
#include <optional>
#include <string_view>

#include "absl/strings/ascii.h"
#include "common/config/listener_key.h"
#include "common/config/view.h"
#include "common/io/descriptors.h"
#include "common/io/host.h"

namespace broker {

namespace {

std::optional<size_t> parse_count(std::string_view text) {
    size_t out = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
    if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return out;
}

/// Finds the address in a list such as `10.0.0.7:20,[::1]:5`.
std::optional<size_t> override_of(const std::string& overrides, const std::string& address) {
    for (const auto& one : base::split_list(overrides))
        if (io::host_of(one) == address)
            return parse_count(std::string_view(one).substr(one.rfind(':') + 1));
    return std::nullopt;
}

/// The value of listener.name.NAME.OPTION, without fallback.
std::optional<size_t> listener_limit(const Settings& settings, const std::string& listener,
                                     const char* option) {
    const auto key = config::ListenerKey{absl::AsciiStrToLower(listener), "", option}.text();
    const auto found = settings.static_configs.find(key);
    return found == settings.static_configs.end() ? std::nullopt : parse_count(found->second);
}

}  // namespace

ConnectionLimits connection_limits(const metadata::Image& image, const Settings& settings,
                                   const std::string& listener, const std::string& address) {
    const config::ConfigView view(image, settings.id, settings.static_configs);
    const auto count = [&](const char* option) {
        return static_cast<size_t>(view.broker_int(option));
    };
    constexpr const char* max_connections = "max.connections";
    constexpr const char* rate = "max.connection.creation.rate";
    ConnectionLimits out;
    out.max_total = io::connections_within(count(max_connections), io::descriptor_limit());
    out.max_per_listener = listener_limit(settings, listener, max_connections).value_or(SIZE_MAX);
    out.max_per_address =
        override_of(view.broker_string("max.connections.per.ip.overrides"), address)
            .value_or(count("max.connections.per.ip"));
    const auto per_second = view.broker_int(rate);
    if (per_second < INT32_MAX) out.rate = static_cast<double>(per_second);
    out.listener_rate = static_cast<double>(listener_limit(settings, listener, rate).value_or(0));
    return out;
}

}  // namespace broker
