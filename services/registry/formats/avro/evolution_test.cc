#include "services/registry/formats/evolution_test.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "common/base/contains.h"
#include "common/base/utf8.h"
#include "common/base/varint.h"
#include "services/registry/formats/avro/encoder.h"
#include "services/registry/formats/avro/logical.h"
#include "services/registry/formats/avro/parser.h"
#include "services/registry/formats/avro/test_schemas.h"

namespace registry::avro::test {
namespace {

using base::sim::Exemption;
using evolution::Dice;

// The specification's schema resolution allows these losses.
Exemption dropped_fields("values of a field that the new schema removes", 1000);
Exemption default_symbols("removed symbols that are read as the enum's default", 100);
Exemption rounded_integers("integers that are rounded when promoted to float or double", 100);
Exemption binary_strings("bytes that are promoted to string, but are not UTF-8", 100);

/// A change mostly stays within a family, where it may be compatible.
const std::vector<std::vector<std::string>> kLeafFamilies = {
    {"'int'", "'long'", "'float'", "'double'", "'boolean'"},
    {"'int'", "'long'", logical("int", "date"), logical("int", "time-millis"),
     logical("long", "time-micros"), logical("long", "timestamp-millis"),
     logical("long", "timestamp-micros")},
    {"'bytes'", "'string'", logical("string", "uuid"), decimal(6, 2), decimal(9, 2), decimal(9, 4)},
    {fixed(4, ""), fixed(5, ""), fixed_decimal(4, 6, 2), fixed_decimal(4, 9, 2),
     fixed_decimal(4, 9, 4)},
    {"{'type':'enum','name':'F','symbols':['A','B']}",
     "{'type':'enum','name':'F','symbols':['C','B','A']}",
     "{'type':'enum','name':'F','symbols':['B','C'],'default':'C'}"},
};

/// A type, or a field, whose only child is its type.
struct Shape {
    enum class Form { Leaf, Field, Record, Array, Map, Union };

    Form form = Form::Leaf;
    std::string name;
    /// A leaf has its whole text here, with the name F. Any other type has more attributes.
    std::string text;
    size_t family = 0;
    std::vector<Shape> children;

    std::string written() const {
        if (form == Form::Leaf) return absl::StrReplaceAll(text, {{"'F'", "'" + name + "'"}});
        std::vector<std::string> parts;
        for (const Shape& child : children) parts.push_back(child.written());
        const std::string inner = absl::StrJoin(parts, ",");
        if (form == Form::Union) return "[" + inner + "]";
        if (form == Form::Array) return "{'type':'array','items':" + inner + "}";
        if (form == Form::Map) return "{'type':'map','values':" + inner + "}";
        if (form == Form::Field) return "{'name':'" + name + "','type':" + inner + text + "}";
        return "{'type':'record','name':'" + name + "','fields':[" + inner + "]" + text + "}";
    }
};

class Shapes {
  public:
    using Form = Shape::Form;

    explicit Shapes(Dice& dice) : dice_(dice) {}

    Shape record(int depth) {
        Shape shape = named(Form::Record);
        for (size_t left = 1 + dice_.below(3); left > 0; --left)
            shape.children.push_back(around(Form::Field, type(depth + 1)));
        return shape;
    }

    /// Changes one random part. The result may be invalid.
    void change(Shape& shape) {
        if (shape.form == Form::Leaf) return change_leaf(shape);
        Shape& child = shape.children[dice_.below(shape.children.size())];
        if (!dice_.one_in(5)) return change(child);
        if (shape.form == Form::Field || (shape.form == Form::Record && dice_.one_in(4))) {
            shape.text += dice_.one_in(3) ? "" : ",'aliases':['" + shape.name + "']";
            shape.name += "x";
        } else if (shape.children.size() > 1 && dice_.one_in(2)) {
            std::swap(child, shape.children.back());
            if (!dice_.one_in(3)) shape.children.pop_back();
        } else if (shape.form == Form::Record) {
            shape.children.push_back(around(Form::Field, nullable(leaf())));
            if (!dice_.one_in(3)) shape.children.back().text = ",'default':null";
        } else if (shape.form == Form::Union) {
            shape.children.insert(shape.children.begin(), leaf());
        }
    }

  private:
    Shape named(Form form) { return {.form = form, .name = "n" + std::to_string(++names_)}; }

    Shape around(Form form, Shape child) {
        Shape shape = named(form);
        shape.children.push_back(std::move(child));
        return shape;
    }

    Shape nullable(Shape branch) {
        Shape shape = around(Form::Union, {.text = "'null'"});
        shape.children.push_back(std::move(branch));
        return shape;
    }

    Shape leaf() { return leaf_of(dice_.below(kLeafFamilies.size())); }

    Shape leaf_of(size_t family) {
        Shape shape = named(Form::Leaf);
        shape.family = family;
        shape.text = dice_.pick(kLeafFamilies[family]);
        return shape;
    }

