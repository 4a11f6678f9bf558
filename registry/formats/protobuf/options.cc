#include "registry/formats/protobuf/options.h"

#include <fmt/core.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <memory>

#include "registry/formats/protobuf/bounds.h"
#include "registry/formats/protobuf/builtins.h"
#include "registry/formats/protobuf/tokens.h"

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

std::string real_literal(double value) {
    // libprotobuf's parser does not accept `-inf` here.
    if (std::isinf(value)) return value < 0 ? "-1e999" : "1e999";
    const std::string text = fmt::format("{}", value);
    return text.find_first_of(".en") == std::string::npos ? text + ".0" : text;
}

/// An empty message of the type of `options`, which also knows the built-in extensions.
std::unique_ptr<pb::Message> new_builtin_options(const pb::Message& options) {
    static auto* const factory = new pb::DynamicMessageFactory;
    const pb::Descriptor* type = builtin_pool().FindMessageTypeByName(options.GetTypeName());
    return std::unique_ptr<pb::Message>(factory->GetPrototype(type)->New());
}

/// The option as a field in Protobuf's text format, or nothing if its value is malformed.
std::string option_as_text_format(const pb::UninterpretedOption& option) {
    const auto value = option_value(option, KeyOrder::AsParsed);
    if (!value.ok()) return "";
    std::string text;
    for (const auto& part : option.name()) {
        std::string_view name = part.name_part();
        if (name.starts_with('.')) name.remove_prefix(1);
        if (!text.empty()) text += " { ";
        text += part.is_extension() ? fmt::format("[{}]", name) : std::string(name);
    }
    return text + ": " + *value + std::string(std::max(option.name_size(), 1) - 1, '}');
}

/// The fields of a built-in option's message. They are all strings or messages.
std::string aggregate_of(const pb::Message& message) {
    const pb::Reflection& reflection = *message.GetReflection();
    std::vector<const pb::FieldDescriptor*> fields;
    reflection.ListFields(message, &fields);
    std::string text;
    for (const pb::FieldDescriptor* field : fields) {
        text += field->name() + ": ";
        if (!field->is_repeated()) {
            text += string_literal(reflection.GetString(message, field)) + " ";
            continue;
        }
        std::vector<std::string> items;
        for (int i = 0; i < reflection.FieldSize(message, field); ++i)
            items.push_back(
                field->message_type() != nullptr
                    ? "{" + aggregate_of(reflection.GetRepeatedMessage(message, field, i)) + "}"
                    : string_literal(reflection.GetRepeatedString(message, field, i)));
        if (field->is_map()) std::sort(items.begin(), items.end());
        text += bracketed_lines('[', items, ']') + " ";
    }
    return text;
}

pb::UninterpretedOption as_written(const pb::Message& options, const pb::FieldDescriptor* field) {
    const pb::Reflection& reflection = *options.GetReflection();
    pb::UninterpretedOption option;
    auto& name = *option.add_name();
    name.set_name_part(field->is_extension() ? field->full_name() : field->name());
    name.set_is_extension(field->is_extension());
    if (field->message_type() != nullptr)
        option.set_aggregate_value(aggregate_of(reflection.GetMessage(options, field)));
    else if (field->type() == pb::FieldDescriptor::TYPE_STRING)
        option.set_string_value(reflection.GetString(options, field));
    else
        pb::TextFormat::PrintFieldValueToString(options, field, -1,
                                                option.mutable_identifier_value());
    return option;
}

}  // namespace

void for_each_options(pb::Message& proto, const std::function<void(pb::Message&)>& visit) {
    const pb::Reflection& reflection = *proto.GetReflection();
    std::vector<const pb::FieldDescriptor*> fields;
    reflection.ListFields(proto, &fields);
    for (const pb::FieldDescriptor* field : fields) {
        if (field->name() == "options") visit(*reflection.MutableMessage(&proto, field));
        if (!field->is_repeated() || field->message_type() == nullptr) continue;
        for (int i = 0; i < reflection.FieldSize(proto, field); ++i)
            for_each_options(*reflection.MutableRepeatedMessage(&proto, field, i), visit);
    }
}

Repeated<pb::UninterpretedOption>& written_options(pb::Message& options) {
    // Its replacement can neither sort nor erase.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
    return *options.GetReflection()->MutableRepeatedPtrField<pb::UninterpretedOption>(
        &options, options.GetDescriptor()->FindFieldByNumber(kUninterpretedOptionNumber));
#pragma GCC diagnostic pop
}

void interpret_options(pb::Message& options) {
    Repeated<pb::UninterpretedOption> written;
    written.Swap(&written_options(options));
    std::string interpreted;
    for (pb::UninterpretedOption& option : written) {
        const auto fields = new_builtin_options(options);
        const std::string text = option_as_text_format(option);
        if (!text.empty() && !text.starts_with("uninterpreted_option") &&
            pb::TextFormat::ParseFromString(text, fields.get()))
            fields->AppendToString(&interpreted);
        else written_options(options).Add(std::move(option));
    }
    options.MergeFromString(interpreted);
}

void uninterpret_options(pb::Message& options) {
    Repeated<pb::UninterpretedOption> others;
    others.Swap(&written_options(options));
    const auto builtin = new_builtin_options(options);
    if (!builtin->ParseFromString(options.SerializeAsString())) builtin->Clear();
    options.Clear();
    std::vector<const pb::FieldDescriptor*> fields;
    builtin->GetReflection()->ListFields(*builtin, &fields);
    // Confluent's order is that of the declarations in descriptor.proto.
    std::sort(fields.begin(), fields.end(), [](const auto* a, const auto* b) {
        return std::pair(a->is_extension(), a->index()) < std::pair(b->is_extension(), b->index());
    });
    for (const auto* field : fields) written_options(options).Add(as_written(*builtin, field));
    written_options(options).MergeFrom(others);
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
