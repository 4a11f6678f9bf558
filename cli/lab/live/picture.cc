#include "cli/lab/live/picture.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <optional>
#include <string_view>
#include <utility>

#include "cli/lab/report/numbers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/progress.h"

namespace lab {
namespace {

using Partition = View::Partition;
using State = View::State;

struct Style {
    std::string_view sign, name;
    std::optional<cli::Colour> colour;
};
/// Indexed by state. The signs differ too, for users who can't distinguish colours.
constexpr std::array styles{Style{" ", "idle", std::nullopt},
                            Style{"━", "flowing", cli::Colour::green},
                            Style{"┄", "under min ISR", cli::Colour::yellow},
                            Style{"×", "standing still", cli::Colour::red}};
const Style& style_of(State state) { return styles[static_cast<size_t>(state)]; }

bool begins_character(char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; }
size_t columns(std::string_view text) {
    return static_cast<size_t>(std::ranges::count_if(text, begins_character));
}

/// A line that is truncated at the terminal's edge.
class Line {
  public:
    explicit Line(const Viewport& viewport) : viewport_(viewport) {}

    Line& add(std::string_view text, std::optional<cli::Colour> colour = std::nullopt) {
        std::string shown;
        for (const char c : text) {
            if (begins_character(c) && ++column_ > viewport_.width) break;
            shown += static_cast<unsigned char>(c) < ' ' || c == '\x7f' ? '?' : c;
        }
        column_ = std::min(column_, viewport_.width);
        text_ +=
            colour && viewport_.colour && !shown.empty() ? cli::painted(shown, *colour) : shown;
        return *this;
    }
    /// Pads with spaces up to that column.
    Line& to(size_t column) {
        return add(std::string(column > column_ ? column - column_ : 0, ' '));
    }
    Line& right(std::string_view text, size_t column,
                std::optional<cli::Colour> colour = std::nullopt) {
        return to(column - std::min(column, columns(text))).add(text, colour);
    }
    const std::string& text() const { return text_; }

  private:
    const Viewport& viewport_;
    size_t column_ = 0;
    std::string text_;
};

/// The widths of the table's columns.
struct Widths {
    static constexpr size_t leader = 8, in_sync = 9, gap = 20;

    size_t name = 9, strip = 0;

