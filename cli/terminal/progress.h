#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace cli {

/// What a command that waits tells meanwhile, on standard error: on a terminal one line that is
/// written anew and gone in the end, elsewhere a line each time that `what` is another one.
class Progress {
  public:
    Progress() = default;
    ~Progress();
    Progress(const Progress&) = delete;
    Progress& operator=(const Progress&) = delete;

    /// `percent`: of the way, where that is known.
    void tell(const std::string& what, std::optional<int> percent);
    /// Erases the line from a terminal, so that other output can take its place.
    void clear();

  private:
    using Clock = std::chrono::steady_clock;

    std::string last_;
    std::optional<int> first_percent_;
    Clock::time_point begun_;  // when `first_percent_` was reported
};

/// `width` blocks, of which the share `value / max` is filled, rounded down: "███░░".
std::string bar(int64_t value, int64_t max, int width);
/// "[████░░░░░░] 43 %"
std::string bar_text(int percent);
/// What is left of a way of which `from` to `to` percent took `taken`: "about 3 min left". Empty as
/// long as nobody can say.
std::string rest_text(std::chrono::seconds taken, int from, int to);

}  // namespace cli
