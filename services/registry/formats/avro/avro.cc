#include "services/registry/formats/avro/avro.h"

#include <fmt/core.h>

#include "services/registry/formats/avro/compatibility.h"
#include "services/registry/formats/avro/decoder.h"
#include "services/registry/formats/avro/defaults.h"
#include "services/registry/formats/avro/encoder.h"
#include "services/registry/formats/avro/logical.h"
#include "services/registry/formats/avro/parser.h"
#include "services/registry/formats/avro/printer.h"

namespace registry {
namespace {

class AvroSchema final : public Schema {
  public:
    base::Status parse(const SchemaSource& source, const Limits& limits) {
        max_depth_ = limits.max_depth;
        RETURN_IF_ERROR(avro::parse(source, limits, graph_));
        // Without references, no text nests deeper than the source.
        if (!source.references.empty() &&
            !(avro::print(graph_, avro::TextForm::Resolved, max_depth_) &&
              avro::print(graph_, avro::TextForm::Canonical, max_depth_)))
            return base::exhausted(fmt::format(
                "with its references, the schema exceeds the limit of {} levels of nesting",
                max_depth_));
        return source.strictness == Strictness::New ? avro::check_defaults(graph_) : base::ok();
    }

    SchemaType type() const override { return SchemaType::Avro; }
    std::string canonical_text() const override { return text(avro::TextForm::Canonical); }
    std::string normalized_text() const override { return text(avro::TextForm::Normalized); }
    std::string resolved_text() const override { return text(avro::TextForm::Resolved); }
    Names invalid_names() const override { return graph_.invalid_names; }
    std::vector<std::string> warnings() const override {
        return avro::ignored_logical_types(graph_);
    }

    base::Status validate(base::View payload) const override {
        return avro::validate_payload(*graph_.root, payload);
    }
    base::Result<std::string> record_name(base::View payload) const override {
        return avro::payload_type_name(*graph_.root, payload);
    }
    base::Result<std::string> to_json(base::View payload) const override {
        return avro::payload_to_json(*graph_.root, payload);
    }
    base::Result<base::Bytes> from_json(std::string_view json, std::string_view) const override {
        return avro::json_to_payload(*graph_.root, json);
    }

  private:
    base::Result<Incompatibilities> compare(const Schema& writer, const CompareOptions& options,
                                            Budget& budget) const override {
        const avro::Graph& written = static_cast<const AvroSchema&>(writer).graph_;
        return avro::compare_types(*graph_.root, *written.root, options, budget);
    }

    /// parse() has checked the depth.
    std::string text(avro::TextForm form) const {
        return avro::print(graph_, form, max_depth_).value();
    }

    avro::Graph graph_;
    size_t max_depth_ = 0;
};

}  // namespace

base::Result<SchemaPtr> parse_avro(const SchemaSource& source, const Limits& limits) {
    auto schema = std::make_shared<AvroSchema>();
    RETURN_IF_ERROR(schema->parse(source, limits));
    return SchemaPtr(std::move(schema));
}

}  // namespace registry
