#include "common/io/freeze_detector.h"

#include <charconv>

namespace io {

namespace {

/// The text from the field's value on. `label` has the line break before the name, so the process's
/// own name in the first line can't pass for a field.
std::string_view status_field(std::string_view text, std::string_view label) {
    const size_t at = text.find(label);
    return at == std::string_view::npos ? "" : text.substr(at + label.size());
}

uint64_t status_number(std::string_view text, std::string_view label) {
    const std::string_view value = status_field(text, label);
    uint64_t number = 0;
    std::from_chars(value.begin(), value.end(), number);
    return number;
}

}  // namespace

ProcessStatus ProcessStatus::parse(std::string_view text) {
    const std::string_view state = status_field(text, "\nState:\t");
    return {.stopped = state.starts_with('T') || state.starts_with('t'),
            .dumping_core = status_number(text, "\nCoreDumping:\t") != 0,
            .context_switches = status_number(text, "\nvoluntary_ctxt_switches:\t"),
            .descriptor_slots = static_cast<int>(status_number(text, "\nFDSize:\t"))};
}

std::optional<base::InstantMs> FreezeDetector::frozen_since(const ProcessStatus& status,
                                                            base::InstantMs now) {
    if (!status.stopped || status.context_switches != context_switches_) {
        since_.reset();
        handled_ = false;
    }
    context_switches_ = status.context_switches;
    if (status.stopped && !since_) since_ = now;
    return handled_ ? std::nullopt : since_;
}

}  // namespace io
