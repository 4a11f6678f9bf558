#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "cli/records/input.h"
#include "cli/terminal/record_text.h"
#include "common/base/status.h"

namespace lab::load {

/// The part of a record that identifies it in both a program's input and its output.
class RecordMatch {
  public:
    /// Accepts "key", "header:NAME" and "field:PATH", where dots separate nested JSON fields.
    static base::Result<RecordMatch> parse(const std::string& text);

    /// "key", "header trace" or "field order.id".
    std::string text() const;
    bool reads_value() const { return kind_ == Kind::field; }
    /// Returns nothing if the record lacks that part. A JSON string and a number that read the same
    /// are the same id.
    std::optional<std::string> id_of(const cli::RecordView&) const;
    std::optional<std::string> id_of(const cli::InputRecord&) const;
    /// A line of `moldau produce --input json` with {n} as the record's id.
    std::string default_record() const;

  private:
    enum class Kind : uint8_t { key, header, field };

    Kind kind_ = Kind::key;
    std::string name_;
};

}  // namespace lab::load
