#include "cli/apply/plan_view.h"

#include <fmt/core.h>
#include <unistd.h>

#include <nlohmann/json.hpp>

#include "cli/schemas/diff_view.h"

namespace cli::apply {
namespace {

struct ActionStyle {
    const char* name;
    char mark;
    Colour colour;
};

ActionStyle style_of(Action action) {
    if (action == Action::create) return {"create", '+', Colour::green};
    if (action == Action::update) return {"update", '~', Colour::yellow};
    return {"delete", '-', Colour::red};
}

void print_marked(const char* indent, Action action, const std::string& text) {
    const ActionStyle style = style_of(action);
    const std::string line = fmt::format("{}{} {}", indent, style.mark, displayable(text));
    std::puts(coloured(line, style.colour, STDOUT_FILENO).c_str());
}

Json change_json(const Change& change, bool is_applied) {
    Json fields = Json::object(), diff = Json::array();
    for (const auto& [name, from, to] : change.fields)
        fields[name] = {{"from", from ? Json(*from) : Json()}, {"to", to ? Json(*to) : Json()}};
    for (const auto& [mark, text] : change.diff) diff.push_back(mark + text);
    return {{"action", style_of(change.action).name},
            {"kind", change.kind},
            {"name", change.name},
            {"source", change.source.empty() ? Json() : Json(change.source)},
            {"fields", fields},
            {"diff", diff},
            {"applied", is_applied}};
}

}  // namespace

void print_diff(const Plan& plan) {
    constexpr const char* indent = "    ";
    for (const Change& change : plan.changes) {
        print_marked("", change.action, change.kind + " " + change.name);
        for (const auto& [name, from, to] : change.fields) {
            if (from) print_marked(indent, Action::remove, name + ": " + *from);
            if (to) print_marked(indent, Action::create, name + ": " + *to);
        }
        print_changed_lines(change.diff, indent);
    }
    std::fflush(stdout);
}

Json plan_json(const Plan& plan, bool dry_run, size_t applied) {
    Json changes = Json::array();
    for (const Change& change : plan.changes)
        changes.push_back(change_json(change, changes.size() < applied));
    return {{"dry_run", dry_run},
            {"changes", changes},
            {"warnings", plan.risks},
            {"notes", plan.notes}};
}

}  // namespace cli::apply
