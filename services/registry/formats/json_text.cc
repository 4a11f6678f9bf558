#include "services/registry/formats/json_text.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <vector>

#include "common/base/utf8.h"
#include "services/registry/formats/schema.h"

namespace registry {
namespace {

/// nlohmann's own builder has no limits, and takes quadratic time for an ordered object.
class BoundedJsonBuilder {
  public:
    explicit BoundedJsonBuilder(const JsonOptions& options) : options_(options), open_(1) {}

    bool null() { return add(nullptr); }
    bool boolean(bool value) { return add(value); }
    bool number_integer(int64_t value) { return add(value); }
    bool number_unsigned(uint64_t value) { return add(value); }
    bool number_float(double value, const std::string& literal) {
        if (!options_.real_as_text) return add(value);
        const std::string text = options_.real_as_text(literal);
        return add(OrderedJson::binary({text.begin(), text.end()}));
    }
    bool string(std::string& value) { return add(std::move(value)); }
    bool binary(OrderedJson::binary_t&) { return false; }
    bool start_array(size_t) { return open(); }
    bool start_object(size_t) { return open(); }

    bool key(std::string& key) {
        Container& object = open_.back();
        const auto [entry, is_new] = object.positions.try_emplace(key, object.values.size());
        object.next = entry->second;
        if (is_new || !options_.reject_repeated_keys) return true;
        error_ = base::invalid(
            fmt::format("an object has the key {} twice; remove one", json_excerpt(key)));
        return false;
    }

    bool end_array() {
        OrderedJson array(std::move(open_.back().values));
        open_.pop_back();
        return add(std::move(array));
    }

    bool end_object() {
        Container& parsed = open_.back();
        std::vector<const std::string*> keys(parsed.values.size());
        for (const auto& [key, position] : parsed.positions) keys[position] = &key;
        OrderedJson object = OrderedJson::object();
        auto& members = object.get_ref<OrderedJson::object_t&>();
        members.reserve(keys.size());
        for (size_t i = 0; i < keys.size(); ++i)
            members.emplace_back(*keys[i], std::move(parsed.values[i]));
        open_.pop_back();
        return add(std::move(object));
    }

    bool parse_error(size_t, const std::string&, const OrderedJson::exception& error) {
        // Without the exception's id, and with only the start of the input that it quotes.
        std::string_view text = error.what();
        text.remove_prefix(text.find("] ") + 2);
        error_ = base::invalid("invalid JSON: " + base::to_utf8(text.substr(0, 200)));
        return false;
    }

    base::Result<OrderedJson> take() {
        RETURN_IF_ERROR(error_);
        return std::move(open_.front().values.front());
    }

  private:
    struct Container {
        OrderedJson::array_t values;
        std::map<std::string, size_t> positions;
        /// The position of the next value.
        size_t next = 0;
    };

    bool open() {
        if (open_.size() > options_.max_depth)
            return exceeds(fmt::format("{} levels of nesting", options_.max_depth));
        open_.emplace_back();
        return true;
    }

    bool add(OrderedJson value) {
        if (++nodes_ > options_.max_nodes)
            return exceeds(fmt::format("{} values", options_.max_nodes));
        Container& container = open_.back();
        if (container.next == container.values.size()) container.values.emplace_back();
        container.values[container.next++] = std::move(value);
        return true;
    }

    bool exceeds(const std::string& limit) {
        error_ = base::exhausted("the JSON text exceeds the limit of " + limit);
        return false;
    }

