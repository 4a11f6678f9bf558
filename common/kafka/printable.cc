#include "common/kafka/printable.h"

#include "absl/strings/escaping.h"
#include "common/base/utf8.h"

namespace kafka {

std::string printable(std::string_view text) {
    constexpr size_t max_bytes = 250;
    return absl::Utf8SafeCEscape(std::string(base::utf8_prefix(text, max_bytes)));
}

}  // namespace kafka
