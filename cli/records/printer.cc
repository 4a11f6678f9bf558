#include "cli/records/printer.h"

#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"

namespace cli {

RecordPrinter::RecordPrinter(RecordFilter filter, Format format, std::string text_format,
                             std::optional<RecordDecoder> decoder)
    : filter_(std::move(filter)),
      format_(format),
      text_format_(std::move(text_format)),
      decoder_(std::move(decoder)),
      to_terminal_(isatty(STDOUT_FILENO) == 1),
      shows_progress_(filter_.has_conditions() && isatty(STDERR_FILENO) == 1),
      next_progress_(std::chrono::steady_clock::now() + std::chrono::seconds(1)) {}

base::Status RecordPrinter::prepare(const RecordView& record) {
    return decoder_ ? decoder_->prepare(record) : base::ok();
}

void RecordPrinter::add(const RecordView& record) {
    if (!decoder_) return add_decoded(record);
    constexpr int64_t max_warnings = 5;
    RecordView decoded = record;
    if (const base::Status status = decoder_->decode(decoded);
        !status.ok() && ++undecoded_ <= max_warnings)
        warn(base::message(status));
    add_decoded(decoded);
}

base::Status RecordPrinter::decoding_status() const {
    if (undecoded_ == 0) return base::ok();
    return base::precondition(counted(undecoded_, "message") +
                              " could not be decoded, and stayed unchanged\nIf their ids are of "
                              "another registry or context: --registry URL, --context NAME");
}

void RecordPrinter::add_decoded(const RecordView& record) {
    ++scanned_;
    if (!filter_.matches(record)) return;
    ++matched_;
    buffer_ += format_ == Format::json ? record_json(record)
                                       : record_text(record, text_format_, to_terminal_);
}

bool RecordPrinter::is_full() const {
    constexpr size_t max_bytes = 64 << 10;
    return buffer_.size() >= max_bytes;
}

base::Status RecordPrinter::flush() {
    const auto closed = [] { return absl::CancelledError("the output is closed"); };
    pollfd output{.fd = STDOUT_FILENO, .events = POLLOUT, .revents = 0};
    if (buffer_.empty())
        return ::poll(&output, 1, 0) == 1 && (output.revents & POLLERR) != 0 ? closed()
                                                                             : base::ok();
    progress_.clear();
    for (std::string_view rest = buffer_; !rest.empty();) {
        const ssize_t written = ::write(STDOUT_FILENO, rest.data(), rest.size());
        if (written >= 0) rest.remove_prefix(static_cast<size_t>(written));
        else if (errno == EPIPE) return closed();
        else if (errno == EAGAIN) ::poll(&output, 1, -1);
        else if (errno != EINTR)
            return base::internal(std::string("the output can't be written: ") +
                                  std::strerror(errno));
    }
    buffer_.clear();
    return base::ok();
}

std::string RecordPrinter::search_text() const {
    return "searched " + counted(scanned_, "message") + ", found " + std::to_string(matched_);
}

void RecordPrinter::show_progress(std::optional<int> percent) {
    const auto now = std::chrono::steady_clock::now();
    if (!shows_progress_ || now < next_progress_) return;
    next_progress_ = now + std::chrono::milliseconds(200);
    progress_.tell(search_text() + (percent ? "" : "; Ctrl-C stops"), percent);
}

void RecordPrinter::warn(const std::string& text) {
    progress_.clear();
    print_warning(text);
}

void RecordPrinter::finish() {
    progress_.clear();
    if (shows_progress_ || (filter_.has_conditions() && matched_ == 0)) print_note(search_text());
}

}  // namespace cli
