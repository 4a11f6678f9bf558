#pragma once
#include <spdlog/sinks/ostream_sink.h>
#include <spdlog/spdlog.h>

#include <sstream>
#include <string>

namespace base {

/// For tests on one thread: captures the log during its lifetime.
class LoggedText {
  public:
    LoggedText() { spdlog::default_logger()->sinks().push_back(sink_); }
    ~LoggedText() { std::erase(spdlog::default_logger()->sinks(), sink_); }
    LoggedText(const LoggedText&) = delete;
    LoggedText& operator=(const LoggedText&) = delete;
    std::string text() const { return text_.str(); }

  private:
    std::ostringstream text_;
    const spdlog::sink_ptr sink_ = std::make_shared<spdlog::sinks::ostream_sink_st>(text_);
};

}  // namespace base
