#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/base/time.h"

namespace cli {

/// Marks a key or value as JSON text that stands for a record of this schema.
struct SchemaTag {
    int32_t id = 0;
    std::string message = {};  // the full name of a Protobuf message; empty in other formats

    bool operator==(const SchemaTag&) const = default;
};

/// A record as `moldau consume` shows it; the views are the client's.
struct RecordView {
    struct Header {
        std::string_view name;
        std::optional<std::string_view> value;
    };
    std::string_view topic;
    int32_t partition = 0;
    int64_t offset = 0;
    base::TimestampMs timestamp = -1;
    std::optional<std::string_view> key;
    std::optional<std::string_view> value;
    std::vector<Header> headers;
    std::optional<int16_t> delivery_count = {};  // only in a share group
    std::optional<SchemaTag> key_schema = {};
    std::optional<SchemaTag> value_schema = {};
};

/// One line of JSON with its newline. What isn't UTF-8 comes base64-coded, under "key_base64",
/// "value_base64" and, for a header, "name_base64". A decoded key or value is not quoted, and is
/// followed by "value_schema_id" and, for Protobuf, "value_message".
std::string record_json(const RecordView& record);

/// kInvalidArgument: record_text() would print part of `format` in place of a record's data.
base::Status check_record_format(std::string_view format, bool has_delivery_count = false);

/// Fills a format of kcat's kind: the placeholders of record_format_help, %%, \n, \r, \t, \xNN and
/// \\. `for_terminal` escapes the control characters in fields, other than newlines and tabs.
std::string record_text(const RecordView& record, std::string_view format,
                        bool for_terminal = false);

/// Like displayable(), but keeps newlines and tabs.
std::string displayable_lines(std::string_view text);

inline constexpr std::string_view record_format_help =
    "%t topic, %p partition, %o offset, %T timestamp, %k key, %s or %v value, %K and %S their "
    "sizes, %h headers; "
    "with --share, %d delivery count";

}  // namespace cli