    Shape type(int depth) {
        if (depth > 2 || dice_.one_in(2)) return leaf();
        if (dice_.one_in(4)) return record(depth);
        if (dice_.one_in(3)) {
            const Form form = dice_.one_in(2) ? Form::Array : Form::Map;
            return around(form, type(depth + 1));
        }
        Shape shape = nullable(dice_.one_in(4) ? record(depth) : leaf_of(dice_.below(2)));
        if (dice_.one_in(2)) shape.children.push_back(leaf_of(2 + dice_.below(3)));
        return shape;
    }

    void change_leaf(Shape& shape) {
        if (!dice_.one_in(5)) {
            shape.text = dice_.pick(kLeafFamilies[shape.family]);
            return;
        }
        shape = dice_.one_in(3) ? leaf() : nullable(shape);
        if (shape.form == Form::Union) shape.children.push_back(leaf());
    }

    Dice& dice_;
    int names_ = 0;
};

/// Generates a value of the writer, and resolves it as the specification describes.
class Resolver {
  public:
    Resolver(Dice& dice, bool compatible) : dice_(dice), compatible_(compatible) {}

    /// The value in the encoding of `reader`.
    base::Bytes resolve(const Type& writer, const Type& reader) {
        if (writer.kind == Kind::Union) return resolve(*dice_.pick(writer.branches), reader);
        if (reader.kind == Kind::Union) return resolve_branch(writer, reader);
        if (!matches(writer, reader) && !promotes(writer, reader)) return lose("no matching type");
        switch (writer.kind) {
            case Kind::Null:
                return {};
            case Kind::Boolean:
                return {std::byte{1}};
            case Kind::Int:
            case Kind::Long:
                return resolve_integer(writer, reader);
            case Kind::Float:
            case Kind::Double:
                return real(reader, writer.kind == Kind::Float ? 0.1F : 0.1);
            case Kind::Enum:
                return resolve_symbol(writer, reader);
            case Kind::Record:
                return resolve_record(writer, reader);
            case Kind::Array:
            case Kind::Map:
                return joined({varint(1), writer.kind == Kind::Map ? varint(0) : base::Bytes(),
                               resolve(*writer.element, *reader.element), varint(0)});
            default:
                return resolve_content(writer, reader);
        }
    }

    const std::string& loss() const { return loss_; }

  private:
    static bool matches(const Type& writer, const Type& reader) {
        return writer.kind == reader.kind && writer.size == reader.size &&
               (writer.name == reader.name || base::contains(reader.aliases, writer.name));
    }

    static bool promotes(const Type& writer, const Type& reader) {
        if (writer.kind == Kind::Bytes) return reader.kind == Kind::String;
        if (writer.kind == Kind::String) return reader.kind == Kind::Bytes;
        return writer.kind >= Kind::Int && writer.kind < reader.kind && reader.kind <= Kind::Double;
    }

    static base::Bytes varint(int64_t value) {
        base::Bytes out;
        base::put_zigzag(out, value);
        return out;
    }

    static base::Bytes joined(const std::vector<base::Bytes>& parts) {
        base::Bytes out;
        for (const base::Bytes& part : parts) out.insert(out.end(), part.begin(), part.end());
        return out;
    }

    static base::Bytes real(const Type& reader, double value) {
        const auto narrow = static_cast<float>(value);
        const base::View bytes = reader.kind == Kind::Float ? std::as_bytes(std::span(&narrow, 1))
                                                            : std::as_bytes(std::span(&value, 1));
        return {bytes.begin(), bytes.end()};
    }

    base::Bytes lose(const std::string& cause) {
        loss_ = cause;
        return {};
    }

    void exempt(Exemption& exemption) const {
        if (compatible_) exemption.apply();
    }

    static bool both_logical(const Type& a, const Type& b) {
        return a.logical.kind != LogicalKind::None && b.logical.kind != LogicalKind::None;
    }

    base::Bytes resolve_branch(const Type& writer, const Type& reader) {
        for (const auto fits : {matches, promotes})
            for (size_t i = 0; i < reader.branches.size(); ++i)
                if (fits(writer, *reader.branches[i]))
                    return joined(
                        {varint(static_cast<int64_t>(i)), resolve(writer, *reader.branches[i])});
        return lose("no matching branch");
    }

