#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "broker/console/registry_session.h"

namespace broker::console {

/// Decodes the keys, or the values, of one scan, so that a search matches what the page shows.
class SearchDecoder {
  public:
    /// The field as JSON. Empty if it can't be decoded, or if its schema is missing().
    std::optional<std::string> decode(base::View field);

    /// The id of a schema to add() before the last field is decoded again.
    std::optional<int32_t> missing() const { return missing_; }
    void add(base::Result<registry::SchemaPtr> schema);

    size_t decoded_bytes() const { return decoded_bytes_; }

  private:
    ParsedSchemas schemas_;
    std::optional<int32_t> missing_;
    size_t failed_lookups_ = 0;
    size_t decoded_bytes_ = 0;
};

}  // namespace broker::console
