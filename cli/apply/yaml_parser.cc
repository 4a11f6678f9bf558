#include <fmt/core.h>
#include <yaml.h>

#include <algorithm>
#include <map>
#include <set>

#include "cli/apply/yaml.h"
#include "common/base/check.h"
#include "common/base/text_file.h"
#include "common/base/utf8.h"

namespace cli::yaml {
namespace {

constexpr size_t kMaxDepth = 32;
constexpr size_t kMaxExpandedBytes = size_t{128} << 20;

std::string to_text(const yaml_char_t* text) {
    return text == nullptr ? "" : reinterpret_cast<const char*>(text);
}

bool is_null(std::string_view plain) {
    return plain.empty() || plain == "~" || plain == "null" || plain == "Null" || plain == "NULL";
}

/// Builds nodes from libyaml's events. Its own loader has no bounds, and accepts cycles.
class Parser {
  public:
    Parser(std::string text, std::string file) : text_(std::move(text)), file_(std::move(file)) {
        CHECK(yaml_parser_initialize(&parser_) == 1);
        yaml_parser_set_input_string(&parser_, reinterpret_cast<const yaml_char_t*>(text_.data()),
                                     text_.size());
    }
    ~Parser() {
        yaml_event_delete(&event_);
        yaml_parser_delete(&parser_);
    }
    Parser(const Parser&) = delete;
    Parser& operator=(const Parser&) = delete;

    base::Result<std::vector<NodePtr>> documents() {
        std::vector<NodePtr> out;
        while (event_.type != YAML_STREAM_END_EVENT) {
            RETURN_IF_ERROR(advance());
            if (event_.type != YAML_DOCUMENT_START_EVENT) continue;
            anchors_.clear();
            RETURN_IF_ERROR(advance());
            ASSIGN_OR_RETURN(NodePtr root, read_node(0));
            if (root->type != Node::Type::null) out.push_back(std::move(root));
        }
        return out;
    }

  private:
    struct Anchor {
        NodePtr node;
        size_t expanded_bytes = 0;
    };

    size_t line() const { return event_.start_mark.line + 1; }

    base::Status error(size_t line, const std::string& text) const {
        return base::invalid(fmt::format("{}:{}: {}", file_, line, text));
    }

    base::Status advance() {
        yaml_event_delete(&event_);
        if (yaml_parser_parse(&parser_, &event_) == 1) return base::ok();
        CHECK(parser_.error != YAML_MEMORY_ERROR);
        const size_t index = parser_.error == YAML_READER_ERROR
                                 ? std::ranges::count(text_.substr(0, parser_.problem_offset), '\n')
                                 : parser_.problem_mark.line;
        std::string text = fmt::format("invalid YAML: {}", parser_.problem);
        if (parser_.context != nullptr)
            text += fmt::format(" {} from line {}", parser_.context, parser_.context_mark.line + 1);
        if (text_.find("\u00a0") != std::string::npos)
            return error(index + 1, text + "; replace the file's no-break spaces (U+00A0)");
        return error(index + 1, text + "; indent without tabs, and quote values such as '*'");
    }

    base::Status account(size_t bytes) {
        expanded_bytes_ += bytes;
        if (expanded_bytes_ <= kMaxExpandedBytes) return base::ok();
        return error(line(), fmt::format("the file takes over {} MiB with its aliases expanded; "
                                         "split it",
                                         kMaxExpandedBytes >> 20));
    }

    base::Result<NodePtr> read_alias() {
        const auto found = anchors_.find(to_text(event_.data.alias.anchor));
        if (found == anchors_.end())
            return error(line(), "this alias has no complete anchor before it in its document");
        RETURN_IF_ERROR(account(found->second.expanded_bytes));
        return found->second.node;
    }

