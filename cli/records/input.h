#pragma once
#include <cstdint>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/terminal/record_text.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/time.h"

// Parses the input of `moldau produce`.
namespace cli {

/// Null and empty differ in keys, values and the values of headers.
struct InputRecord {
    struct Header {
        std::string name;
        std::optional<std::string> value;
        bool operator==(const Header&) const = default;
    };
    std::optional<std::string> key{};
    std::optional<std::string> value{};
    std::vector<Header> headers{};
    std::optional<base::PartitionIndex> partition{};
    std::optional<base::TimestampMs> timestamp{};
    std::optional<SchemaTag> key_schema{};
    std::optional<SchemaTag> value_schema{};
    bool operator==(const InputRecord&) const = default;
};

/// The parts of a record that are to be encoded with a schema, and so may be any JSON value. A
/// string is then JSON text, unless the record names the part's schema.
struct EncodedParts {
    bool key = false;
    bool value = false;
};

/// The inverse of record_json(). Only the value is required; topic and offset are ignored.
/// kFailedPrecondition says what is wrong, without quoting the record's contents.
base::Result<InputRecord> parse_record_json(std::string_view line, EncodedParts encoded = {});

/// The bytes of a file, or of standard input for "-". kResourceExhausted: it is too large.
base::Result<std::string> read_whole_input(const std::string& path, size_t max_bytes);

/// Splits a stream of any length into lines, which may be binary.
class LineReader {
  public:
    LineReader(std::istream& in, size_t max_line_bytes) : in_(in), max_bytes_(max_line_bytes) {}

    /// The next line without its end (\n or \r\n), the first one also without a UTF-8 byte order
    /// mark. Empty at the end of the stream. kResourceExhausted: the line is too long.
    base::Result<std::optional<std::string>> next();
    /// The number of the last line read, counting from 1.
    int64_t number() const { return number_; }

  private:
    std::istream& in_;
    size_t max_bytes_;
    int64_t number_ = 0;
};

}  // namespace cli
