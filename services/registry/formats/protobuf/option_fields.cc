#include "services/registry/formats/protobuf/option_fields.h"

#include <fmt/core.h>

#include <algorithm>
#include <bit>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "common/base/varint.h"
#include "services/registry/formats/protobuf/bounds.h"
#include "services/registry/formats/protobuf/builtins.h"
#include "services/registry/formats/protobuf/options.h"
#include "services/registry/formats/protobuf/record.h"
#include "services/registry/formats/protobuf/tokens.h"

namespace registry::protobuf {
namespace {

using Field = pb::FieldDescriptor;

/// This limits all options of a file. Names make the text much longer than the encoding.
constexpr uint64_t kMaxOptionTextBytes = uint64_t{4} << 20;
/// The scopes that are searched for the names in all options of a file.
constexpr uint64_t kMaxScopeSearches = 500'000;

const pb::Descriptor& options_type(const pb::Message& options) {
    return *builtin_pool().FindMessageTypeByName(options.GetTypeName());
}

class ExtensionFinder {
  public:
    explicit ExtensionFinder(const pb::DescriptorPool& pool) : pool_(pool) {}

    /// The extension of `type` that `name` means within `scope`, or null.
    const Field* find(const pb::Descriptor& type, std::string_view name, std::string_view scope) {
        if (name.starts_with('.')) {
            name.remove_prefix(1);
            scope = "";
        }
        while (name.size() <= kMaxNameBytes && searches_.spend()) {
            const Field* field = pool_.FindExtensionByName(
                fmt::format("{}{}{}", scope, scope.empty() ? "" : ".", name));
            if (field != nullptr && field->containing_type() == &type) return field;
            if (scope.empty()) break;
            const size_t dot = scope.rfind('.');
            scope = scope.substr(0, dot == std::string_view::npos ? 0 : dot);
        }
        return nullptr;
    }

  private:
    const pb::DescriptorPool& pool_;
    Budget searches_{kMaxScopeSearches};
};

std::optional<uint64_t> encode_real(const Field& field, const std::string& token, bool negative) {
    double value = 0;
    if (!absl::SimpleAtod(token, &value)) return std::nullopt;
    if (negative) value = -value;
    if (field.type() == Field::TYPE_DOUBLE) return std::bit_cast<uint64_t>(value);
    return std::bit_cast<uint32_t>(static_cast<float>(value));
}

std::optional<uint64_t> encode_integer(const Field& field, const std::string& token,
                                       bool negative) {
    const Field::CppType type = field.cpp_type();
    uint64_t max = std::numeric_limits<uint64_t>::max();
    if (type != Field::CPPTYPE_INT64 && type != Field::CPPTYPE_UINT64) max >>= 32;
    if (type == Field::CPPTYPE_BOOL) max = negative ? 0 : 1;
    else if (type != Field::CPPTYPE_UINT32 && type != Field::CPPTYPE_UINT64)
        max = max / 2 + (negative ? 1 : 0);
    else if (negative) max = 0;
    uint64_t magnitude = 0;
    if (!pb::io::Tokenizer::ParseInteger(token, max, &magnitude)) return std::nullopt;
    const uint64_t bits = negative ? ~magnitude + 1 : magnitude;
    const bool is_zigzag = field.type() == Field::TYPE_SINT32 || field.type() == Field::TYPE_SINT64;
    return is_zigzag ? base::zigzag(static_cast<int64_t>(bits)) : bits;
}

std::optional<uint64_t> encode_constant(const Field& field, const std::string& name) {
    if (field.type() == Field::TYPE_BOOL) {
        if (name == "true" || name == "True" || name == "t") return 1;
        if (name == "false" || name == "False" || name == "f") return 0;
    }
    if (field.enum_type() == nullptr) return std::nullopt;
    const pb::EnumValueDescriptor* value = field.enum_type()->FindValueByName(name);
    if (value == nullptr) return std::nullopt;
    return static_cast<uint64_t>(int64_t{value->number()});
}

/// Encodes a result of option_value(), which is well formed and has a bounded nesting. Its
/// functions return false if the value does not fit the type.
class ValueEncoder {
  public:
    ValueEncoder(std::string_view text, ExtensionFinder& extensions)
        : tokens_(text), extensions_(extensions) {}

    bool encode(const Field& field, base::Bytes& out) {
        if (field.message_type() != nullptr) return encode_message(field, out);
        if (field.cpp_type() == Field::CPPTYPE_STRING) return encode_string(field, out);
        const std::optional<uint64_t> bits = number(field);
        if (!bits) return false;
        tokens_.next();
        put_value(out, field, {.number = *bits});
        return true;
    }

  private:
    bool encode_message(const Field& field, base::Bytes& out) {
        if (!tokens_.accept("{")) return false;
        base::Bytes message;
        while (!tokens_.accept("}")) {
            const Field* member = key(*field.message_type());
            if (member == nullptr || !tokens_.accept(":")) return false;
            if (member->is_repeated() && tokens_.accept("[")) {
                for (; !tokens_.accept("]"); tokens_.accept(","))
                    if (!encode(*member, message)) return false;
            } else if (!encode(*member, message)) {
                return false;
            }
            tokens_.accept(",");
        }
        put_value(out, field, {.bytes = message});
        return true;
    }

