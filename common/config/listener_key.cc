#include "common/config/listener_key.h"

#include <algorithm>
#include <optional>

#include "absl/strings/ascii.h"
#include "common/base/options.h"
#include "common/config/broker_options.h"

namespace config {

namespace {

constexpr std::string_view kMechanisms[] = {"plain", "scram-sha-256", "scram-sha-512",
                                            "oauthbearer", "gssapi"};

char fold_key_char(char c) { return c == '_' || c == '-' ? '.' : absl::ascii_tolower(c); }

/// Returns the text after "NAME.", or nullopt if the text does not begin with that.
std::optional<std::string_view> strip_key_prefix(std::string_view name, std::string_view text) {
    const bool matches =
        text.size() > name.size() && text[name.size()] == '.' &&
        std::ranges::equal(name, text.substr(0, name.size()), {}, fold_key_char, fold_key_char);
    if (!matches) return std::nullopt;
    return text.substr(name.size() + 1);
}

ListenerKey make_listener_key(const std::string& listener, std::string_view rest) {
    ListenerKey out{absl::AsciiStrToLower(listener), "", std::string(rest)};
    for (const auto mechanism : kMechanisms)
        if (const auto option = strip_key_prefix(mechanism, rest)) {
            out.mechanism = mechanism;
            out.option = *option;
        }
    return out;
}

/// The listener whose name the text probably misspells; empty if none is close.
std::string closest_listener(std::string_view text, const std::vector<std::string>& listeners) {
    constexpr size_t kMaxDistance = 2, kMaxNameLength = 200;
    size_t best = kMaxDistance + 1;
    std::string out;
    for (size_t dot = text.find('.'); dot < kMaxNameLength; dot = text.find('.', dot + 1))
        for (const auto& listener : listeners) {
            const auto distance =
                base::edit_distance(text.substr(0, dot), absl::AsciiStrToLower(listener));
            if (distance >= best) continue;
            best = distance;
            out = listener;
        }
    return out;
}

}  // namespace

std::string ListenerKey::text() const {
    return std::string(kListenerPrefix) + listener + "." + mechanism +
           (mechanism.empty() ? "" : ".") + option;
}

base::Result<ListenerKey> parse_listener_key(std::string_view key,
                                             const std::vector<std::string>& listeners) {
    const auto text = key.substr(kListenerPrefix.size());
    std::optional<ListenerKey> out;
    for (const auto& listener : listeners) {
        const auto rest = strip_key_prefix(listener, text);
        if (!rest) continue;
        auto found = make_listener_key(listener, *rest);
        // One listener's name may be a prefix of another's: SASL and SASL_SSL.
        if (find_broker_option(found.option) != nullptr) return found;
        if (!out) out = std::move(found);
    }
    if (out) return *std::move(out);
    const auto suggestion = closest_listener(text, listeners);
    return base::invalid(std::string(key.substr(0, 200)) + ": there is no such listener" +
                         (suggestion.empty() ? "" : "; did you mean " + suggestion + "?"));
}

}  // namespace config
