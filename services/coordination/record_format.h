// The framing of keys and values in internal topics: a 16-bit prefix, then a message.
#pragma once
#include <string>

#include "common/base/bytes.h"
#include "common/base/endian.h"
#include "common/base/status.h"
#include "common/kafka/wire.h"

namespace coordination {

/// Encodes the message after its version.
template <class T>
base::Bytes versioned(const T& message, kafka::Version version) {
    auto bytes = kafka::encode(message, version, sizeof(version)).bytes;
    base::store_be(bytes.data(), version);
    return bytes;
}

/// The reverse. `what` names the bytes in errors: "a key".
template <class T>
base::Result<T> read_versioned(base::View in, const std::string& what) {
    if (in.size() < sizeof(kafka::Version)) return base::invalid(what + " without a version");
    const auto version = base::load_be<kafka::Version>(in.data());
    if (!T::format.versions.has(version))
        return base::invalid(what + " of unknown version " + std::to_string(version));
    return kafka::decode<T>(in.subspan(sizeof(version)), version);
}

}  // namespace coordination