    bool encode_string(const Field& field, base::Bytes& out) {
        if (!tokens_.is(Tokens::Type::TYPE_STRING)) return false;
        std::string text;
        pb::io::Tokenizer::ParseString(tokens_.text(), &text);
        tokens_.next();
        put_value(out, field, {.bytes = base::as_bytes(text)});
        return field.type() == Field::TYPE_BYTES || base::valid_utf8(text);
    }

    std::optional<uint64_t> number(const Field& field) {
        const bool negative = tokens_.accept("-");
        if (field.type() == Field::TYPE_DOUBLE || field.type() == Field::TYPE_FLOAT)
            return encode_real(field, tokens_.text(), negative);
        if (tokens_.is(Tokens::Type::TYPE_INTEGER))
            return encode_integer(field, tokens_.text(), negative);
        return negative ? std::nullopt : encode_constant(field, tokens_.text());
    }

    const Field* key(const pb::Descriptor& type) {
        std::string name;
        if (tokens_.accept("[")) {
            for (; !tokens_.is(Tokens::Type::TYPE_END) && !tokens_.accept("]"); tokens_.next())
                name += tokens_.text();
            return extensions_.find(type, name, type.full_name());
        }
        name = tokens_.text();
        tokens_.next();
        if (const Field* field = type.FindFieldByName(name)) return field;
        const Field* group = type.FindFieldByName(absl::AsciiStrToLower(name));
        return group != nullptr && group->type() == Field::TYPE_GROUP ? group : nullptr;
    }

    Tokens tokens_;
    ExtensionFinder& extensions_;
};

/// The fields that the parts of an option's name select, or none.
std::vector<const Field*> option_path(const pb::UninterpretedOption& option,
                                      const pb::Descriptor* type, const std::string& scope,
                                      ExtensionFinder& extensions) {
    std::vector<const Field*> path;
    for (const auto& part : option.name()) {
        if (type == nullptr || path.size() == kMaxNesting) return {};
        const Field* field = part.is_extension() ? extensions.find(*type, part.name_part(), scope)
                                                 : type->FindFieldByName(part.name_part());
        if (field == nullptr || field->name() == "uninterpreted_option") return {};
        path.push_back(field);
        type = field->is_repeated() ? nullptr : field->message_type();
    }
    return path;
}

std::optional<base::Bytes> encode_option(const pb::UninterpretedOption& option,
                                         std::vector<const Field*> path,
                                         ExtensionFinder& extensions) {
    if (path.empty()) return std::nullopt;
    const auto value = option_value(option, KeyOrder::AsParsed);
    base::Bytes encoded;
    if (!value.ok() || !ValueEncoder(*value, extensions).encode(*path.back(), encoded))
        return std::nullopt;
    for (path.pop_back(); !path.empty(); path.pop_back()) {
        base::Bytes outer;
        put_value(outer, *path.back(), {.bytes = encoded});
        encoded = std::move(outer);
    }
    return encoded;
}

std::string scalar_literal(const Field& field, const WireValue& value) {
    const auto low = static_cast<uint32_t>(value.number);
    switch (field.cpp_type()) {
        case Field::CPPTYPE_STRING:
            return string_literal(base::as_text(value.bytes));
        case Field::CPPTYPE_DOUBLE:
            return real_literal(std::bit_cast<double>(value.number));
        case Field::CPPTYPE_FLOAT:
            return real_literal(std::bit_cast<float>(low));
        case Field::CPPTYPE_BOOL:
            return value.number != 0 ? "true" : "false";
        case Field::CPPTYPE_ENUM:
            if (const auto* constant =
                    field.enum_type()->FindValueByNumber(static_cast<int32_t>(low)))
                return std::string(constant->name());
            [[fallthrough]];
        default:
            return integer_text(field, value.number);
    }
}

class OptionDecoder {
  public:
    explicit OptionDecoder(const pb::DescriptorPool& pool) : pool_(pool), extensions_(pool) {}

    /// Appends to `written`. A repeated option has a statement for each value.
    base::Status decode(const pb::Descriptor& type, base::View encoded, const std::string& scope,
                        Repeated<pb::UninterpretedOption>& written) {
        const WireValue whole{.bytes = encoded};
        FieldValues values(pool_);
        RETURN_IF_ERROR(values.read(type, {&whole, 1}));
        // Confluent's order is that of the declarations in descriptor.proto.
        std::map<std::pair<bool, int>, const Field*> fields;
        for (const auto& present : values.by_number()) {
            const Field* field = present.second.field;
            const bool is_custom = field->is_extension();
            fields[{is_custom, is_custom ? field->number() : field->index()}] = field;
        }
        for (const auto& entry : fields) {
            const Field& field = *entry.second;
            const std::string name = name_in(scope, field);
            ASSIGN_OR_RETURN(const auto items, literals(field, values.all(field.number()), 1));
            for (const std::string& item : items) {
                RETURN_IF_ERROR(spend(name, 1));
                pb::UninterpretedOption& option = *written.Add();
                option.add_name()->set_name_part(name);
                option.mutable_name(0)->set_is_extension(field.is_extension());
                // option_value() reformats the first, and prints the second as it is.
                if (field.message_type() != nullptr) option.set_aggregate_value(item);
                else option.set_identifier_value(item);
            }
        }
        return base::ok();
    }

