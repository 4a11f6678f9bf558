#include "common/config/templates.h"

#include <charconv>
#include <cstdint>
#include <optional>

namespace config {

namespace {

std::optional<int64_t> whole_number(std::string_view text) {
    int32_t value = 0;
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data(), end, value);
    if (error != std::errc{} || stop != end || value < 0) return std::nullopt;
    return value;
}

/// Container engines name a container after its random id, unless it is given a name.
bool drawn_for_a_container(std::string_view pod) {
    constexpr size_t kIdLength = 12;
    return pod.size() == kIdLength &&
           pod.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

base::Result<int64_t> ordinal(std::string_view pod) {
    const std::string name = "the name of this host, " + std::string(pod) + ", ";
    if (drawn_for_a_container(pod))
        return base::invalid(name +
                             "is the id of a container, which the next one won't have; give it a "
                             "name that ends in a number (--hostname moldau-0)");
    const auto last = pod.find_last_not_of("0123456789");
    const auto value = whole_number(last == std::string_view::npos ? pod : pod.substr(last + 1));
    if (!value) return base::invalid(name + "does not end in a number, as moldau-0 does");
    return *value;
}

base::Result<int64_t> sum(std::string_view terms, std::string_view pod) {
    const std::string all(terms.substr(0, 100));
    int64_t out = 0;
    for (;;) {
        const auto plus = terms.find('+');
        const auto term = terms.substr(0, plus);
        if (term == "ordinal") {
            ASSIGN_OR_RETURN(const int64_t value, ordinal(pod));
            out += value;
        } else if (const auto value = whole_number(term)) {
            out += *value;
        } else {
            return base::invalid("{" + all +
                                 "} is none of {host}, {pod}, {ordinal} and sums such as "
                                 "{31090+ordinal}");
        }
        if (plus == std::string_view::npos) return out;
        terms.remove_prefix(plus + 1);
    }
}

}  // namespace

base::Result<std::string> fill_in(std::string_view text, std::string_view host) {
    const auto pod = host.substr(0, host.find('.'));
    std::string out;
    for (;;) {
        const auto open = text.find('{');
        out += text.substr(0, open);
        if (open == std::string_view::npos) return out;
        const auto close = text.find('}', open);
        if (close == std::string_view::npos) return base::invalid("a { lacks its }");
        const auto what = text.substr(open + 1, close - open - 1);
        if (what == "host") {
            out += host;
        } else if (what == "pod") {
            out += pod;
        } else {
            ASSIGN_OR_RETURN(const int64_t number, sum(what, pod));
            out += std::to_string(number);
        }
        text.remove_prefix(close + 1);
    }
}

}  // namespace config
