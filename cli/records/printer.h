#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "cli/records/filter.h"
#include "cli/schemas/record_codec.h"
#include "cli/terminal/common.h"
#include "cli/terminal/progress.h"
#include "common/base/status.h"

namespace cli {

/// Writes the records that pass a filter to standard output, and shows the progress of a search on
/// a terminal. It does its own buffering, so the caller knows which records have been written.
class RecordPrinter {
  public:
    /// `text_format` is the format for record_text(); unused for JSON.
    RecordPrinter(RecordFilter filter, Format format, std::string text_format,
                  std::optional<RecordDecoder> decoder);

    /// Precedes add(). If it fails, the record must not be committed or accepted.
    base::Status prepare(const RecordView& record);
    /// Filters apply to the decoded record.
    void add(const RecordView& record);
    int64_t matched() const { return matched_; }
    bool is_full() const;
    /// kCancelled: the reading end of the pipe is closed, even if nothing is buffered.
    base::Status flush();

    /// `percent`: empty while waiting for new records.
    void show_progress(std::optional<int> percent);
    void warn(const std::string& text);
    /// Reports the result of a search, on a terminal or if nothing was found.
    void finish();
    /// Fails if any record was not decoded although it starts with a schema's id.
    base::Status decoding_status() const;

  private:
    void add_decoded(const RecordView& record);
    std::string search_text() const;

    RecordFilter filter_;
    Format format_;
    std::string text_format_;
    std::optional<RecordDecoder> decoder_;
    bool to_terminal_;
    bool shows_progress_;
    std::string buffer_;
    int64_t scanned_ = 0;
    int64_t matched_ = 0;
    int64_t undecoded_ = 0;
    Progress progress_;
    std::chrono::steady_clock::time_point next_progress_;
};

}  // namespace cli
