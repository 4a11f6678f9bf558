#pragma once
#include <memory>
#include <string>
#include <utility>

#include "common/base/bytes.h"

namespace base {

/// A slice that owns the text.
inline Slice slice_of(std::string text) {
    const auto owner = std::make_shared<const std::string>(std::move(text));
    return {owner, as_bytes(*owner)};
}

}  // namespace base
