#pragma once
#include <optional>
#include <vector>

#include "common/base/bytes.h"
#include "common/kafka/records/records.h"
#include "moldau/record.h"

namespace client {

/// Converts a record to the public type. `headers` provides the storage for its header list.
inline moldau::Record view_of(const kafka::Record& record, std::vector<moldau::Header>& headers) {
    const auto text_of = [](const std::optional<base::View>& bytes) {
        return bytes ? std::optional(base::as_text(*bytes)) : std::nullopt;
    };
    headers.clear();
    for (const auto& header : record.headers)
        headers.push_back({.key = header.key, .value = text_of(header.value)});
    return {.offset = record.offset,
            .timestamp_ms = record.timestamp,
            .key = text_of(record.key),
            .value = text_of(record.value),
            .headers = headers};
}

}  // namespace client
