#include "services/registry/formats/avro/decoder.h"

#include <fmt/core.h>

#include <algorithm>
#include <bit>
#include <cstring>

#include "common/base/unicode.h"
#include "common/base/utf8.h"
#include "common/base/varint.h"
#include "services/registry/formats/avro/logical.h"

namespace registry::avro {
namespace {

static_assert(std::endian::native == std::endian::little, "floats are copied as they are");

void append_latin1_string(std::string& out, base::View bytes) {
    std::string utf8;
    for (const std::byte byte : bytes) base::append_utf8(utf8, static_cast<uint32_t>(byte));
    append_json_string(out, utf8);
}

/// Without `json` it only validates, and allocates nothing for a valid payload.
class Decoder {
  public:
    Decoder(base::View payload, std::string* json)
        : in_(payload), size_(payload.size()), values_left_(max_values(size_)), json_(json) {}

    base::Status decode(const Type& root) {
        if (root.kind == Kind::Bytes ? read_bytes(root, size_) : read(root, 0)) {
            if (fits_json_limit(0) && in_.empty()) return base::ok();
            if (failure_.ok())
                reject(
                    fmt::format("the value ends after {} of {} bytes", size_ - in_.size(), size_));
        }
        return error(root);
    }

    base::Result<std::string> type_name(const Type& root) {
        if (root.kind != Kind::Union) return root.name.full();
        size_t index = 0;
        if (!read_index(root.branches.size(), "union", index)) return error(root);
        return root.branches[index]->name.full();
    }

  private:
    base::Status error(const Type& root) {
        std::reverse(path_.begin(), path_.end());
        return {failure_.code(),
                fmt::format("{}: {}", path_text(root, path_), base::message(failure_))};
    }

    bool reject(const std::string& problem) {
        failure_ = base::invalid(problem);
        return false;
    }

    bool exceed(size_t limit, std::string_view unit) {
        failure_ =
            base::exhausted(fmt::format("the record exceeds the limit of {} {}", limit, unit));
        return false;
    }

    bool fits_json_limit(size_t more) {
        return json_ == nullptr || json_->size() + more <= kMaxRecordJsonBytes ||
               exceed(kMaxRecordJsonBytes, "bytes of JSON");
    }

    void emit(std::string_view text) {
        if (json_ != nullptr) *json_ += text;
    }

    void emit_string(std::string_view text) {
        if (json_ != nullptr) append_json_string(*json_, text);
    }

    bool read(const Type& type, size_t depth) {
        if (depth > kMaxRecordDepth) return exceed(kMaxRecordDepth, "levels of nesting");
        if (values_left_-- == 0) return exceed(max_values(size_), "values for its size");
        if (!fits_json_limit(0)) return false;
        size_t size = 0;
        switch (type.kind) {
            case Kind::Null:
                emit("null");
                return true;
            case Kind::Boolean:
                return read_boolean();
            case Kind::Int:
                return read_integer(type, base::take_zigzag32(in_));
            case Kind::Long:
                return read_integer(type, base::take_zigzag64(in_));
            case Kind::Float:
                return read_real<float>();
            case Kind::Double:
                return read_real<double>();
            case Kind::Bytes:
                return read_length(size) && read_bytes(type, size);
            case Kind::String:
                return read_string_value(type);
            case Kind::Fixed:
                return read_bytes(type, type.size);
            case Kind::Enum:
                return read_enum(type);
            case Kind::Union:
                return read_union(type, depth);
            case Kind::Record:
                return read_record(type, depth);
            case Kind::Array:
            case Kind::Map:
                return read_blocks(type, depth);
        }
        return false;
    }

    bool take(size_t size, base::View& bytes) {
        if (size > in_.size())
            return reject(fmt::format("needs {} bytes, but only {} remain", size, in_.size()));
        bytes = in_.first(size);
        in_ = in_.subspan(size);
        return true;
    }

    bool reject_varint(std::string_view role) {
        if (in_.empty()) return reject(fmt::format("the data ends before the {}", role));
        return reject(fmt::format("the {} at byte {} is invalid", role, size_ - in_.size()));
    }

    bool read_boolean() {
        base::View byte;
        if (!take(1, byte)) return false;
        const auto value = static_cast<int>(byte[0]);
        if (value > 1) return reject(fmt::format("a boolean must be 0 or 1, not {}", value));
        emit(value == 1 ? "true" : "false");
        return true;
    }

    bool reject_logical(const Type& type) {
        return reject(fmt::format("the value is not a valid {} ({})", logical_text(type),
                                  logical_example(type)));
    }

    bool read_integer(const Type& type, std::optional<int64_t> value) {
        if (!value) return reject_varint(kind_name(type.kind));
        if (json_ == nullptr) return is_valid_integer(type, *value) || reject_logical(type);
        emit(readable_integer(type, *value).value_or(std::to_string(*value)));
        return true;
    }