    Widths(const std::vector<Partition>& partitions, const Viewport& viewport) {
        for (const Partition& p : partitions) name = std::max(name, columns(p.name));
        name = std::min(name, std::max<size_t>(9, viewport.width / 3));
        const size_t others = name + 2 + leader + in_sync + gap;
        constexpr size_t min_strip = 8;
        if (viewport.width >= others + min_strip) strip = viewport.width - others;
    }
    size_t after_strip() const { return name + 2 + strip; }
};

std::string remaining_text(double seconds) {
    const double whole = std::ceil(seconds);
    return (whole < 120 ? std::to_string(static_cast<int>(whole)) + " s" : time_text(whole)) +
           " left";
}

std::string status_line(const View& view) {
    std::string out;
    if (view.total > 0) {
        const double share = std::clamp(view.at / view.total, 0.0, 1.0);
        out = cli::bar_text(static_cast<int>(share * 100)) + "  " +
              remaining_text(std::max(view.total - view.at, 0.0));
    } else {
        out = time_text(view.at);
    }
    out += "   " + counted_text(static_cast<uint64_t>(std::llround(view.rate)), "record") + "/s";
    if (view.p99_ms >= 0) out += "   p99 " + latency_text(view.p99_ms);
    out += "   " + count_text(view.acknowledged) + " acknowledged";
    if (view.in_doubt > 0) out += ", " + count_text(view.in_doubt) + " in doubt";
    return out;
}

/// The strip spans the whole run.
void add_strip(Line& line, const View& view, const Strips& strips, size_t partition, size_t width) {
    const double whole = view.total > 0 ? std::max(view.total, view.at) : std::max(view.at, 1.0);
    const double step = whole / static_cast<double>(width);
    std::string same;
    State state = State::idle;
    for (size_t i = 0; i < width; ++i) {
        const double from = static_cast<double>(i) * step;
        const State now = from > view.at ? State::idle : strips.worst(partition, from, from + step);
        if (now != state) line.add(std::exchange(same, ""), style_of(state).colour);
        state = now;
        same += style_of(now).sign;
    }
    line.add(same, style_of(state).colour);
}

std::string row(const View& view, const Strips& strips, size_t partition, const Widths& widths,
                const Viewport& viewport) {
    const Partition& p = view.partitions[partition];
    Line line(viewport);
    line.add(columns(p.name) > widths.name ? p.name.substr(0, widths.name - 1) + "~" : p.name);
    line.to(widths.name + 2);
    if (widths.strip > 0) add_strip(line, view, strips, partition, widths.strip);
    size_t column = widths.after_strip() + Widths::leader;
    line.right(p.leader < 0 ? "none" : std::to_string(p.leader), column);
    const std::string in_sync = std::to_string(p.in_sync) + " of " + std::to_string(p.replicas);
    line.right(in_sync, column += Widths::in_sync,
               p.state == State::under_min_isr ? style_of(p.state).colour : std::nullopt);
    if (p.state == State::stalled)
        line.right("still for " + time_text(p.stall_seconds), column + Widths::gap,
                   style_of(p.state).colour);
    else
        line.right(p.longest_stall_seconds > 0 ? time_text(p.longest_stall_seconds) : "–",
                   column + Widths::gap);
    return line.text();
}

std::string table_header(const Widths& widths, const Viewport& viewport) {
    Line line(viewport);
    size_t column = widths.after_strip() + Widths::leader;
    line.add("PARTITION", cli::Colour::bold).right("LEADER", column, cli::Colour::bold);
    line.right("IN SYNC", column += Widths::in_sync, cli::Colour::bold);
    line.right("LONGEST GAP", column + Widths::gap, cli::Colour::bold);
    return line.text();
}

std::string legend(const Viewport& viewport) {
    Line line(viewport);
    for (size_t i = 1; i < styles.size(); ++i)
        line.add(i == 1 ? "" : "   ")
            .add(styles[i].sign, styles[i].colour)
            .add(" ")
            .add(styles[i].name);
    return line.text();
}

/// The partitions to show, in order. If not all fit, it picks those with the worst stalls.
std::vector<size_t> partitions_to_show(const std::vector<Partition>& partitions, size_t max_count) {
    std::vector<size_t> out(partitions.size());
    std::iota(out.begin(), out.end(), size_t{0});
    if (out.size() <= max_count) return out;
    std::ranges::stable_sort(out, [&](size_t a, size_t b) {
        const Partition &one = partitions[a], &other = partitions[b];
        if ((one.state == State::stalled) != (other.state == State::stalled))
            return one.state == State::stalled;
        return one.longest_stall_seconds > other.longest_stall_seconds;
    });
    out.resize(max_count);
    std::ranges::sort(out);
    return out;
}

/// "and 94 more: 92 flowing, 2 standing still; longest gap 0.40 s"
std::string hidden_summary(const std::vector<Partition>& partitions,
                           const std::vector<size_t>& shown, const Viewport& viewport) {
    std::array<uint64_t, styles.size()> counts{};
    double longest = 0;
    for (size_t i = 0; i < partitions.size(); ++i) {
        if (std::ranges::binary_search(shown, i)) continue;
        ++counts[static_cast<size_t>(partitions[i].state)];
        longest = std::max(longest, partitions[i].longest_stall_seconds);
    }
    Line line(viewport);
    line.add("and " + count_text(partitions.size() - shown.size()) + " more: ");
    bool first = true;
    for (size_t i = 0; i < styles.size(); ++i) {
        if (counts[i] == 0) continue;
        line.add(first ? "" : ", ");
        line.add(count_text(counts[i]) + " " + std::string(styles[i].name), styles[i].colour);
        first = false;
    }
    if (longest > 0) line.add("; longest gap " + time_text(longest));
    return line.text();
}

/// Whether a stall is long enough to print. On a busy machine partitions pause all the time.
bool is_long_stall(const Partition& p) {
    constexpr double min_seconds = 1;
    return p.state == State::stalled && p.stall_seconds >= min_seconds;
}

/// "lab-1, lab-2, lab-3 and 9 more"
std::string name_list(std::vector<std::string> names) {
    constexpr size_t max_count = 4;
    if (names.size() > max_count) {
        names[max_count - 1] = std::to_string(names.size() - (max_count - 1)) + " more";
        names.resize(max_count);
    }
    return prose_list(names, "and");
}

}  // namespace

void Strips::add(const View& view) {
    partitions_.resize(view.partitions.size());
    for (size_t i = 0; i < partitions_.size(); ++i) {
        const Partition& p = view.partitions[i];
        std::vector<Change>& all = partitions_[i];
        if (!all.empty() && all.back().state == p.state) continue;
        // The stall began before it was detected.
        const double since = view.at - (p.state == State::stalled ? p.stall_seconds : 0);
        all.push_back({all.empty() ? since : std::max(since, all.back().at), p.state});
    }
}

State Strips::worst(size_t partition, double from, double until) const {
    State out = State::idle;
    if (partition >= partitions_.size()) return out;
    const std::vector<Change>& all = partitions_[partition];
    for (size_t i = all.size(); i-- > 0;) {
        if (all[i].at < until) out = std::max(out, all[i].state);
        if (all[i].at <= from) break;
    }
    return out;
}

std::vector<std::string> picture(const View& view, const Strips& strips, const Viewport& viewport) {
    std::vector<std::string> out;
    out.push_back(Line(viewport).add(view.doing, cli::Colour::bold).text());
    out.push_back(Line(viewport).add(status_line(view)).text());
    // The lines above the table, its header, the summary of the rest, the legend and the cursor.
    constexpr size_t around = 6;
    if (viewport.height <= around) return out;
    const Widths widths(view.partitions, viewport);
    const std::vector<size_t> shown = partitions_to_show(view.partitions, viewport.height - around);
    out.push_back(table_header(widths, viewport));
    for (const size_t i : shown) out.push_back(row(view, strips, i, widths, viewport));
    if (shown.size() < view.partitions.size())
        out.push_back(hidden_summary(view.partitions, shown, viewport));
    if (widths.strip > 0) out.push_back(legend(viewport));
    return out;
}

std::vector<std::string> changes(const View& before, const View& now) {
    std::vector<std::string> stopped, flowing, out;
    double longest = 0;
    for (size_t i = 0; i < now.partitions.size(); ++i) {
        const Partition& p = now.partitions[i];
        const Partition was = i < before.partitions.size() ? before.partitions[i] : Partition{};
        if (is_long_stall(p) == is_long_stall(was)) continue;
        (is_long_stall(p) ? stopped : flowing).push_back(p.name);
        // The previous view is older than the end of the outage.
        if (!is_long_stall(p))
            longest = std::max({longest, was.stall_seconds,
                                p.longest_stall_seconds > was.longest_stall_seconds
                                    ? p.longest_stall_seconds
                                    : 0});
    }
    const std::string at = time_text(now.at) + ": ";
    if (now.doing != before.doing) out.push_back(at + now.doing);
    if (!stopped.empty())
        out.push_back(at + name_list(stopped) + (stopped.size() == 1 ? " stands" : " stand") +
                      " still");
    if (!flowing.empty())
        out.push_back(at + name_list(flowing) + (flowing.size() == 1 ? " flows" : " flow") +
                      " again after " + time_text(longest));
    return out;
}

}  // namespace lab