    base::Bytes resolve_integer(const Type& writer, const Type& reader) {
        std::vector<int64_t> values = {0, -1, 19'000, (1 << 24) + 1, INT32_MAX, INT32_MIN};
        if (writer.kind == Kind::Long) values.insert(values.end(), {1'700'000'000'123, INT64_MAX});
        std::erase_if(values, [&](int64_t value) { return !is_valid_integer(writer, value); });
        const int64_t value = dice_.pick(values);
        if (both_logical(writer, reader) &&
            readable_integer(writer, value) != readable_integer(reader, value))
            return lose(fmt::format("{} means another time", value));
        if (reader.kind <= Kind::Long) return varint(value);
        const double read =
            reader.kind == Kind::Float ? static_cast<float>(value) : static_cast<double>(value);
        if (fmt::format("{:.0f}", read) != std::to_string(value)) exempt(rounded_integers);
        return real(reader, read);
    }

    base::Bytes resolve_content(const Type& writer, const Type& reader) {
        std::vector<base::Bytes> values;
        for (const char* hex : {"61", "04e2", "0f423f", "3b9ac9ff"}) {
            base::Bytes& value = values.emplace_back(from_hex(hex));
            if (writer.kind == Kind::Fixed)
                value.insert(value.begin(), writer.size - value.size(), std::byte{0});
        }
        const base::View uuid =
            base::as_bytes(std::string_view("123e4567-e89b-12d3-a456-426614174000"));
        if (writer.kind != Kind::Fixed) values.emplace_back(uuid.begin(), uuid.end());
        const auto is_text = [](base::View value) {
            return base::valid_utf8(base::as_text(value));
        };
        std::erase_if(values, [&](const base::Bytes& value) {
            return !is_valid_content(writer, value) ||
                   (writer.kind == Kind::String && !is_text(value));
        });
        base::Bytes value = dice_.pick(values);
        if (both_logical(writer, reader) &&
            readable_content(writer, value) != readable_content(reader, value))
            return lose("a decimal means another number");
        if (reader.kind == Kind::Fixed) return value;
        if (reader.kind == Kind::String && !is_text(value)) {
            exempt(binary_strings);
            value.clear();
        }
        return joined({varint(std::ssize(value)), value});
    }

    base::Bytes resolve_symbol(const Type& writer, const Type& reader) {
        auto position = reader.position(dice_.pick(writer.symbols));
        if (!position && reader.default_symbol) {
            exempt(default_symbols);
            position = reader.position(*reader.default_symbol);
        }
        return position ? varint(static_cast<int64_t>(*position)) : lose("no such symbol");
    }

    base::Bytes resolve_record(const Type& writer, const Type& reader) {
        std::vector<base::Bytes> parts;
        size_t read = 0;
        for (const Field& field : reader.fields) {
            auto position = writer.position(field.name);
            if (!position && !field.aliases.empty()) position = writer.position(field.aliases[0]);
            if (!position && field.default_value == nullptr) return lose("no value for a field");
            read += position ? 1 : 0;
            parts.push_back(position ? resolve(*writer.fields[*position].type, *field.type)
                                     : json_to_payload(*field.type, "null").value());
        }
        for (; read < writer.fields.size(); ++read) exempt(dropped_fields);
        return joined(parts);
    }

    Dice& dice_;
    bool compatible_;
    std::string loss_;
};

std::unique_ptr<Graph> graph_of(const std::string& text) {
    auto graph = std::make_unique<Graph>();
    return parse({text}, {}, *graph).ok() ? std::move(graph) : nullptr;
}

/// Empty if the record is valid, and its JSON encodes to the same bytes.
std::string conversion_loss(const Schema& schema, const base::Bytes& payload) {
    if (const base::Status valid = schema.validate(payload); !valid.ok())
        return base::message(valid);
    const std::string text = schema.to_json(payload).value();
    return schema.from_json(text, "").value_or(base::Bytes{std::byte{0xFF}}) == payload
               ? ""
               : text + " is encoded differently";
}

evolution::Trial generate_avro_trial(Dice& dice) {
    Shapes shapes(dice);
    Shape shape = shapes.record(0);
    evolution::Trial trial{.old_text = json(shape.written())};
    for (size_t left = 1 + dice.below(2); left > 0; --left) shapes.change(shape);
    trial.new_text = json(shape.written());
    trial.read_record = [writer = graph_of(trial.old_text), reader = graph_of(trial.new_text)](
                            Dice& values, const Schema& schema, bool compatible) {
        Resolver resolver(values, compatible);
        const base::Bytes payload = resolver.resolve(*writer->root, *reader->root);
        return resolver.loss().empty() ? conversion_loss(schema, payload) : resolver.loss();
    };
    return trial;
}

TEST(AvroEvolution, ACompatibleSchemaReadsOldRecordsWithoutLoss) {
    constexpr uint64_t kSeeds = 1000;
    const evolution::Outcome outcome = evolution::check(kSeeds, parse_avro, generate_avro_trial);
    EXPECT_GT(outcome.compatible, kSeeds / 4);
    EXPECT_THAT(
        outcome.needed_rules,
        testing::ElementsAre("FIXED_SIZE_MISMATCH", "LOGICAL_TYPE_CHANGED", "MISSING_ENUM_SYMBOLS",
                             "MISSING_UNION_BRANCH", "NAME_MISMATCH",
                             "READER_FIELD_MISSING_DEFAULT_VALUE", "TYPE_MISMATCH"));
}

}  // namespace
}  // namespace registry::avro::test
