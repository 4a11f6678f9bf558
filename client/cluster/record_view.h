#pragma once
#include <optional>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "kafka/records/records.h"
#include "moldau/record.h"

namespace client {

/// The record in the types of the public headers. Its list of headers is kept in `headers`.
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
