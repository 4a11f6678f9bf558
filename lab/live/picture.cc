#include "lab/live/picture.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <optional>
#include <string_view>
#include <utility>

#include "cli/terminal/output.h"
#include "cli/terminal/progress.h"
#include "lab/report/numbers.h"

namespace cli {
namespace {

using Partition = lab::View::Partition;
using State = lab::View::State;

struct Look {
    std::string_view sign, name;
    std::optional<Colour> colour;
};
/// Indexed by state. The signs differ too, for users who can't distinguish colours.
constexpr std::array looks{Look{" ", "idle", std::nullopt}, Look{"━", "flowing", Colour::green},
                           Look{"┄", "under min ISR", Colour::yellow},
                           Look{"×", "standing still", Colour::red}};
const Look& look_of(State state) { return looks[static_cast<size_t>(state)]; }

bool begins_character(char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; }
size_t columns(std::string_view text) {
    return static_cast<size_t>(std::ranges::count_if(text, begins_character));
}

/// A line that is truncated at the terminal's edge.
class Line {
  public:
    explicit Line(const Screen& screen) : screen_(screen) {}

    Line& add(std::string_view text, std::optional<Colour> colour = std::nullopt) {
        std::string shown;
        for (const char c : text) {
            if (begins_character(c) && ++column_ > screen_.width) break;
            shown += static_cast<unsigned char>(c) < ' ' || c == '\x7f' ? '?' : c;
        }
        column_ = std::min(column_, screen_.width);
        text_ += colour && screen_.colour && !shown.empty() ? painted(shown, *colour) : shown;
        return *this;
    }
    /// Pads with spaces up to that column.
    Line& to(size_t column) {
        return add(std::string(column > column_ ? column - column_ : 0, ' '));
    }
    Line& right(std::string_view text, size_t column, std::optional<Colour> colour = std::nullopt) {
        return to(column - std::min(column, columns(text))).add(text, colour);
    }
    const std::string& text() const { return text_; }

  private:
    const Screen& screen_;
    size_t column_ = 0;
    std::string text_;
};

/// The widths of the table's columns.
struct Widths {
    static constexpr size_t leader = 8, in_sync = 9, gap = 20;

    size_t name = 9, strip = 0;