    /// Returns the anchor and tag of the node that the current event starts.
    std::pair<std::string, std::string> anchor_and_tag() const {
        const auto of = [](const auto& start) {
            return std::pair(to_text(start.anchor), to_text(start.tag));
        };
        if (event_.type == YAML_SCALAR_EVENT) return of(event_.data.scalar);
        if (event_.type == YAML_SEQUENCE_START_EVENT) return of(event_.data.sequence_start);
        return of(event_.data.mapping_start);
    }

    base::Result<NodePtr> read_node(size_t depth) {
        if (event_.type == YAML_ALIAS_EVENT) return read_alias();
        if (depth > kMaxDepth)
            return error(line(), fmt::format("this is nested over {} levels deep", kMaxDepth));
        const auto [anchor, tag] = anchor_and_tag();
        if (!tag.empty() && (!tag.starts_with("tag:yaml.org,2002:") || tag.ends_with(":binary")))
            return error(line(), "tags such as !include are not supported; write the value itself");
        const size_t bytes_before = expanded_bytes_;
        const auto node = std::make_shared<Node>(Node{.line = line()});
        if (event_.type == YAML_SCALAR_EVENT) {
            const auto& scalar = event_.data.scalar;
            node->text.assign(reinterpret_cast<const char*>(scalar.value), scalar.length);
            if (scalar.plain_implicit == 0 || !is_null(node->text)) node->type = Node::Type::scalar;
        } else {
            RETURN_IF_ERROR(read_children(*node, depth + 1));
        }
        RETURN_IF_ERROR(account(sizeof(Node) + node->text.size()));
        if (!anchor.empty()) anchors_[anchor] = {node, expanded_bytes_ - bytes_before};
        return NodePtr(node);
    }

    base::Status read_children(Node& parent, size_t depth) {
        parent.type = event_.type == YAML_MAPPING_START_EVENT ? Node::Type::map : Node::Type::list;
        std::vector<NodePtr> children;
        RETURN_IF_ERROR(advance());
        while (event_.type != YAML_MAPPING_END_EVENT && event_.type != YAML_SEQUENCE_END_EVENT) {
            ASSIGN_OR_RETURN(children.emplace_back(), read_node(depth));
            RETURN_IF_ERROR(advance());
        }
        if (parent.type == Node::Type::map) return fill_map(parent, children);
        parent.items = std::move(children);
        return base::ok();
    }

    /// Keys and values alternate in `children`. A map's own keys win, then earlier merged maps.
    base::Status fill_map(Node& map, const std::vector<NodePtr>& children) const {
        std::set<std::string_view> keys;
        std::vector<NodePtr> merged;
        for (size_t i = 0; i < children.size(); i += 2) {
            const NodePtr &key = children[i], &value = children[i + 1];
            if (key->type != Node::Type::scalar)
                return error(key->line,
                             "a key must be text; if this is a template, render it first");
            if (!keys.insert(key->text).second)
                return error(key->line, "duplicate key '" + key->text +
                                            "'; remove one, or check for a missing '-' or '---'");
            if (key->text != "<<") map.entries.emplace_back(key, value);
            else merged = value->type == Node::Type::list ? value->items : std::vector{value};
        }
        for (const NodePtr& source : merged) {
            if (source->type != Node::Type::map)
                return error(map.line, "'<<' needs a map or a list of maps, as in <<: *defaults");
            for (const auto& entry : source->entries)
                if (keys.insert(entry.first->text).second) map.entries.push_back(entry);
        }
        return base::ok();
    }

    std::string text_;
    std::string file_;
    yaml_parser_t parser_{};
    yaml_event_t event_{};
    std::map<std::string, Anchor> anchors_;
    size_t expanded_bytes_ = 0;
};

}  // namespace

base::Result<std::vector<NodePtr>> parse(std::string_view text, const std::string& file) {
    // Comment lines may be in any encoding.
    if (const base::Status status = base::content_lines(text, "#").status(); !status.ok())
        return base::invalid(file + ":" +
                             base::message(status).substr(std::string_view("line ").size()));
    return Parser(base::to_utf8(text), file).documents();
}

}  // namespace cli::yaml
