#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "services/registry/formats/json_text.h"

namespace registry {

/// Writes a minified object, with its members in the order of the calls. Compaction compares keys
/// byte by byte, so that order is part of the format of `_schemas`.
class ObjectWriter {
  public:
    ObjectWriter& text(std::string_view key, std::string_view value) {
        append_json_string(start(key), value);
        return *this;
    }
    ObjectWriter& number(std::string_view key, int64_t value) {
        return json(key, std::to_string(value));
    }
    ObjectWriter& boolean(std::string_view key, bool value) {
        return json(key, value ? "true" : "false");
    }
    ObjectWriter& json(std::string_view key, std::string_view value) {
        start(key) += value;
        return *this;
    }
    std::string finish() { return std::move(out_ += '}'); }

  private:
    std::string& start(std::string_view key) {
        return out_.append(out_.size() > 1 ? ",\"" : "\"").append(key).append("\":");
    }

    std::string out_ = "{";
};

class ArrayWriter {
  public:
    void text(std::string_view value) { append_json_string(start(), value); }
    void number(int64_t value) { json(std::to_string(value)); }
    void json(std::string_view value) { start() += value; }
    size_t bytes() const { return out_.size(); }
    std::string finish() { return std::move(out_ += ']'); }

  private:
    std::string& start() { return out_.size() > 1 ? out_ += ',' : out_; }

    std::string out_ = "[";
};

}  // namespace registry