    template <class Real>
    bool read_real() {
        base::View bytes;
        if (!take(sizeof(Real), bytes)) return false;
        Real value = 0;
        std::memcpy(&value, bytes.data(), sizeof value);
        if (json_ != nullptr) append_json_number(*json_, value);
        return true;
    }

    bool read_length(size_t& size) {
        const auto length = base::take_zigzag64(in_);
        if (!length) return reject_varint("length");
        if (*length < 0) return reject(fmt::format("the length {} is negative", *length));
        size = static_cast<size_t>(*length);
        return true;
    }

    bool read_bytes(const Type& type, size_t size) {
        base::View bytes;
        if (!take(size, bytes) || !fits_json_limit(size)) return false;
        if (json_ == nullptr) return is_valid_content(type, bytes) || reject_logical(type);
        if (const auto readable = readable_content(type, bytes)) emit(*readable);
        else append_latin1_string(*json_, bytes);
        return true;
    }

    bool read_string(base::View& bytes) {
        size_t size = 0;
        if (!read_length(size) || !take(size, bytes) || !fits_json_limit(size)) return false;
        if (!base::valid_utf8(base::as_text(bytes))) return reject("the string is not UTF-8");
        emit_string(base::as_text(bytes));
        return true;
    }

    bool read_string_value(const Type& type) {
        base::View bytes;
        if (!read_string(bytes)) return false;
        return json_ != nullptr || is_valid_content(type, bytes) || reject_logical(type);
    }

    bool read_index(size_t count, std::string_view owner, size_t& index) {
        const auto value = base::take_zigzag32(in_);
        if (!value) return reject_varint("index");
        index = static_cast<size_t>(*value);
        return index < count || reject(fmt::format("the index is {}, but the {} has {} choices",
                                                   *value, owner, count));
    }

    bool read_enum(const Type& type) {
        size_t index = 0;
        if (!read_index(type.symbols.size(), "enum", index)) return false;
        emit_string(type.symbols[index]);
        return true;
    }

    bool read_union(const Type& type, size_t depth) {
        size_t index = 0;
        if (!read_index(type.branches.size(), "union", index)) return false;
        const Type& branch = *type.branches[index];
        if (json_ == nullptr || branch.kind == Kind::Null) return read(branch, depth);
        emit("{");
        emit_string(branch.name.full());
        emit(":");
        const bool ok = read(branch, depth);
        emit("}");
        return ok;
    }

    bool read_record(const Type& type, size_t depth) {
        emit("{");
        for (const Field& field : type.fields) {
            if (&field != type.fields.data()) emit(",");
            emit_string(field.name);
            emit(":");
            if (read(*field.type, depth + 1)) continue;
            path_.push_back({.field = field.name});
            return false;
        }
        emit("}");
        return true;
    }

    bool read_blocks(const Type& type, size_t depth) {
        emit(type.kind == Kind::Map ? "{" : "[");
        for (size_t index = 0;;) {
            const auto count = base::take_zigzag64(in_);
            if (!count || *count == INT64_MIN) return reject_varint("block count");
            if (*count == 0) break;
            // A negative count is followed by the block's size, which lets readers skip it.
            size_t size = 0;
            if (*count < 0 && !read_length(size)) return false;
            const size_t before = in_.size();
            for (int64_t left = std::abs(*count); left > 0; --left)
                if (!read_element(type, index++, depth)) return false;
            if (*count < 0 && before - in_.size() != size)
                return reject(fmt::format("a block declares {} bytes, but has {}", size,
                                          before - in_.size()));
        }
        emit(type.kind == Kind::Map ? "}" : "]");
        return true;
    }

    bool read_element(const Type& container, size_t index, size_t depth) {
        if (index > 0) emit(",");
        const bool is_map = container.kind == Kind::Map;
        if (base::View key; !is_map || read_string(key)) {
            if (is_map) emit(":");
            if (read(*container.element, depth + 1)) return true;
        }
        path_.push_back({.index = index});
        return false;
    }

    base::View in_;
    size_t size_;
    size_t values_left_;
    std::string* json_;
    base::Status failure_;
    /// To the failure, innermost first.
    std::vector<Step> path_;
};

}  // namespace

base::Status validate_payload(const Type& root, base::View payload) {
    return Decoder(payload, nullptr).decode(root);
}

base::Result<std::string> payload_to_json(const Type& root, base::View payload) {
    std::string json;
    RETURN_IF_ERROR(Decoder(payload, &json).decode(root));
    return json;
}

base::Result<std::string> payload_type_name(const Type& root, base::View payload) {
    return Decoder(payload, nullptr).type_name(root);
}

}  // namespace registry::avro
