#include "services/registry/formats/protobuf/options.h"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "services/registry/formats/protobuf/bounds.h"
#include "services/registry/formats/protobuf/tokens.h"

namespace registry::protobuf {
namespace {

constexpr int kUninterpretedOptionNumber = pb::FileOptions::kUninterpretedOptionFieldNumber;

/// Reformats a message in Protobuf's text format, whose type need not be known.
class AggregateFormatter {
  public:
    AggregateFormatter(std::string_view text, KeyOrder order) : tokens_(text), order_(order) {}

    /// Reads the fields up to the token `end`. The values of a repeated key become one list.
    base::Result<std::string> message(std::string_view end, size_t depth) {
        if (depth > kMaxNesting) return base::exhausted("its value is nested too deeply");
        std::map<std::string, Values> fields;
        std::vector<std::string> keys;
        while (!tokens_.accept(end)) {
            ASSIGN_OR_RETURN(const std::string name, key());
            if (!fields.contains(name)) keys.push_back(name);
            RETURN_IF_ERROR(read_values(fields[name], depth));
            if (!tokens_.accept(",")) tokens_.accept(";");
        }
        if (order_ == KeyOrder::Sorted) std::sort(keys.begin(), keys.end());
        for (std::string& line : keys) {
            const Values& values = fields[line];
            line += ": ";
            line += values.is_list ? bracketed_lines('[', values.items, ']') : values.items[0];
        }
        return bracketed_lines('{', keys, '}');
    }

  private:
    struct Values {
        std::vector<std::string> items;
        bool is_list = false;
    };

    base::Result<std::string> key() {
        if (tokens_.is(Tokens::Type::TYPE_IDENTIFIER)) return take();
        if (tokens_.text() != "[") return unexpected();
        std::string name = take();
        while (tokens_.is(Tokens::Type::TYPE_IDENTIFIER) || tokens_.text() == "." ||
               tokens_.text() == "/")
            name += take();
        if (tokens_.text() != "]") return unexpected();
        return name + take();
    }

    base::Status read_values(Values& values, size_t depth) {
        tokens_.accept(":");
        const bool in_brackets = tokens_.accept("[");
        values.is_list = values.is_list || in_brackets || !values.items.empty();
        do {
            if (in_brackets && tokens_.text() == "]") break;
            ASSIGN_OR_RETURN(std::string item, value(depth));
            values.items.push_back(std::move(item));
        } while (in_brackets && tokens_.accept(","));
        return !in_brackets || tokens_.accept("]") ? base::ok() : unexpected();
    }

    base::Result<std::string> value(size_t depth) {
        if (tokens_.accept("{")) return message("}", depth + 1);
        if (tokens_.accept("<")) return message(">", depth + 1);
        if (tokens_.is(Tokens::Type::TYPE_STRING)) {
            std::string bytes;
            while (tokens_.is(Tokens::Type::TYPE_STRING))
                pb::io::Tokenizer::ParseStringAppend(take(), &bytes);
            return string_literal(bytes);
        }
        const std::string sign = tokens_.accept("-") ? "-" : "";
        if (tokens_.is(Tokens::Type::TYPE_IDENTIFIER) || tokens_.is(Tokens::Type::TYPE_INTEGER) ||
            tokens_.is(Tokens::Type::TYPE_FLOAT))
            return sign + take();
        return unexpected();
    }

    std::string take() {
        tokens_.next();
        return tokens_.previous();
    }

    base::Status unexpected() const {
        if (tokens_.is(Tokens::Type::TYPE_END)) return base::invalid("its value is incomplete");
        return base::invalid(fmt::format("unexpected '{}' in its value", excerpt(tokens_.text())));
    }

    Tokens tokens_;
    KeyOrder order_;
};

template <class Real>
std::string shortest_literal(Real value) {
    // libprotobuf's parser accepts neither `-inf` nor `-nan` here.
    if (std::isinf(value)) return value < 0 ? "-1e999" : "1e999";
    if (std::isnan(value)) return "nan";
    const std::string text = fmt::format("{}", value);
    return text.find_first_of(".e") == std::string::npos ? text + ".0" : text;
}

void visit_options(pb::Message& proto, std::string scope, const OptionsVisitor& visit) {
    if (const auto* message = pb::DynamicCastToGenerated<pb::DescriptorProto>(&proto))
        scope += (scope.empty() ? "" : ".") + message->name();
    const pb::Reflection& reflection = *proto.GetReflection();
    std::vector<const pb::FieldDescriptor*> fields;
    reflection.ListFields(proto, &fields);
    for (const pb::FieldDescriptor* field : fields) {
        if (field->name() == "options") visit(*reflection.MutableMessage(&proto, field), scope);
        if (!field->is_repeated() || field->message_type() == nullptr) continue;
        for (int i = 0; i < reflection.FieldSize(proto, field); ++i)
            visit_options(*reflection.MutableRepeatedMessage(&proto, field, i), scope, visit);
    }
}

}  // namespace

void for_each_options(pb::FileDescriptorProto& file, const OptionsVisitor& visit) {
    visit_options(file, file.package(), visit);
}

Repeated<pb::UninterpretedOption>& written_options(pb::Message& options) {
    // Its replacement can neither sort nor erase.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
    return *options.GetReflection()->MutableRepeatedPtrField<pb::UninterpretedOption>(
        &options, options.GetDescriptor()->FindFieldByNumber(kUninterpretedOptionNumber));
#pragma GCC diagnostic pop
}

void drop_written_options(pb::FileDescriptorProto& file) {
    for_each_options(
        file, [](pb::Message& options, const std::string&) { written_options(options).Clear(); });
}

std::string option_name(const pb::UninterpretedOption& option) {
    std::string name;
    for (const auto& part : option.name()) {
        if (!name.empty()) name += '.';
        name += part.is_extension() ? "(" + part.name_part() + ")" : part.name_part();
    }
    return name;
}

base::Result<std::string> option_value(const pb::UninterpretedOption& option, KeyOrder order) {
    if (option.has_identifier_value()) return option.identifier_value();
    if (option.has_positive_int_value()) return std::to_string(option.positive_int_value());
    if (option.has_negative_int_value()) return std::to_string(option.negative_int_value());
    if (option.has_double_value()) return real_literal(option.double_value());
    if (option.has_string_value()) return string_literal(option.string_value());
    return AggregateFormatter(option.aggregate_value(), order).message("", 1);
}

std::string real_literal(double value) { return shortest_literal(value); }
std::string real_literal(float value) { return shortest_literal(value); }

std::string string_literal(std::string_view bytes) {
    constexpr std::string_view kEscaped = "\a\b\f\n\r\t\v\\'\"";
    constexpr std::string_view kEscapes = "abfnrtv\\'\"";
    const bool is_text = base::valid_utf8(bytes);
    std::string literal = "\"";
    for (const char c : bytes) {
        const auto byte = static_cast<unsigned char>(c);
        if (const size_t i = kEscaped.find(c); i != std::string_view::npos)
            literal += {'\\', kEscapes[i]};
        else if (byte < 0x20 || byte == 0x7F || (byte > 0x7F && !is_text))
            literal += fmt::format("\\{:03o}", byte);
        else literal += c;
    }
    return literal + '"';
}

std::string bracketed_lines(char open, const std::vector<std::string>& items, char close) {
    std::string text(1, open);
    for (const std::string& item : items) {
        text += &item == &items.front() ? "\n  " : ",\n  ";
        for (const char c : item) {
            text += c;
            if (c == '\n') text += "  ";
        }
    }
    return text + '\n' + close;
}

}  // namespace registry::protobuf
