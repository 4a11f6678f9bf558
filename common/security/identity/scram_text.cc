#include "common/security/identity/scram_text.h"

#include <algorithm>

#include "absl/strings/str_replace.h"

namespace identity {

std::optional<std::string> from_saslname(std::string_view text) {
    std::string name;
    for (size_t i = 0; i < text.size(); ++i) {
        if (static_cast<unsigned char>(text[i]) < 0x20 || text[i] == 0x7f || text[i] == ',')
            return std::nullopt;
        if (text[i] != '=') {
            name += text[i];
            continue;
        }
        const std::string_view code = text.substr(i + 1, 2);
        if (code != "2C" && code != "3D") return std::nullopt;
        name += code == "2C" ? ',' : '=';
        i += 2;
    }
    if (name.empty()) return std::nullopt;
    return name;
}

std::string to_saslname(std::string_view name) {
    return absl::StrReplaceAll(std::string(name), {{",", "=2C"}, {"=", "=3D"}});
}

std::optional<std::string_view> take_attribute(std::string_view& text, std::string_view key) {
    if (!text.starts_with(key)) return std::nullopt;
    text.remove_prefix(key.size());
    const std::string_view value = text.substr(0, text.find(','));
    text.remove_prefix(std::min(value.size() + 1, text.size()));
    return value;
}

std::optional<std::string> take_gs2_header(std::string_view& message) {
    if (!message.starts_with("n,")) return std::nullopt;
    message.remove_prefix(2);
    if (message.starts_with(',')) {
        message.remove_prefix(1);
        return "";
    }
    const auto authzid = take_attribute(message, "a=");
    return authzid ? from_saslname(*authzid) : std::nullopt;
}

}  // namespace identity