    JsonOptions options_;
    /// The first one receives the document.
    std::vector<Container> open_;
    size_t nodes_ = 0;
    base::Status error_;
};

/// Java's Double.toString() and Float.toString().
template <class Real>
void append_java_real(std::string& out, Real value) {
    if (!std::isfinite(value)) {
        out += std::isnan(value) ? "\"NaN\"" : value > 0 ? "\"Infinity\"" : "\"-Infinity\"";
        return;
    }
    const bool fixed = value == 0 || (std::abs(value) >= Real(1e-3) && std::abs(value) < Real(1e7));
    const auto format = fixed ? std::chars_format::fixed : std::chars_format::scientific;
    char buffer[40];
    const std::string_view text(buffer, std::to_chars(buffer, std::end(buffer), value, format).ptr);
    const std::string_view digits = text.substr(0, text.find('e'));
    out += digits;
    if (digits.find('.') == std::string_view::npos) out += ".0";
    if (fixed) return;
    out += text[digits.size() + 1] == '-' ? "E-" : "E";
    out += text.substr(text.find_first_not_of('0', digits.size() + 2));
}

void append_json_object(std::string& out, const OrderedJson& object, KeyOrder order) {
    std::vector<const OrderedJson::object_t::value_type*> members;
    for (const auto& member : object.get_ref<const OrderedJson::object_t&>())
        members.push_back(&member);
    if (order == KeyOrder::Sorted)
        std::sort(members.begin(), members.end(),
                  [](const auto* a, const auto* b) { return a->first < b->first; });
    out += '{';
    for (const auto* member : members) {
        if (member != members.front()) out += ',';
        append_json_string(out, member->first);
        out += ':';
        append_json(out, member->second, order);
    }
    out += '}';
}

}  // namespace

base::Result<OrderedJson> parse_json(std::string_view text, const JsonOptions& options) {
    // nlohmann would take it for the end of the text, and ignore the rest.
    if (text.find('\0') != std::string_view::npos)
        return base::invalid("invalid JSON: the text contains a NUL byte");
    BoundedJsonBuilder builder(options);
    OrderedJson::sax_parse(text, &builder, OrderedJson::input_format_t::json, /*strict=*/true,
                           options.allow_comments);
    return builder.take();
}

base::Result<OrderedJson> parse_input_record(std::string_view text) {
    if (text.size() > kMaxRecordJsonBytes)
        return base::exhausted(fmt::format("the record has {} bytes of JSON, and the limit is {}",
                                           text.size(), kMaxRecordJsonBytes));
    // An Avro union or a Protobuf list adds a level of JSON, but none to the record.
    return parse_json(
        text, {.max_depth = 2 * (kMaxRecordDepth + 1),
               .max_nodes = text.size(),
               .real_as_text = [](std::string_view literal) { return std::string(literal); },
               .reject_repeated_keys = true});
}

std::optional<DecimalLiteral> split_literal(std::string_view literal) {
    if (literal.starts_with('-')) literal.remove_prefix(1);
    int32_t exponent = 0;
    if (const size_t e = literal.find_first_of("eE"); e != std::string_view::npos) {
        const std::string_view text = literal.substr(literal[e + 1] == '+' ? e + 2 : e + 1);
        if (std::from_chars(text.begin(), text.end(), exponent).ec != std::errc()) return {};
        literal = literal.substr(0, e);
    }
    DecimalLiteral decimal{std::string(literal), exponent};
    if (const size_t point = literal.find('.'); point != std::string_view::npos) {
        decimal.digits.erase(point, 1);
        decimal.exponent -= static_cast<int64_t>(literal.size() - point - 1);
    }
    std::string& digits = decimal.digits;
    digits.erase(0, std::min(digits.find_first_not_of('0'), digits.size() - 1));
    return decimal;
}

std::optional<std::string> scaled_digits(std::string_view literal, int64_t scale,
                                         size_t max_digits) {
    std::optional<DecimalLiteral> decimal = split_literal(literal);
    if (!decimal) return std::nullopt;
    std::string& digits = decimal->digits;
    if (digits == "0") return digits;
    const int64_t size = std::ssize(digits) + decimal->exponent + scale;
    if (size <= static_cast<int64_t>(digits.find_last_not_of('0')) ||
        size > static_cast<int64_t>(max_digits))
        return std::nullopt;
    digits.resize(static_cast<size_t>(size), '0');
    return digits;
}

OrderedJson exact_integer(const OrderedJson& literal) {
    constexpr size_t kMaxDigits = 20;
    std::string text;
    append_json(text, literal);
    const std::optional<std::string> digits = scaled_digits(text, 0, kMaxDigits);
    if (!digits) return nullptr;
    OrderedJson number = OrderedJson::parse(text.starts_with('-') ? "-" + *digits : *digits);
    if (!number.is_number_integer()) return nullptr;
    return number;
}

void append_json(std::string& out, const OrderedJson& value, KeyOrder order) {
    if (value.is_object()) {
        append_json_object(out, value, order);
    } else if (value.is_array()) {
        out += '[';
        for (size_t i = 0; i < value.size(); ++i) {
            if (i > 0) out += ',';
            append_json(out, value[i], order);
        }
        out += ']';
    } else if (value.is_string()) {
        append_json_string(out, value.get_ref<const std::string&>());
    } else if (value.is_binary()) {
        out.append(value.get_binary().begin(), value.get_binary().end());
    } else if (value.is_number_float()) {
        append_json_number(out, value.get<double>());
    } else if (value.is_number_unsigned()) {
        out += std::to_string(value.get<uint64_t>());
    } else if (value.is_number_integer()) {
        out += std::to_string(value.get<int64_t>());
    } else {
        out += value.is_null() ? "null" : value.get<bool>() ? "true" : "false";
    }
}

void append_json_string(std::string& out, std::string_view utf8) {
    constexpr std::string_view kEscaped = "\"\\\b\f\n\r\t";
    constexpr std::string_view kEscapes = "\"\\bfnrt";
    out += '"';
    for (const char c : utf8) {
        if (static_cast<unsigned char>(c) >= 0x20 && c != '"' && c != '\\') {
            out += c;
        } else if (const size_t i = kEscaped.find(c); i != std::string_view::npos) {
            out += '\\';
            out += kEscapes[i];
        } else {
            out += fmt::format("\\u{:04X}", static_cast<int>(c));
        }
    }
    out += '"';
}

void append_json_number(std::string& out, double value) { append_java_real(out, value); }
void append_json_number(std::string& out, float value) { append_java_real(out, value); }

std::string json_excerpt(const OrderedJson& value) {
    constexpr size_t kMaxBytes = 60;
    std::string text;
    append_json(text, value);
    if (text.size() <= kMaxBytes) return text;
    return std::string(base::utf8_prefix(text, kMaxBytes)) + "...";
}

}  // namespace registry
