#pragma once
#include <cstdint>
#include <vector>

#include "broker/console/scan.h"

namespace broker::console {

/// The first of the ids with which the scan's keys and values start; at most 32.
std::vector<int32_t> schema_ids_in(const Scan&);

/// Describes the keys and values of one response that start with a schema's id.
class MessageDecoder {
  public:
    explicit MessageDecoder(ParsedSchemas schemas) : schemas_(std::move(schemas)) {}

    /// Null without an id. Otherwise {id} with `json`, with `error`, or with neither if it takes a
    /// request for this message alone. `size` is that of the field in the log.
    Json decode(const Payload::Field&, size_t size);

  private:
    ParsedSchemas schemas_;
    size_t json_bytes_ = 0;
};

}  // namespace broker::console