    Widths(const std::vector<Partition>& partitions, const Screen& screen) {
        for (const Partition& p : partitions) name = std::max(name, columns(p.name));
        name = std::min(name, std::max<size_t>(9, screen.width / 3));
        const size_t others = name + 2 + leader + in_sync + gap;
        constexpr size_t least = 8;
        if (screen.width >= others + least) strip = screen.width - others;
    }
    size_t after_strip() const { return name + 2 + strip; }
};

std::string left_text(double seconds) {
    const double whole = std::ceil(seconds);
    return (whole < 120 ? std::to_string(static_cast<int>(whole)) + " s" : lab::time_text(whole)) +
           " left";
}

std::string figures(const lab::View& view) {
    std::string out;
    if (view.total > 0) {
        const double share = std::clamp(view.at / view.total, 0.0, 1.0);
        out = bar_text(static_cast<int>(share * 100)) + "  " +
              left_text(std::max(view.total - view.at, 0.0));
    } else {
        out = lab::time_text(view.at);
    }
    out +=
        "   " + lab::counted_text(static_cast<uint64_t>(std::llround(view.rate)), "record") + "/s";
    if (view.p99_ms >= 0) out += "   p99 " + lab::latency_text(view.p99_ms);
    out += "   " + lab::count_text(view.acknowledged) + " acknowledged";
    if (view.in_doubt > 0) out += ", " + lab::count_text(view.in_doubt) + " in doubt";
    return out;
}

/// The strip spans the whole run.
void add_strip(Line& line, const lab::View& view, const Strips& strips, size_t partition,
               size_t width) {
    const double whole = view.total > 0 ? std::max(view.total, view.at) : std::max(view.at, 1.0);
    const double step = whole / static_cast<double>(width);
    std::string same;
    State state = State::idle;
    for (size_t i = 0; i < width; ++i) {
        const double from = static_cast<double>(i) * step;
        const State now = from > view.at ? State::idle : strips.worst(partition, from, from + step);
        if (now != state) line.add(std::exchange(same, ""), look_of(state).colour);
        state = now;
        same += look_of(now).sign;
    }
    line.add(same, look_of(state).colour);
}

std::string row(const lab::View& view, const Strips& strips, size_t partition, const Widths& widths,
                const Screen& screen) {
    const Partition& p = view.partitions[partition];
    Line line(screen);
    line.add(columns(p.name) > widths.name ? p.name.substr(0, widths.name - 1) + "~" : p.name);
    line.to(widths.name + 2);
    if (widths.strip > 0) add_strip(line, view, strips, partition, widths.strip);
    size_t column = widths.after_strip() + Widths::leader;
    line.right(p.leader < 0 ? "none" : std::to_string(p.leader), column);
    const std::string in_sync = std::to_string(p.in_sync) + " of " + std::to_string(p.replicas);
    line.right(in_sync, column += Widths::in_sync,
               p.state == State::under_min_isr ? look_of(p.state).colour : std::nullopt);
    if (p.state == State::still)
        line.right("still for " + lab::time_text(p.still_seconds), column + Widths::gap,
                   look_of(p.state).colour);
    else
        line.right(p.longest_still_seconds > 0 ? lab::time_text(p.longest_still_seconds) : "–",
                   column + Widths::gap);
    return line.text();
}

std::string head(const Widths& widths, const Screen& screen) {
    Line line(screen);
    size_t column = widths.after_strip() + Widths::leader;
    line.add("PARTITION", Colour::bold).right("LEADER", column, Colour::bold);
    line.right("IN SYNC", column += Widths::in_sync, Colour::bold);
    line.right("LONGEST GAP", column + Widths::gap, Colour::bold);
    return line.text();
}

std::string legend(const Screen& screen) {
    Line line(screen);
    for (size_t i = 1; i < looks.size(); ++i)
        line.add(i == 1 ? "" : "   ")
            .add(looks[i].sign, looks[i].colour)
            .add(" ")
            .add(looks[i].name);
    return line.text();
}

/// The partitions to show, in order. If not all fit, it picks those with the worst stalls.
std::vector<size_t> chosen(const std::vector<Partition>& partitions, size_t most) {
    std::vector<size_t> out(partitions.size());
    std::iota(out.begin(), out.end(), size_t{0});
    if (out.size() <= most) return out;
    std::ranges::stable_sort(out, [&](size_t a, size_t b) {
        const Partition &one = partitions[a], &other = partitions[b];
        if ((one.state == State::still) != (other.state == State::still))
            return one.state == State::still;
        return one.longest_still_seconds > other.longest_still_seconds;
    });
    out.resize(most);
    std::ranges::sort(out);
    return out;
}

/// "and 94 more: 92 flowing, 2 standing still; longest gap 0.40 s"
std::string others(const std::vector<Partition>& partitions, const std::vector<size_t>& shown,
                   const Screen& screen) {
    std::array<uint64_t, looks.size()> counts{};
    double longest = 0;
    for (size_t i = 0; i < partitions.size(); ++i) {
        if (std::ranges::binary_search(shown, i)) continue;
        ++counts[static_cast<size_t>(partitions[i].state)];
        longest = std::max(longest, partitions[i].longest_still_seconds);
    }
    Line line(screen);
    line.add("and " + lab::count_text(partitions.size() - shown.size()) + " more: ");
    bool first = true;
    for (size_t i = 0; i < looks.size(); ++i) {
        if (counts[i] == 0) continue;
        line.add(first ? "" : ", ");
        line.add(lab::count_text(counts[i]) + " " + std::string(looks[i].name), looks[i].colour);
        first = false;
    }
    if (longest > 0) line.add("; longest gap " + lab::time_text(longest));
    return line.text();
}

/// Whether a stall is long enough to print. On a busy machine partitions pause all the time.
bool is_out(const Partition& p) {
    constexpr double least_seconds = 1;
    return p.state == State::still && p.still_seconds >= least_seconds;
}

/// "lab-1, lab-2, lab-3 and 9 more"
std::string named(const std::vector<std::string>& names) {
    constexpr size_t most = 4;
    const size_t shown = names.size() > most ? most - 1 : names.size();
    std::string out;
    for (size_t i = 0; i < shown; ++i)
        out += (i == 0 ? "" : i + 1 == names.size() ? " and " : ", ") + names[i];
    if (shown < names.size()) out += " and " + std::to_string(names.size() - shown) + " more";
    return out;
}

}  // namespace

void Strips::add(const lab::View& view) {
    partitions_.resize(view.partitions.size());
    for (size_t i = 0; i < partitions_.size(); ++i) {
        const Partition& p = view.partitions[i];
        std::vector<Change>& all = partitions_[i];
        if (!all.empty() && all.back().state == p.state) continue;
        // The stall began before it was detected.
        const double since = view.at - (p.state == State::still ? p.still_seconds : 0);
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

std::vector<std::string> picture(const lab::View& view, const Strips& strips,
                                 const Screen& screen) {
    std::vector<std::string> out;
    out.push_back(Line(screen).add(view.doing, Colour::bold).text());
    out.push_back(Line(screen).add(figures(view)).text());
    // The lines above the table, its header, the summary of the rest, the legend and the cursor.
    constexpr size_t around = 6;
    if (screen.height <= around) return out;
    const Widths widths(view.partitions, screen);
    const std::vector<size_t> shown = chosen(view.partitions, screen.height - around);
    out.push_back(head(widths, screen));
    for (const size_t i : shown) out.push_back(row(view, strips, i, widths, screen));
    if (shown.size() < view.partitions.size())
        out.push_back(others(view.partitions, shown, screen));
    if (widths.strip > 0) out.push_back(legend(screen));
    return out;
}

std::vector<std::string> changes(const lab::View& before, const lab::View& now) {
    std::vector<std::string> stopped, flowing, out;
    double longest = 0;
    for (size_t i = 0; i < now.partitions.size(); ++i) {
        const Partition& p = now.partitions[i];
        const Partition was = i < before.partitions.size() ? before.partitions[i] : Partition{};
        if (is_out(p) == is_out(was)) continue;
        (is_out(p) ? stopped : flowing).push_back(p.name);
        // The previous view is older than the end of the outage.
        if (!is_out(p))
            longest = std::max({longest, was.still_seconds,
                                p.longest_still_seconds > was.longest_still_seconds
                                    ? p.longest_still_seconds
                                    : 0});
    }
    const std::string at = lab::time_text(now.at) + ": ";
    if (now.doing != before.doing) out.push_back(at + now.doing);
    if (!stopped.empty())
        out.push_back(at + named(stopped) + (stopped.size() == 1 ? " stands" : " stand") +
                      " still");
    if (!flowing.empty())
        out.push_back(at + named(flowing) + (flowing.size() == 1 ? " flows" : " flow") +
                      " again after " + lab::time_text(longest));
    return out;
}

}  // namespace cli