  private:
    using Literals = std::vector<std::string>;

    /// With a leading dot only if the full name means another extension there.
    std::string name_in(const std::string& scope, const Field& field) {
        if (!field.is_extension()) return std::string(field.name());
        const Field* found = extensions_.find(*field.containing_type(), field.full_name(), scope);
        return (found == &field ? "" : ".") + std::string(field.full_name());
    }

    /// Those of messages have no braces.
    base::Result<Literals> literals(const Field& field, std::span<const WireValue> all,
                                    size_t depth) {
        Literals items;
        if (!field.is_repeated()) {
            RETURN_IF_ERROR(add_literal(field, all, depth, items));
            return items;
        }
        for (const WireValue& value : all) {
            if (!value.packed) {
                RETURN_IF_ERROR(add_literal(field, {&value, 1}, depth, items));
                continue;
            }
            WireValue element;
            for (base::View rest = value.bytes; take_packed(field, rest, element.number);)
                RETURN_IF_ERROR(add_literal(field, {&element, 1}, depth, items));
        }
        if (field.is_map()) std::sort(items.begin(), items.end());
        return items;
    }

    base::Status add_literal(const Field& field, std::span<const WireValue> parts, size_t depth,
                             Literals& items) {
        if (field.message_type() == nullptr) {
            items.push_back(scalar_literal(field, parts.back()));
            return spend(items.back(), depth);
        }
        if (depth > kMaxNesting) return base::exhausted("an option's value is nested too deeply");
        FieldValues values(pool_);
        RETURN_IF_ERROR(values.read(*field.message_type(), parts));
        std::string& text = items.emplace_back();
        for (const auto& present : values.by_number())
            RETURN_IF_ERROR(append_member(present.second, depth + 1, text));
        return spend("{}", depth);
    }

    base::Status append_member(const FieldValues::Occurrences& member, size_t depth,
                               std::string& text) {
        const Field& field = *member.field;
        const WireValue& last = member.values.back();
        // protoc encodes such a zero or omits it, depending on how the option is written.
        if (!field.is_repeated() && !field.has_presence() && last.number == 0 && last.bytes.empty())
            return base::ok();
        ASSIGN_OR_RETURN(const Literals items, literals(field, member.values, depth));
        if (items.empty()) return base::ok();
        const std::string key = field.is_extension() ? "[" + std::string(field.full_name()) + "]"
                                : field.type() == Field::TYPE_GROUP
                                    ? std::string(field.message_type()->name())
                                    : std::string(field.name());
        text += key + (field.is_repeated() ? ": [" : ": ");
        for (const std::string& item : items) {
            if (&item != &items.front()) text += ", ";
            text += field.message_type() != nullptr ? "{" + item + "}" : item;
        }
        text += field.is_repeated() ? "] " : " ";
        return spend(key, depth);
    }

    /// For one line with its indentation.
    base::Status spend(std::string_view text, size_t depth) {
        if (bytes_.spend(text.size() + 2 * depth)) return base::ok();
        return base::exhausted(
            fmt::format("the options exceed the limit of {} bytes as text", kMaxOptionTextBytes));
    }

    const pb::DescriptorPool& pool_;
    ExtensionFinder extensions_;
    Budget bytes_{kMaxOptionTextBytes};
};

}  // namespace

void interpret_options(pb::FileDescriptorProto& file, const pb::DescriptorPool& pool) {
    ExtensionFinder extensions(pool);
    for_each_options(file, [&](pb::Message& options, const std::string& scope) {
        Repeated<pb::UninterpretedOption> written;
        written.Swap(&written_options(options));
        const pb::Descriptor& type = options_type(options);
        std::string fields;
        for (pb::UninterpretedOption& option : written) {
            const auto encoded =
                encode_option(option, option_path(option, &type, scope, extensions), extensions);
            if (encoded) fields += base::as_text(*encoded);
            else written_options(options).Add(std::move(option));
        }
        options.MergeFromString(fields);
    });
}

base::Status uninterpret_options(pb::FileDescriptorProto& file, const pb::DescriptorPool& pool) {
    OptionDecoder decoder(pool);
    base::Status status;
    for_each_options(file, [&](pb::Message& options, const std::string& scope) {
        if (!status.ok()) return;
        Repeated<pb::UninterpretedOption> others;
        others.Swap(&written_options(options));
        const std::string fields = options.SerializeAsString();
        options.Clear();
        status = decoder.decode(options_type(options), base::as_bytes(fields), scope,
                                written_options(options));
        written_options(options).MergeFrom(others);
    });
    if (!absl::IsInvalidArgument(status)) return status;
    return base::invalid(fmt::format(
        "an option does not fit its definition: {}; refer to the version of the import that the "
        "descriptor was compiled with",
        base::message(status)));
}

}  // namespace registry::protobuf
