#pragma once
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/endian.h"
#include "common/base/status.h"
#include "storage/encoding.h"

namespace quorum {

/// What a row of the metadata log is made of, whichever row: big-endian integers, and before them a
/// CRC-32C of the key and of all that follows.
std::string seal(std::string_view key, std::string_view body);
/// A decoder of the body, which lies in `row`. If the checksum is wrong, damaged() about `what`.
base::Result<storage::Decoder> unseal(std::string_view key, std::string_view row,
                                      const std::string& what);

/// kDataLoss: what is damaged, and what the operator can do about it.
base::Status damaged(const std::string& what);

template <std::integral I>
void put(std::string& out, I value) {
    std::byte bytes[sizeof(I)];
    base::store_be(bytes, value);
    out.append(reinterpret_cast<const char*>(bytes), sizeof(I));
}

}  // namespace quorum
