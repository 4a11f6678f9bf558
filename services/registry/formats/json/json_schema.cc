#include "services/registry/formats/json/json_schema.h"

#include <fmt/core.h>

#include "services/registry/formats/json/comparison.h"
#include "services/registry/formats/json/compile.h"
#include "services/registry/formats/json/validate.h"
#include "services/registry/formats/json/warnings.h"

namespace registry {
namespace {

constexpr size_t kMaxJsonRecordValues = 1'000'000;

base::Result<OrderedJson> parse_json_record(std::string_view text) {
    if (text.size() > kMaxRecordJsonBytes)
        return base::exhausted(fmt::format("the record has {} bytes, and the limit is {}",
                                           text.size(), kMaxRecordJsonBytes));
    return parse_json(text, {kMaxRecordDepth, kMaxJsonRecordValues});
}

class JsonSchema final : public Schema {
  public:
    JsonSchema(std::string_view text, const Limits& limits,
               std::unique_ptr<const json_schema::Graph> graph)
        : text_(text), limits_(limits), graph_(std::move(graph)) {}

    SchemaType type() const override { return SchemaType::Json; }
    std::string canonical_text() const override { return print(KeyOrder::AsParsed); }
    std::string normalized_text() const override { return print(KeyOrder::Sorted); }
    std::vector<std::string> warnings() const override { return json_schema::warnings_of(*graph_); }

    size_t pattern_bytes() const override { return graph_->patterns.max_memory_bytes(); }

    base::Status validate(base::View payload) const override {
        base::TimeLimit none;
        return validate_within(payload, none);
    }

    base::Status validate_within(base::View payload, base::TimeLimit& time) const override {
        ASSIGN_OR_RETURN(const OrderedJson record, parse_json_record(base::as_text(payload)));
        return json_schema::validate_record(root(), record, payload.size(), time);
    }

    base::Result<std::string> record_name(base::View) const override {
        const OrderedJson* title = json_schema::find_member(*root().source, "title");
        if (title && title->is_string()) return std::string(json_schema::text_of(*title));
        return base::invalid("the JSON Schema has no \"title\" to name its records");
    }

    /// Serializers need not validate, so a record that violates the schema is shown too.
    base::Result<std::string> to_json(base::View payload) const override {
        RETURN_IF_ERROR(parse_json_record(base::as_text(payload)).status());
        return json_schema::minified(base::as_text(payload));
    }

    base::Result<base::Bytes> from_json(std::string_view json, std::string_view) const override {
        RETURN_IF_ERROR(parse_input_record(json).status());
        // The limit on steps depends on the size, so this checks the bytes that a broker would.
        const std::string text = json_schema::minified(json);
        const base::View payload = base::as_bytes(text);
        RETURN_IF_ERROR(validate(payload));
        return base::Bytes(payload.begin(), payload.end());
    }

  private:
    base::Result<Incompatibilities> compare(const Schema& writer, const CompareOptions& options,
                                            Budget& budget) const override {
        return json_schema::Comparison(options, budget)
            .run(static_cast<const JsonSchema&>(writer).root(), root());
    }

    const json_schema::Node& root() const { return graph_->nodes.front(); }

    /// Parses the text again, because the graph has rounded its numbers to doubles.
    std::string print(KeyOrder order) const {
        const JsonOptions options{.max_depth = limits_.max_depth,
                                  .max_nodes = limits_.max_nodes,
                                  .real_as_text = json_schema::decimal_text};
        std::string text;
        append_json(text, parse_json(text_, options).value(), order);
        return text;
    }

    const std::string text_;
    const Limits limits_;
    const std::unique_ptr<const json_schema::Graph> graph_;
};

}  // namespace

base::Result<SchemaPtr> parse_json_schema(const SchemaSource& source, const Limits& limits) {
    ASSIGN_OR_RETURN(auto graph, json_schema::compile(source, limits));
    return std::make_shared<const JsonSchema>(source.text, limits, std::move(graph));
}

}  // namespace registry
